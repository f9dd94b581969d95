import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { CLI } from './testing/command-line';
import { lives } from './testing/process-tree';
import { ROOT } from './testing/swarm';

/** The start of a script that finds the swarm through the cache, prints its location, and defines `concordat`. */
const FIND_SWARM = `
  const records = path.join(process.env.XDG_CACHE_HOME, 'concordat/swarms');
  const { folder } = JSON.parse(fs.readFileSync(path.join(records, fs.readdirSync(records)[0])));
  const { pid } = JSON.parse(fs.readFileSync(path.join(folder, 'addresses.json')));
  const concordat = (...args) => child_process.execFileSync('node', [${JSON.stringify(CLI)}, ...args, '--swarm', folder]);
  console.log(JSON.stringify({ folder, records, pid }));
`;

/** Runs a script as the check's command. The check gets its own process group, like a command in a terminal. */
async function check(script: string, variables: NodeJS.ProcessEnv = {}) {
  const child = spawn(process.execPath, ['tools/checks/beside-swarm.mjs', 'node', '-e', FIND_SWARM + script], {
    cwd: ROOT,
    env: { ...process.env, BUILT_WORKSPACE: join(ROOT, '/'), ...variables },
    detached: true,
  });
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  return { exitCode: child.exitCode, output, errors };
}

describe("the gate's check of a command beside the swarm from `npm start`", () => {
  it.each([
    ['passes if the command leaves the swarm alone', '', 0, ''],
    ['fails if the command fails', 'process.exit(3)', 1, ''],
    ['fails if the command decides a value', "concordat('decide', 'from-a-test')", 1, 'from-a-test'],
    ['fails if the command stops the swarm', "concordat('down')", 1, 'NOT_UP'],
    ['fails after Ctrl-C', "process.kill(-process.ppid, 'SIGINT')", 1, 'received SIGINT'],
    ['fails after SIGTERM', 'process.kill(process.ppid), setInterval(() => {}, 1000)', 1, 'received SIGTERM'],
  ])('%s, and removes the swarm', async (_, script, exitCode, message) => {
    const result = await check(script, { CONCORDAT_CONTEXT: script === '' ? 'missing' : undefined });
    expect(result).toMatchObject({ exitCode, errors: expect.stringContaining(message) as string });
    const { folder, records, pid } = JSON.parse(result.output) as { folder: string; records: string; pid: number };
    expect([existsSync(folder), existsSync(dirname(records)), lives(pid)]).toEqual([false, false, false]);
  });

  it('fails without running the command if `npm start` fails', async () => {
    const { exitCode, output, errors } = await check('', { NATS_SERVER_BIN: join(ROOT, 'missing') });
    expect([exitCode, output]).toEqual([1, '']);
    expect(errors).toContain('npm start ended early');
  });
});
