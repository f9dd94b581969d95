import { type AnswerOf, type InputOf } from '@concordat/api';
import { keyProof } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { invariant } from '@concordat/protocol';
import { type Call, invalidFields } from '@concordat/service';
import {
  type AtRevision,
  type Outcomes,
  provenEntry,
  proveKey,
  type StateOperationName,
  type UnorderedRead,
} from '@concordat/shared-state';
import { type GuardsPort, type OrderingPort, type PeersPort } from '../member/member-port';
import { type OrderedFields, orderState } from './order-state';
import { reachRevision } from './reached';
import { ReadsApi } from './reads-api';
import { checkedScope, forbidden, type ReaderId, readerOf, readLocally } from './scoped-reads';
import { behind, failed, futureRevision } from './state-refusals';

/** How long a read waits to be ordered, or for this member to reach the requested revision or a stable checkpoint. */
const READ_MS = 10_000;

type Conditional = Pick<InputOf<'put_key'>, 'if_revision'>;

/** Returns the revision that a conditional write requires, from `if_revision` or from the HTTP headers. */
function conditionOf({ if_revision: requested }: Conditional, { header }: Call): Conditional {
  const [match, noneMatch] = [header('If-Match'), header('If-None-Match')];
  const tagged = /^"?([1-9]\d{0,15})"?$/.exec(match ?? '')?.[1];
  if (match !== undefined && tagged === undefined)
    throw invalidFields([{ field: 'If-Match', message: 'must be one revision, such as "17"' }]);
  if (noneMatch !== undefined && noneMatch !== '*')
    throw invalidFields([{ field: 'If-None-Match', message: 'must be *' }]);
  const [wanted, other] = new Set(
    [requested, tagged && Number(tagged), noneMatch && 0].filter((each) => typeof each === 'number'),
  );
  if (other !== undefined)
    throw invalidFields([
      {
        field: 'if_revision',
        message: 'conflicts with the If-Match or If-None-Match header, which requires a different revision',
      },
    ]);
  return { if_revision: wanted };
}

/**
 * The operations on keys, leases and locks for callers that have no signing key (Spec §14). These callers trust this
 * member to sign their requests. All methods throw ApiErrors.
 */
export class StateApi {
  private readonly reads: ReadsApi;

  constructor(private readonly member: OrderingPort & PeersPort & GuardsPort) {
    this.reads = new ReadsApi(member);
  }

  /** Signs a request on behalf of the caller, orders it, and returns its result. */
  order<Op extends StateOperationName>(op: Op, fields: OrderedFields): Promise<AtRevision & Outcomes[Op]> {
    return orderState(this.member, op, fields);
  }

  /** Executes a put or a delete, with the condition from the request or its headers. */
  write<Op extends 'put' | 'delete'>(
    op: Op,
    input: InputOf<'delete_key'>,
    call: Call,
  ): Promise<AtRevision & Outcomes[Op]> {
    return this.order(op, { ...input, ...conditionOf(input, call) });
  }

  async get(input: InputOf<'get_key'>, { http, caller }: Call): Promise<AnswerOf<'get_key'>> {
    const answer = await this.entry(input, readerOf({ caller }));
    if (answer.entry !== null) http?.reply.header('ETag', `"${answer.entry.revision}"`);
    return answer;
  }

  /** Executes a read with the consistency that its fields ask for. */
  async read<Op extends UnorderedRead['op']>(
    op: Op,
    { read, at_least: atLeast, ...fields }: Pick<InputOf<'list_keys'>, 'read' | 'at_least'>,
    reader: ReaderId,
  ): Promise<AtRevision & Outcomes[Op]> {
    checkedScope(this.member.shared.view, reader, { op, ...fields });
    if (isLatest(read, atLeast)) return this.latest(op, fields, reader, atLeast);
    return this.here(op, fields, reader, atLeast);
  }

  /** Acquires a lock or joins its queue, and then waits up to `wait_ms` for the lock. */
  async acquire({ wait_ms: waitMs, ...request }: InputOf<'acquire_lock'>): Promise<AnswerOf<'acquire_lock'>> {
    const { member } = this;
    const { name } = request;
    const joined: AnswerOf<'acquire_lock'> = await this.order(this.isLockCall(request) ? 'lock' : 'acquire', request);
    const lease = joined.lease ?? request.lease;
    if (joined.ahead === null || lease === undefined) return joined;
    const currentFence = () => member.shared.view.fenceOf(name, lease);
    await member.shared.until(() => member.isLeaving || currentFence() !== 0, waitMs);
    const [fence, { revision, leases }] = [currentFence(), member.shared.view];
    if (!leases.has(lease))
      throw failed({
        revision,
        error: 'LEASE_ENDED',
        message: `lease ${lease} ended while it was waiting for the lock`,
      });
    return fence === 0 ? joined : { ...joined, revision, fence: fence ?? null, ahead: null };
  }

  release(request: InputOf<'release_lock'>): Promise<AnswerOf<'release_lock'>> {
    return this.order(this.isLockCall(request) ? 'cancel_lock' : 'release', request);
  }

  /** Returns whether a request identifies its lease by a call id. Throws an ApiError if it also names a lease. */
  private isLockCall({
    lease,
    call_id: callId,
    ttl_ms: ttlMs,
  }: Pick<InputOf<'acquire_lock'>, 'lease' | 'call_id' | 'ttl_ms'>): boolean {
    if (callId === undefined && ttlMs === undefined) return false;
    if (lease !== undefined)
      throw invalidFields([{ field: 'lease', message: 'cannot be combined with call_id or ttl_ms' }]);
    return true;
  }

  async entry({ key, read, at_least: atLeast }: InputOf<'get_key'>, reader: ReaderId): Promise<AnswerOf<'get_key'>> {
    checkedScope(this.member.shared.view, reader, { op: 'get', key });
    if (read === 'proven' && reader !== undefined)
      throw forbidden('gets no Merkle proof, because a proof contains neighbouring keys: use the read mode latest');
    if (read === 'proven') return this.proven(key, atLeast ?? 0);
    if (isLatest(read, atLeast)) return this.latest('get', { key }, reader, atLeast);
    return this.here('get', { key }, reader, atLeast);
  }

  private async latest<Op extends UnorderedRead['op']>(
    op: Op,
    fields: OrderedFields,
    reader: ReaderId,
    atLeast = 0,
  ): Promise<AtRevision & Outcomes[Op]> {
    const answer =
      (await this.member.load.after(this.reads.readUnsigned(op, fields, reader))) ??
      (await this.ordered(op, fields, reader));
    if (answer.revision < atLeast) throw futureRevision(atLeast, answer.revision);
    return answer;
  }

  /** The gateway's own read would not be filtered, so for a restricted client it only marks a position in the log. */
  private async ordered<Op extends UnorderedRead['op']>(
    op: Op,
    fields: OrderedFields,
    reader: ReaderId,
  ): Promise<AtRevision & Outcomes[Op]> {
    if (reader === undefined) return this.order(op, { ...fields, timeout_ms: READ_MS });
    await this.member.load.after(this.order('tick', { timeout_ms: READ_MS }));
    return this.here(op, fields, reader);
  }

  private async here<Op extends UnorderedRead['op']>(
    op: Op,
    fields: object,
    reader: ReaderId,
    atLeast = 0,
  ): Promise<AtRevision & Outcomes[Op]> {
    const { shared, load } = this.member;
    if (!(await reachRevision(this.member, atLeast, READ_MS)))
      throw behind(`this member is at revision ${shared.view.revision} and has not reached ${atLeast}`);
    const { job } = load;
    await load.beforeCode([{ op, ...fields } as UnorderedRead]);
    try {
      return readLocally(this.member, reader, op, fields);
    } finally {
      load.code.leave(job);
    }
  }

  private async proven(key: string, atLeast: number): Promise<AnswerOf<'get_key'>> {
    const { member } = this;
    const untilMs = member.monotonicMs() + READ_MS;
    await reachRevision(member, atLeast, READ_MS);
    const stable = await member.load.after(member.shared.stable(atLeast, untilMs - member.monotonicMs()));
    if (stable === undefined) throw behind(`this member has no stable checkpoint with revision ${atLeast}`);
    const { pages: version, shape } = stable;
    const pages = version === undefined ? [] : proveKey(version, key);
    const entry = version === undefined ? null : provenEntry(nativeHash, version.digest, key, pages);
    invariant(typeof entry !== 'string', 'a version of the page tree yields valid proofs for its own keys');
    return { revision: shape.shared?.revision ?? 0, entry, proof: keyProof(this.member, stable, key, pages) };
  }
}

const isLatest = (read: string | undefined, atLeast: number | undefined): boolean =>
  read === undefined ? atLeast === undefined : read === 'latest';
