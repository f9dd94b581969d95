import { callLimitsOf, type Channel, order, type Outcome } from '../state/channel';
import { type CallLimits, leftMs } from '../state/members';
import { checkedRequest, hasCode, invalid, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { isTemporary, reasonsOf } from '../swarm/errors';
import { pause, PAUSE_MS } from '../swarm/waiting';
import type { TicketParts } from '../tickets/ticket-parts';

const ATTEMPT_MS_MIN = 1000;

/** An unsigned write waits at one member, so it leaves time for another. A signed one fails over by itself. */
function attemptLimits({ id }: Channel, limits: CallLimits): CallLimits {
  const allMs = Math.max(1, leftMs(limits));
  const timeoutMs = id === undefined && allMs > 2 * ATTEMPT_MS_MIN ? allMs / 2 : allMs;
  return { ...limits, timeoutMs: Math.ceil(timeoutMs), startMs: performance.now() };
}

/** Rejects if a repeat could reach another party, at which a caller without a key has no record (Spec §17.9). */
async function checkOneParty(channel: Channel, limits: CallLimits): Promise<void> {
  const { link } = channel.members;
  if (link.isHttp === true && link.addresses?.().length === 1) return;
  const options = { timeoutMs: Math.max(1, leftMs(limits)), signal: limits.signal };
  const rules = await order(channel, { op: 'get_quotas' }, options);
  if (rules.owners_by_party !== true) return;
  throw invalid(
    'idempotencyKey',
    "belongs to one party in this swarm, so a repeat at another party's member would execute the call again. Connect with a `context`, or with only one member's address",
  );
}

const stillUnknown = (failures: readonly unknown[]): StateError =>
  new StateError(
    'UNKNOWN_OUTCOME',
    `the call may have been executed: for 24 hours, it is safe to repeat it with the same idempotency key (${reasonsOf(failures)})`,
    { cause: failures.at(-1) },
  );

/** Executes a call with an idempotency key, and repeats it until its outcome is known or its timeout ends. */
export async function callWithKey(
  parts: TicketParts,
  fields: object,
  options: CallOptions,
): Promise<Outcome<'call_app'>> {
  const { channel, closed } = parts;
  const request = checkedRequest(fields);
  if (parts.checks?.trust.isKeyTemporary === true)
    throw invalid(
      'idempotencyKey',
      'requires a stored signing key, because the next connection would execute the call again. Pass `keyFile` or `privateKey` to `connect`, or a `context` that has a key. `concordat setup key FILE` creates a key file',
    );
  const limits = callLimitsOf(options, channel);
  if (channel.id === undefined) await checkOneParty(channel, limits);
  let doubt: unknown;
  // Signed calls share an envelope only if their timeouts are equal.
  let attempt = channel.id === undefined ? attemptLimits(channel, limits) : limits;
  for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.most)) {
    try {
      return (await channel.execute(request, attempt)) as Outcome<'call_app'>;
    } catch (thrown) {
      const isUnknown = hasCode(thrown, 'UNKNOWN_OUTCOME');
      const failure = isUnknown ? ((thrown as StateError).cause ?? thrown) : thrown;
      if (isUnknown) doubt ??= failure;
      limits.signal?.throwIfAborted();
      const mayRepeat = isUnknown || isTemporary(thrown);
      if (!mayRepeat || closed.aborted || leftMs(limits) <= pauseMs) {
        // A failure leaves no record, so an earlier attempt can still succeed, unless another call has the key.
        if (doubt === undefined || hasCode(thrown, 'KEY_REUSED')) throw thrown;
        throw stillUnknown([doubt, failure]);
      }
    }
    await pause(pauseMs, limits.signal);
    attempt = attemptLimits(channel, limits);
  }
}
