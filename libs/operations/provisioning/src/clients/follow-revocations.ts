import { setTimeout as pause } from 'node:timers/promises';
import { CliError, EXIT, messageOf, type Reporter } from '@concordat/tooling';
import { lookUpAtOwnMember } from './own-member-lookup';
import { withdrawCredentials } from './withdraw-credentials';

const INTERVAL_MS = 1_000;
/** A member that is starting does not respond, which is no reason for a warning. */
const UNREPORTED_OUTAGE_MS = 30_000;

/**
 * Keeps withdrawing the credentials of a party's revoked clients until `signal` aborts, and reports each failure once.
 * Each round reads the current state, so a party that was down misses nothing.
 */
export async function followRevocations(
  dir: string,
  output: Pick<Reporter, 'event'> & { warning(message: string): void },
  signal: AbortSignal,
): Promise<void> {
  let succeededAtMs = performance.now();
  let reported: string | undefined;
  while (!signal.aborted) {
    try {
      for (const client of await withdrawCredentials(dir, lookUpAtOwnMember))
        output.event({ event: 'withdrawn', client }, `withdrew the token and nkey of ${client}`);
      succeededAtMs = performance.now();
      reported = undefined;
    } catch (thrown) {
      const isOutage = thrown instanceof CliError && thrown.exitCode === EXIT.unreachable;
      const isBrief = isOutage && performance.now() - succeededAtMs < UNREPORTED_OUTAGE_MS;
      if (!isBrief && messageOf(thrown) !== reported) {
        reported = messageOf(thrown);
        output.warning(`the tokens and nkeys of clients that the operators revoke may still work: ${reported}`);
      }
    }
    await pause(INTERVAL_MS, undefined, { signal }).catch(() => undefined);
  }
}
