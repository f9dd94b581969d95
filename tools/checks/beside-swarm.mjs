// `node tools/checks/beside-swarm.mjs COMMAND...` runs the command between `npm start` and `concordat down`. It fails if
// the command fails or changes the swarm, or if the swarm does not decide before and after the command.
import { deepStrictEqual } from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { StartedSwarm } from './started-swarm.mjs';

const [program = '', ...args] = process.argv.slice(2);

// The handlers keep this process alive until it has removed the swarm.
const interruption = new AbortController();
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => interruption.abort(`received ${name}`));

const swarm = new StartedSwarm(process.cwd());
try {
  await swarm.start();
  await swarm.decide('before the tests');
  const before = await swarm.snapshot();

  const env = { ...process.env, XDG_CACHE_HOME: swarm.cache };
  const [code] = await once(spawn(program, args, { env, stdio: 'inherit', signal: interruption.signal }), 'exit');
  if (code !== 0) process.exitCode = 1;

  deepStrictEqual(await swarm.snapshot(), before);
  await swarm.decide('after the tests');
  await swarm.down();
} catch (error) {
  const reason = interruption.signal.reason ?? (error instanceof Error ? error.message : error);
  console.error(`the check of the swarm from \`npm start\` failed: ${String(reason)}`);
  process.exitCode = 1;
} finally {
  await swarm.remove();
}
