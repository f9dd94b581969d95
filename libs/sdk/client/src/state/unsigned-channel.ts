import { routeOf } from '@concordat/api/routes';
import {
  type AtRevision,
  type Changes,
  type Claim,
  FAILURES,
  isRead,
  operationEntry,
  type StateOperation,
  type StateRoute,
  type WatchQuestion,
} from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { UnknownOutcomeError, UnreachableError } from '../swarm/errors';
import { call, type ClientEndpoint, type LinkOptions, type SwarmLink, UNVERIFIED } from '../swarm/links/link';
import { SendWindow } from '../swarm/send-window';
import { unlessAborted } from '../swarm/waiting';
import { isInDoubt } from '../swarm/write-outcome';
import type { Channel, Outcome } from './channel';
import { leftMs, Members, type CallLimits } from './members';
import { StateError, type StateErrorCode, unknownOutcome } from './state-error';

/** The limit on concurrent requests. Over HTTP, each needs its own connection. */
const IN_FLIGHT = { requestsMax: 256, bytesMax: Infinity, spanMax: Infinity };
/** The range of `timeout_ms` that a gateway accepts. */
const GATEWAY_MS = { least: 1_000, most: 60_000 };
/** A linearizable read of an arbitrary key. The client uses it only to learn the current revision. */
const BARRIER = { op: 'get', key: '~' } as const;

/**
 * Converts a member's rejection to a StateError if its code is one of the shared state's. Returns other errors
 * unchanged.
 */
export function asStateError(thrown: unknown): unknown {
  if (!(thrown instanceof RefusedRequest)) return thrown;
  const code = thrown.code === 'PAYLOAD_TOO_LARGE' ? 'INVALID_FIELD' : thrown.code;
  if (!Object.hasOwn(FAILURES, code) && code !== 'COMPACTED') return thrown;
  return new StateError(code as StateErrorCode, thrown.reason, {
    ...(thrown.details as object | undefined),
    cause: thrown,
  });
}

/** Returns whether the member certainly did not accept the request. */
const wasNotAccepted = (thrown: unknown): boolean => !isInDoubt(thrown);

/** Returns a request's fields for its route. Routes have JSON values where state operations have JSON text. */
function routeFieldsOf({ op: _, ...fields }: StateOperation): Readonly<Record<string, unknown>> {
  if ('input' in fields) return { ...fields, input: JSON.parse(fields.input) };
  return 'arguments' in fields ? { ...fields, arguments: JSON.parse(fields.arguments) } : fields;
}

/** Converts a route's response to the result of the state operation. */
const resultOf = (response: AtRevision): AtRevision | Outcome<'call_app'> =>
  'output' in response ? { ...response, output: JSON.stringify(response.output) } : response;

/**
 * Sends unsigned requests, which the receiving member signs on the client's behalf. Responses are trusted without
 * verification.
 */
export class UnsignedChannel implements Channel {
  readonly id = undefined;
  readonly members: Members;
  private readonly window = new SendWindow(IN_FLIGHT);
  /** The requests for the current revision that are in flight. */
  private readonly ticks = new Set<Promise<unknown>>();

  constructor(
    private readonly link: SwarmLink,
    closed: AbortSignal,
    readonly timeoutMs?: number,
  ) {
    this.members = new Members(link, closed);
  }

  execute(request: StateOperation, limits: CallLimits): Promise<AtRevision> {
    if (request.op === 'tick') return this.tick(limits);
    if (request.op === 'get_lock') return this.lock(request.name, limits);
    const { view } = operationEntry(request.op);
    if (view !== undefined) return this.view(view, request, limits);
    if (request.op === 'renew') return this.send(request, limits);
    if (isRead(request) || this.ticks.size === 0) return this.sendInTurn(request, limits);
    return this.afterTicks(limits).then(() => this.sendInTurn(request, limits));
  }

  verifyChanges(_: WatchQuestion, answer: Changes): Promise<Changes> {
    return Promise.resolve(answer);
  }

  private tick(limits: CallLimits): Promise<AtRevision> {
    const tick = this.sendInTurn(BARRIER, limits);
    this.ticks.add(tick);
    return tick.finally(() => this.ticks.delete(tick));
  }

  /**
   * Delays a write until earlier watches have their starting revision, for at most half of the write's timeout. Members
   * do not order the read of that revision, so it could include the write, and the watch would then skip the write.
   */
  private afterTicks(limits: CallLimits): Promise<unknown> {
    let timer: ReturnType<typeof setTimeout>;
    const late = new Promise((resolve) => (timer = setTimeout(resolve, leftMs(limits) / 2)));
    const waiting = Promise.race([Promise.allSettled(this.ticks), late]);
    return unlessAborted(waiting, limits.signal).finally(() => clearTimeout(timer));
  }

  private sendInTurn(request: StateOperation, limits: CallLimits): Promise<AtRevision> {
    const load = { requests: 1, bytes: 0, timeoutMs: leftMs(limits), signal: limits.signal };
    return this.window.run(load, () => this.send(request, limits));
  }

  private async send(request: StateOperation, limits: CallLimits): Promise<AtRevision> {
    const { op } = request;
    const fields = routeFieldsOf(request);
    const { route: name, repeat } = operationEntry(op);
    if (name === undefined)
      throw new TypeError(
        `the operation "${op}" requires the genesis of the swarm, and a signing key that is permitted to run the operation`,
      );
    const isOnce = repeat === 'never';
    const once = { tryMs: Infinity, mayRepeat: wasNotAccepted };
    // Members sign each copy anew, so a late copy of an `acquire` could take effect after the release.
    const race = isRead(request) || op === 'renew' ? UNVERIFIED : undefined;
    let doubt: unknown;
    const ask = async (options: LinkOptions): Promise<AtRevision> => {
      const timeoutMs = Math.min(GATEWAY_MS.most, Math.max(GATEWAY_MS.least, options.timeoutMs));
      const question = isOnce ? { ...fields, timeout_ms: timeoutMs } : fields;
      try {
        const response = (await this.link.ask(routeOf(name).verb as ClientEndpoint, question, {
          ...options,
          idempotent: !isOnce,
        })) as AtRevision;
        return resultOf(response);
      } catch (thrown) {
        if (!wasNotAccepted(thrown)) doubt = thrown;
        throw thrown;
      }
    };
    try {
      return await this.members.withFailover({ ...limits, race, ...(isOnce && once) }, ask);
    } catch (thrown) {
      limits.signal?.throwIfAborted();
      // After LEASE_ENDED, it does not matter whether an earlier attempt was executed: its effects were removed when
      // the lease ended.
      const hasEnded = thrown instanceof RefusedRequest && thrown.code === 'LEASE_ENDED';
      // After PARTS_MISSING, the caller uploads the parts and repeats the request, which resolves the doubt.
      if (thrown instanceof RefusedRequest && thrown.code === 'PARTS_MISSING') throw asStateError(thrown);
      if (isRead(request) || doubt === undefined || hasEnded) throw asStateError(thrown);
      throw unknownOutcome(new UnknownOutcomeError([doubt, thrown]));
    }
  }

  /**
   * Reads from a member's local state, which may be stale. To make the read linearizable, the client first gets the
   * current revision with a linearizable read. It then accepts only responses from that revision or later.
   */
  private async view(name: StateRoute, { op: _, ...fields }: StateOperation, limits: CallLimits): Promise<AtRevision> {
    const barrier = await this.execute(BARRIER, limits);
    const question =
      name === 'get_ticket' || name === 'get_arguments' ? { ...fields, at_least: barrier.revision } : fields;
    const checkReached = (response: unknown): void => {
      const { revision = Infinity } = Object(response) as Partial<AtRevision>;
      if (revision < barrier.revision)
        throw new UnreachableError(`a member has not reached revision ${barrier.revision}`);
    };
    try {
      return await this.members.withFailover({ ...limits, race: UNVERIFIED }, async (options) => {
        const asking = this.link
          .ask(routeOf(name).verb as ClientEndpoint, question, options)
          .catch((thrown: unknown) => {
            // A rejection may be stale too: a lagging member reports a newly created policy as missing. So also check
            // the revision in the rejection's details.
            if (thrown instanceof RefusedRequest) checkReached(thrown.details);
            throw thrown;
          });
        const answer = (await asking) as AtRevision;
        checkReached(answer);
        return answer;
      });
    } catch (thrown) {
      throw asStateError(thrown);
    }
  }

  /**
   * Reads a lock linearizably. A member serves this read from its local state, which may be stale. The client therefore
   * first gets the current revision, and rejects older responses.
   */
  private async lock(name: string, limits: CallLimits): Promise<Outcome<'get_lock'>> {
    const barrier = await this.execute(BARRIER, limits);
    const plain = ({ lease, owner, value, fence }: Claim): Claim => ({ lease, owner, value, fence });
    return this.members.withFailover({ ...limits, race: UNVERIFIED }, async (options) => {
      const { revision, lock } = await call(this.link, 'explain_lock', { name }, options);
      if (revision < barrier.revision)
        throw new UnreachableError(`a member has not reached revision ${barrier.revision}`);
      return { revision, lock: { ...lock, holders: lock.holders.map(plain), waiters: lock.waiters.map(plain) } };
    });
  }
}
