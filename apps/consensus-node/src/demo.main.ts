import { constants, setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import type { DemoQuestion } from './demo/demo-stage';
import { runDemo } from './demo/demo-run';

/** The thread of one demonstration. The member beside it comes first. */
function main(): void {
  if (parentPort === null) throw new Error('demo runs as a thread of consensus-node');
  // On Linux that is about this thread alone; elsewhere it would be about the member, too.
  if (process.platform === 'linux') setPriority(0, constants.priority.PRIORITY_BELOW_NORMAL);
  parentPort.postMessage(runDemo(workerData as DemoQuestion));
}

main();
