import './lock/at-start';
import { isatty } from 'node:tty';
import { VERSION } from '@concordat/api';
import { EXIT, type ExitCode, messageOf } from '@concordat/tooling';
import { StandardOutput } from './output/standard-output';
import { HELPERS } from './processes/helpers';

// Every process of the CLI loads this file, so it imports the code of a command only when that command runs.

const standardOutput = new StandardOutput();
// There is no other stream on which this failure could be reported.
process.stderr.on('error', () => undefined);

/** The commands that scripts run often, and whose compiled code is therefore cached. */
const CACHED_COMMANDS = ['state', 'lock', 'ticket', 'app'];

const confirm = async (question: string): Promise<boolean> =>
  (await import('./output/confirm')).confirmOnTerminal(question);

function redirectWarnings(print: (message: string) => void): void {
  const defaults = process.listeners('warning');
  process.removeAllListeners('warning').on('warning', (warning) => {
    if (warning.name === 'ConcordatWarning') print(warning.message);
    else for (const listener of defaults) listener(warning);
  });
}

async function main(args: readonly string[]): Promise<ExitCode> {
  const [first = ''] = args;
  const only = args.length === 1 ? first : '';
  if (only === '--version') {
    standardOutput.write(`${VERSION}\n`);
    await standardOutput.finish();
    return EXIT.done;
  }
  const helper = HELPERS.get(only);
  if (helper !== undefined) return (await helper()) ?? EXIT.done;
  if (CACHED_COMMANDS.includes(first)) (await import('./cached-chunks')).cacheChunks();
  const { runCli } = await import('./program');
  return runCli(args, {
    env: process.env,
    out: (text) => standardOutput.write(text),
    outData: (part) => standardOutput.writeData(part),
    finishOut: () => standardOutput.finish(),
    err: (text) => void process.stderr.write(text),
    interactive: process.stderr.isTTY,
    confirm: isatty(0) && isatty(2) ? confirm : undefined,
    outClosed: standardOutput.closed,
    redirectWarnings,
    outIsTerminal: process.stdout.isTTY,
    columns: process.stdout.columns || process.stderr.columns || undefined,
  });
}

main(process.argv.slice(2)).then(
  (exitCode) => {
    process.exitCode = exitCode;
  },
  (thrown: unknown) => {
    process.stderr.write(`concordat: ${messageOf(thrown)}\n`);
    process.exitCode = EXIT.no;
  },
);
