import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UpProcess } from '../../../e2e/src/testing/local-up';
import { ROOT } from '../../../e2e/src/testing/swarm';
import { quantile } from './quantile';
import { verdict } from './verdict';

const RATIO_MAX = 0.1;

/** Prints the time from before the import of the test kit, which imports the client, until the first write has ended. */
const FIRST_CALL = `
const startMs = performance.now();
require(${JSON.stringify(join(ROOT, 'dist/client/testing.cjs'))}).testSwarm().then(async (swarm) => {
  await swarm.client.state.put('color', 'blue');
  console.log(performance.now() - startMs);
  await swarm.close();
});`;

/** Returns the time from starting `concordat up` with a new swarm until it reports that it is ready. */
async function timeUp(cwd: string, env: NodeJS.ProcessEnv): Promise<number> {
  const how = { command: process.execPath, args: [join(ROOT, 'dist/apps/cli/main.cjs')], cwd, env };
  const up = await UpProcess.start(mkdtempSync(join(cwd, 'swarm-')), [], how);
  const startMs = performance.now();
  try {
    await up.ready();
    return performance.now() - startMs;
  } finally {
    await up.stop();
  }
}

function summary(values: readonly number[], digits: number): string {
  const [least, median, most] = [Math.min(...values), quantile(values, 0.5), Math.max(...values)];
  return `${median.toFixed(digits)} (${least.toFixed(digits)} to ${most.toFixed(digits)})`;
}

/** Starts both swarms in turns, each in a new process. The first round fills the caches, and does not count. */
export async function main(rounds = '9'): Promise<void> {
  const cwd = mkdtempSync(join(tmpdir(), 'concordat-test-swarm-'));
  const env = { HOME: cwd, PATH: process.env['PATH'] };
  const upMs: number[] = [];
  const testMs: number[] = [];
  try {
    for (let round = 0; round <= Number(rounds); round++) {
      upMs.push(await timeUp(cwd, env));
      testMs.push(Number(execFileSync(process.execPath, ['-e', FIRST_CALL], { cwd, env, encoding: 'utf8' })));
    }
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
  const ratios = testMs.map((ms, round) => ms / (upMs[round] ?? NaN)).slice(1);
  console.log(`Median and range of ${rounds} rounds, with Node.js ${process.versions.node}:`);
  console.log(`  concordat up, ms   ${summary(upMs.slice(1), 0)}`);
  console.log(`  testSwarm, ms      ${summary(testMs.slice(1), 0)}`);
  console.log(`  ratio              ${verdict(summary(ratios, 3), quantile(ratios, 0.5) <= RATIO_MAX)}`);
}
