import { EffectError, type Ticket } from '@concordat/client';
import { CliError, EXIT, type ExitCode } from '../errors';
import { newKinship, startCommand } from '../lock/child';
import { machineMs } from '../lock/family';
import { type Surroundings } from '../output';

/** From SIGTERM to SIGKILL, for what a command leaves behind. */
const GRACE_MS = 5_000;

/** The exit code that `Effect` has left in a ticket which has ended, so that a repeated run on any machine gives it. Undefined where there is none. */
export function exitCodeIn({ state, reason }: Ticket): ExitCode | undefined {
  if (state === 'done') return EXIT.done;
  const code = Number(/^exit code ([1-9]\d{0,9})\b/.exec(reason)?.[1]);
  // A shell keeps the last eight bits: a failure must not come out as 0.
  if (state === 'failed') return code % 256 > 0 ? code : EXIT.no;
  return state === 'no_effect' && (code === EXIT.notFound || code === EXIT.notRunnable) ? code : undefined;
}

/** A command as the effect of a ticket. */
export class Effect {
  /** What the command came to, or why it could not begin. Undefined unless this process has tried it. */
  end: ExitCode | CliError | undefined;

  constructor(
    private readonly inherited: Surroundings['env'],
    private readonly interrupted: AbortSignal,
  ) {}

  /** Rejects with an EffectError unless the exit code is 0. Its words are public, so they have nothing of the command line. */
  async run(words: readonly string[], ticket: Ticket): Promise<void> {
    if (this.interrupted.aborted) throw new EffectError('no_effect', 'interrupted before the command began');
    try {
      this.end = await this.spawn(words, ticket);
    } catch (thrown) {
      if (!(thrown instanceof CliError)) throw thrown;
      this.end = thrown;
      throw new EffectError('no_effect', `exit code ${thrown.exitCode}, the command could not begin`);
    }
    if (this.end !== EXIT.done) throw new EffectError('failed', `exit code ${this.end}`);
  }

  private async spawn(words: readonly string[], { id, fence }: Ticket): Promise<ExitCode> {
    const env = { ...this.inherited, CONCORDAT_TICKET: String(id), FENCE: String(fence) };
    const { family, exit, stopForwarding } = await startCommand(words, env, newKinship());
    try {
      const { exitCode, wasInterrupted } = await exit;
      const killAtMs = machineMs() + GRACE_MS;
      // The end of the ticket frees the resource: children of a command that was cut short must not work on beside the next one.
      if (wasInterrupted) await family.end(() => killAtMs);
      return exitCode;
    } finally {
      stopForwarding();
    }
  }
}
