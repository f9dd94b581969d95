import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { LocalUp } from '../../../e2e/src/testing/local-up';
import { ROOT } from '../../../e2e/src/testing/swarm';
import { quantile } from './quantile';
import { processesOf } from './up-processes';

/** These rounds fill the command's code cache, and let the members optimize their code. */
const WARM_UP_ROUNDS = 5;
const ROUNDS = 21;
const COMMANDS = ['--version', 'state get color', 'lock job -- true'];

/** Prints each command's median time, and its ratio to that of `node -e 0`. The commands run in turns. */
function printTimes(cli: string, cwd: string, env: NodeJS.ProcessEnv): void {
  const rows = [
    { name: 'node -e 0', args: ['-e', '0'] },
    ...COMMANDS.map((name) => ({ name, args: [cli, ...name.split(' ')] })),
  ].map((row) => ({ ...row, times: [] as number[] }));
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++)
    for (const { args, times } of rows) {
      const startMs = performance.now();
      execFileSync(process.execPath, args, { cwd, env });
      if (round >= 0) times.push(performance.now() - startMs);
    }
  const bareMs = quantile(rows[0]?.times ?? [], 0.5);
  for (const { name, times } of rows) {
    const ms = quantile(times, 0.5);
    console.log(`  ${name.padEnd(20)}${ms.toFixed(0).padStart(6)} ms${(ms / bareMs).toFixed(1).padStart(7)} times`);
  }
}

/** Prints the resident memory of `concordat up` and its children. */
async function printMemory(up: LocalUp): Promise<void> {
  const rows = await processesOf(up);
  const total = { name: 'all processes', megabytes: rows.reduce((sum, { megabytes }) => sum + megabytes, 0) };
  for (const { name, megabytes } of [...rows, total])
    console.log(`  ${name.padEnd(20)}${megabytes.toFixed(0).padStart(6)} MB`);
}

/**
 * Measures the command of this repository, or of another built checkout, in turns with Node.js alone. The first rounds
 * fill the code cache. The memory is a sum of resident sizes, so it counts shared pages several times.
 */
export async function main(checkout = ROOT): Promise<void> {
  const cli = join(resolve(checkout), 'dist/apps/cli/main.cjs');
  const cwd = mkdtempSync(join(tmpdir(), 'concordat-start-'));
  const env = { HOME: cwd, PATH: process.env['PATH'] };
  const up = await LocalUp.launch({ command: process.execPath, args: [cli], cwd, env }, join(cwd, 'swarm'), []);
  try {
    console.log(`Resident memory of \`concordat up\` once its guards listen, with Node.js ${process.versions.node}:`);
    await printMemory(up);
    execFileSync(process.execPath, [cli, 'state', 'put', 'color', 'blue'], { cwd, env });
    console.log(`Median of ${ROUNDS} runs:`);
    printTimes(cli, cwd, env);
    // Reading these certificates can slow down every start of Node.js, which lowers every ratio.
    const { NODE_EXTRA_CA_CERTS } = process.env;
    if (NODE_EXTRA_CA_CERTS === undefined) return;
    console.log('With the NODE_EXTRA_CA_CERTS of this shell:');
    printTimes(cli, cwd, { ...env, NODE_EXTRA_CA_CERTS });
  } finally {
    await up.stop();
    rmSync(cwd, { recursive: true, force: true });
  }
}
