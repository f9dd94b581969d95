import { EffectError, type Ticket } from '@concordat/client';
import { CliError, EXIT, type ExitCode, isAbnormalExit } from '@concordat/tooling';
import { newProcessMarks, type RunningCommand, startCommand } from '../lock/child';
import { machineMs } from '../lock/process-tree';
import { type Surroundings } from '../output/output';

/** The time between SIGTERM and SIGKILL for a command's leftover child processes. */
const GRACE_MS = 5_000;

/**
 * Returns the exit code that `Effect` recorded in a finished ticket, so that a repeated run on any machine exits with
 * the same code. Returns undefined if the ticket has none.
 */
export function exitCodeIn({ state, reason }: Ticket): ExitCode | undefined {
  if (state === 'done') return EXIT.done;
  const code = Number(/^exit code ([1-9]\d{0,9})\b/.exec(reason)?.[1]);
  // A shell keeps only the lowest eight bits of an exit code, and a failure must not become 0.
  if (state === 'failed') return code % 256 > 0 ? code : EXIT.no;
  return state === 'no_effect' && (code === EXIT.notFound || code === EXIT.notRunnable) ? code : undefined;
}

/** Runs the user's command as the action of a ticket. */
export class Effect {
  /**
   * The command's exit code, or the error that prevented it from starting. Undefined until this process has tried to
   * run the command.
   */
  end: ExitCode | CliError | undefined;

  constructor(
    private readonly inherited: Surroundings['env'],
    private readonly interrupted: AbortSignal,
  ) {}

  /**
   * Runs the command, and rejects unless it exits with 0. An EffectError means that the outcome is known. Its message
   * becomes public in the ticket, so it never quotes the command line.
   */
  async run(argv: readonly string[], ticket: Ticket): Promise<void> {
    if (this.interrupted.aborted) throw new EffectError('no_effect', 'interrupted before the command began');
    const { exitCode, wasInterrupted } = await this.spawn(argv, ticket).catch((thrown: unknown) => {
      if (!(thrown instanceof CliError)) throw thrown;
      this.end = thrown;
      throw new EffectError('no_effect', `exit code ${thrown.exitCode}, the command could not begin`);
    });
    this.end = exitCode;
    if (exitCode === EXIT.done) return;
    // A request that the command had sent may still succeed.
    if (wasInterrupted || isAbnormalExit(exitCode))
      throw new Error(`the command was stopped with exit code ${exitCode}`);
    throw new EffectError('failed', `exit code ${exitCode}`);
  }

  private async spawn(argv: readonly string[], { id, fence }: Ticket): RunningCommand['exit'] {
    const env = { ...this.inherited, CONCORDAT_TICKET: String(id), FENCE: String(fence) };
    const { family: tree, exit, stopForwarding } = await startCommand(argv, env, newProcessMarks());
    try {
      const { exitCode, wasInterrupted } = await exit;
      const killAtMs = machineMs() + GRACE_MS;
      // Stop the children of an interrupted command. Finishing the ticket releases the resource, and they must not run
      // concurrently with the next ticket's command.
      if (wasInterrupted) await tree.end(() => killAtMs);
      return { exitCode, wasInterrupted };
    } finally {
      stopForwarding();
    }
  }
}
