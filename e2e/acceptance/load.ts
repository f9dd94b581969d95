import { join } from 'node:path';
import type { Deployment } from './deployments/deployment';

/** Runs an action while clients propose values. Every proposal must be decided, and be in the log exactly once. */
export async function underLoad(deployment: Deployment, action: () => Promise<unknown>): Promise<void> {
  const context = await deployment.loadContext();
  const load = deployment.terminal.start(`node '${join(__dirname, 'programs/load.mjs')}' ${context}`);
  try {
    await load.prints(/sequence/);
    await action();
    const result = await load.result();
    process.stderr.write(`${expect.getState().currentTestName ?? ''}: ${JSON.stringify(result)}\n`);
    expect(result).toMatchObject({ lost: 0, twice: 0 });
  } finally {
    await load.stop();
  }
}
