import { accessSync, constants, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { FILES, runPayDemo, type StepReport } from '@concordat/lab';
import { CliError, commandLine, EXIT, processLifetime, usageError, type ExitCode, writing } from '@concordat/tooling';
import { type Command } from 'commander';
import { type Session } from '../../session';
import { toCliError } from '../../state/connection';

interface PayOptions {
  readonly keep?: string;
}

/**
 * Registers `concordat lab demo pay`, which compares payments with and without tickets while faults occur. Exits with 0
 * if every step had the expected result.
 */
export function registerDemo(program: Command, session: Session): void {
  program
    .command('demo')
    .description('Run a demonstration of tickets (single-use approvals) on a temporary swarm.')
    .command('pay')
    .description(
      'Watch scripted agents pay invoices with and without tickets, while responses are lost, an agent is tricked and processes fail. The demo starts and stops its own swarm.',
    )
    .option('--keep <dir>', 'copy the two ledgers, the receipt and the genesis into this directory')
    .action(session.action((options: PayOptions) => pay(options, session)));
}

async function pay({ keep }: PayOptions, session: Session): Promise<ExitCode> {
  if (keep !== undefined) prepare(keep);
  const { env, output, surroundings } = session;
  const show = (text: string): void => (output.json ? undefined : surroundings.out(`\n${text}\n`));
  const lifetime = processLifetime(process);
  const { signal } = lifetime;
  try {
    const steps = await runPayDemo({ env, output, show, keep, signal });
    const holds = steps.every((step) => step.holds);
    output.result({ holds, steps, kept: keep ?? null }, () => summaryText(steps, keep));
    return holds ? EXIT.done : EXIT.no;
  } catch (thrown) {
    if (signal.aborted) throw new CliError(EXIT.no, 'INTERRUPTED', 'the demo was interrupted.');
    throw toCliError(thrown);
  } finally {
    lifetime.end();
  }
}

/**
 * Creates the `--keep` directory before the demo starts. Throws a CliError if the directory is not writable, or already
 * contains a file that the demo would write. An existing genesis.json, for example, may belong to a real swarm.
 */
function prepare(folder: string): void {
  const taken = Object.values(FILES).find((name) => existsSync(join(folder, name)));
  writing(`--keep: the directory ${folder}`, () => {
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK);
  });
  if (taken !== undefined) throw usageError(`--keep: ${join(folder, taken)} exists: choose another directory.`);
}

function summaryText(steps: readonly StepReport[], keep: string | undefined): string {
  const wrong = steps.filter(({ holds }) => !holds).length;
  const verdict =
    wrong === 0 ? `All ${steps.length} steps had the expected result.` : `${wrong} of ${steps.length} steps failed.`;
  if (keep === undefined) return `\n${verdict} --keep DIR saves the ledgers and the receipt.`;
  const check = commandLine('verify', join(keep, FILES.receipt), '--genesis', join(keep, FILES.genesis));
  return `\n${verdict} The ledgers are in ${keep}. To verify the receipt yourself:\n  ${check}`;
}
