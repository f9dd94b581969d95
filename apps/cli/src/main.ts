import './lock/at-start';
import { homedir } from 'node:os';
import { runCli } from './program';

// Keys, caches and ticket stores lie below HOME, which Windows does not set.
if (process.platform === 'win32') process.env['HOME'] ??= homedir();

// Whoever read the output may be gone (a closed terminal, `| head`): that is no reason to fail.
const outClosed = new AbortController();
process.stdout.on('error', () => outClosed.abort());
process.stderr.on('error', () => undefined);

void runCli(process.argv.slice(2), {
  env: process.env,
  out: (text) => void process.stdout.write(text),
  err: (text) => void process.stderr.write(text),
  // A terminal of no width (`script`, some containers) makes a spinner clear lines for ever.
  interactive: process.stderr.isTTY && process.stderr.columns > 0,
  outClosed: outClosed.signal,
  outIsTerminal: process.stdout.isTTY,
}).then((exitCode) => {
  process.exitCode = exitCode;
});
