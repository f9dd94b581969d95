import { callLimitsOf, type Channel, order, type Outcome } from '../state/channel';
import { type CallLimits, leftMs } from '../state/members';
import { checkProtocol } from '../state/protocol-check';
import { checkedRequest, hasCode, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { isTemporary, reasonsOf } from '../swarm/errors';
import { pause, PAUSE_MS } from '../swarm/waiting';
import type { TicketParts } from '../tickets/ticket-parts';
import { warn } from '../warn';

const IDEMPOTENCY_KEYS = { feature: 'idempotencyKeys', text: 'idempotency keys require' } as const;
const ATTEMPT_MS_MIN = 1000;
const warned = new WeakSet<Channel>();

const hasTemporaryKey = ({ checks }: TicketParts): boolean => checks !== undefined && checks.trust.isKeyShared !== true;

function warnOfTemporaryKey(parts: TicketParts): void {
  if (!hasTemporaryKey(parts) || warned.has(parts.channel)) return;
  warned.add(parts.channel);
  warn(
    'this connection has a temporary signing key, so another connection or run would execute a call with the same idempotency key again: pass `keyFile` or `privateKey` to `connect`',
  );
}

/** An unsigned write waits at one member, so it leaves time for another. A signed one fails over by itself. */
function attemptLimits({ id }: Channel, limits: CallLimits): CallLimits {
  const allMs = Math.max(1, leftMs(limits));
  const timeoutMs = id === undefined && allMs > 2 * ATTEMPT_MS_MIN ? allMs / 2 : allMs;
  return { ...limits, timeoutMs: Math.ceil(timeoutMs), startMs: performance.now() };
}

/** Returns false if a repeat could reach another party, at which a caller without a key has no record (Spec §17.9). */
async function staysSameCaller(channel: Channel, limits: CallLimits): Promise<boolean> {
  const { link } = channel.members;
  if (channel.id !== undefined || (link.isHttp === true && link.addresses?.().length === 1)) return true;
  return order(channel, { op: 'get_quotas' }, { timeoutMs: Math.max(1, leftMs(limits)), signal: limits.signal }).then(
    (rules) => rules.owners_by_party !== true,
    () => false,
  );
}

function stillUnknown(parts: TicketParts, failures: readonly unknown[], isSameCaller: boolean): StateError {
  const ofKey = hasTemporaryKey(parts) ? ' on this connection' : '';
  const where = isSameCaller ? ofKey : ' at the same member';
  return new StateError(
    'UNKNOWN_OUTCOME',
    `the call may have been executed: for 24 hours, it is safe to repeat it with the same idempotency key${where} (${reasonsOf(failures)})`,
    { cause: failures.at(-1) },
  );
}

/** Executes a call with an idempotency key, and repeats it until its outcome is known or its timeout ends. */
export async function callWithKey(
  parts: TicketParts,
  fields: object,
  options: CallOptions,
): Promise<Outcome<'call_app'>> {
  const { channel, closed } = parts;
  const request = checkedRequest(fields);
  await checkProtocol(parts, IDEMPOTENCY_KEYS, options);
  warnOfTemporaryKey(parts);
  const limits = callLimitsOf(options);
  let doubt: unknown;
  let isSameCaller: boolean | undefined;
  // Signed calls share an envelope only if their timeouts are equal.
  let attempt = channel.id === undefined ? attemptLimits(channel, limits) : limits;
  for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.most)) {
    try {
      return (await channel.execute(request, attempt)) as Outcome<'call_app'>;
    } catch (thrown) {
      const isUnknown = hasCode(thrown, 'UNKNOWN_OUTCOME');
      const failure = isUnknown ? ((thrown as StateError).cause ?? thrown) : thrown;
      if (isUnknown) {
        doubt ??= failure;
        isSameCaller ??= await staysSameCaller(channel, limits);
      }
      limits.signal?.throwIfAborted();
      const mayRepeat = (isUnknown || isTemporary(thrown)) && isSameCaller !== false;
      if (!mayRepeat || closed.aborted || leftMs(limits) <= pauseMs) {
        // A failure leaves no record, so an earlier attempt can still succeed, unless another call has the key.
        if (isSameCaller === undefined || hasCode(thrown, 'KEY_REUSED')) throw thrown;
        throw stillUnknown(parts, [doubt, failure], isSameCaller);
      }
    }
    await pause(pauseMs, limits.signal);
    attempt = attemptLimits(channel, limits);
  }
}
