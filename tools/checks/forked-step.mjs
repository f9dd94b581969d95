// The process that `forkStep` starts. It runs one step, so that the CPU time of its children belongs to that step.
import { once } from 'node:events';
import { constants, setPriority } from 'node:os';
import { runStep } from './run-step.mjs';

/** @type {{ step: import('./types').Step, hasOwnGroup: boolean }[]} */
const [task] = await once(process, 'message');
if (task === undefined) throw new Error('the first message must have a step');
// The step's commands inherit the priority.
if (task.step.background) setPriority(constants.priority.PRIORITY_LOW);

// However the runner ends, the step's processes end as after Ctrl-C. This process stays to delete the step's files.
const interrupt = () => process.kill(-process.pid, 'SIGINT');
if (task.hasOwnGroup) process.once('disconnect', interrupt).on('SIGINT', () => undefined);

const report = await runStep(task.step, process.cwd(), process.env);
process.off('disconnect', interrupt);
if (process.connected) process.send?.(report, () => process.disconnect?.());
