import { type AnswerOf, type InputOf, TIMEOUT_MS } from '@concordat/api';
import { keyProof } from '@concordat/client';
import { nativeHash } from '@concordat/crypto';
import { ApiError } from '@concordat/nats';
import { invariant, STATE_REQUEST_BYTES_MAX } from '@concordat/protocol';
import { type Call, invalidFields } from '@concordat/service';
import {
  type AtRevision,
  encodeStateRequest,
  isFailure,
  type Outcomes,
  provenEntry,
  proveKey,
  type StateOperationName,
  type StateRequest,
  type StateView,
} from '@concordat/shared-state';
import { type MemberPort } from '../member/member-port';
import { checkCapacity, proposed, WAIT_SLACK_MS } from './proposed';
import { behind, checkedRequest, checkProtocol, failed, notExecuted } from './state-refusals';

/** How long a read waits for its barrier, its revision or its checkpoint. */
const READ_MS = 10_000;

type Conditional = Pick<InputOf<'put_key'>, 'if_revision'>;

/** The revision that a write asks for, by its field or by the headers of HTTP. */
function conditionOf({ if_revision: given }: Conditional, { header }: Call): Conditional {
  const [match, noneMatch] = [header('If-Match'), header('If-None-Match')];
  const tagged = /^"?([1-9]\d{0,15})"?$/.exec(match ?? '')?.[1];
  if (match !== undefined && tagged === undefined)
    throw invalidFields([{ field: 'If-Match', message: 'must be one revision, such as "17"' }]);
  if (noneMatch !== undefined && noneMatch !== '*')
    throw invalidFields([{ field: 'If-None-Match', message: 'must be *' }]);
  const [wanted, other] = new Set(
    [given, tagged && Number(tagged), noneMatch && 0].filter((each) => typeof each === 'number'),
  );
  if (other !== undefined)
    throw invalidFields([{ field: 'if_revision', message: 'and the headers ask for different revisions' }]);
  return { if_revision: wanted };
}

/** Keys, leases and locks for callers without a key, who believe this member (Spec §14). All methods throw ApiErrors. */
export class StateApi {
  constructor(private readonly member: MemberPort) {}

  /** Has a request executed, which this member signs for the caller. */
  async order<Op extends StateOperationName>(
    op: Op,
    {
      timeout_ms: timeoutMs = TIMEOUT_MS.default,
      ...fields
    }: Readonly<Record<string, unknown>> & { readonly timeout_ms?: number },
  ): Promise<AtRevision & Outcomes[Op]> {
    const { member } = this;
    checkProtocol(member);
    const value = encodeStateRequest(checkedRequest({ op, ...fields }) as StateRequest);
    if (value.length > STATE_REQUEST_BYTES_MAX)
      throw new ApiError(
        413,
        'PAYLOAD_TOO_LARGE',
        `the request has ${value.length} bytes as JSON, at most ${STATE_REQUEST_BYTES_MAX} are allowed`,
      );
    const untilMs = member.monotonicMs() + timeoutMs + WAIT_SLACK_MS;
    for (;;) {
      checkCapacity(member, true);
      const priority = op === 'renew' ? 'high' : 'normal';
      const { proposalId, submission, requestIndex } = await proposed(member, {
        value,
        category: 'state',
        priority,
        timeoutMs,
      });
      await member.proposals.executionOf(submission, untilMs);
      const result = member.shared.resultsOf(submission.envelope.id)?.[requestIndex];
      if (result === undefined || result === null) throw notExecuted(proposalId);
      if (!isFailure(result)) return result as AtRevision & Outcomes[Op];
      // Strangers share an envelope: what the others read is not this caller's fault.
      if (result.error !== 'ENVELOPE_FULL' || member.monotonicMs() >= untilMs) throw failed(result);
    }
  }

  /** A put or a delete. */
  write<Op extends 'put' | 'delete'>(
    op: Op,
    input: InputOf<'delete_key'>,
    call: Call,
  ): Promise<AtRevision & Outcomes[Op]> {
    return this.order(op, { ...input, ...conditionOf(input, call) });
  }

  async get(input: InputOf<'get_key'>, { http }: Call): Promise<AnswerOf<'get_key'>> {
    const answer = await this.entry(input);
    if (answer.entry !== null) http?.reply.header('ETag', `"${answer.entry.revision}"`);
    return answer;
  }

  async list({ read, at_least: atLeast, ...given }: InputOf<'list_keys'>): Promise<AnswerOf<'list_keys'>> {
    const question = checkedRequest({ op: 'list', ...given }) as Extract<StateRequest, { op: 'list' }>;
    if (isLatest(read, atLeast)) return this.order('list', { ...given, timeout_ms: READ_MS });
    return this.here(atLeast, (view) => view.list(question));
  }

  /** Joins the queue, and waits for the lock as long as the caller wants. */
  async acquire({ wait_ms: waitMs, ...request }: InputOf<'acquire_lock'>): Promise<AnswerOf<'acquire_lock'>> {
    const { member } = this;
    const { name, lease } = request;
    const joined = await this.order('acquire', request);
    if (joined.ahead === null) return joined;
    const standing = () => member.shared.view.standing(name, lease);
    await member.shared.until(() => member.isLeaving || standing() !== 0, waitMs);
    const [fence, { revision, leases }] = [standing(), member.shared.view];
    if (!leases.has(lease))
      throw failed({ revision, error: 'LEASE_ENDED', message: `lease ${lease} has ended while it waited` });
    return fence === 0 ? joined : { revision, fence: fence ?? null, ahead: null };
  }

  private async entry({ key, read, at_least: atLeast }: InputOf<'get_key'>): Promise<AnswerOf<'get_key'>> {
    checkedRequest({ op: 'get', key });
    if (read === 'proven') return this.proven(key, atLeast ?? 0);
    if (isLatest(read, atLeast)) return this.order('get', { key, timeout_ms: READ_MS });
    return this.here(atLeast, (view) => ({ entry: view.get(key) }));
  }

  private async here<T>(atLeast = 0, read: (view: StateView) => T): Promise<AtRevision & T> {
    const { shared } = this.member;
    checkProtocol(this.member);
    if (!(await shared.until(() => shared.view.revision >= atLeast, READ_MS)))
      throw behind(`this member has revision ${shared.view.revision}, not ${atLeast}`);
    return { revision: shared.view.revision, ...read(shared.view) };
  }

  private async proven(key: string, atLeast: number): Promise<AnswerOf<'get_key'>> {
    checkProtocol(this.member);
    const stable = await this.member.shared.stable(atLeast, READ_MS);
    if (stable === undefined) throw behind(`this member has no stable checkpoint with revision ${atLeast}`);
    const { pages: version, shape } = stable;
    const pages = version === undefined ? [] : proveKey(version, key);
    const entry = version === undefined ? null : provenEntry(nativeHash, version.digest, key, pages);
    invariant(typeof entry !== 'string', 'a version proves its own keys');
    return { revision: shape.shared?.revision ?? 0, entry, proof: keyProof(this.member, stable, key, pages) };
  }
}

const isLatest = (read: string | undefined, atLeast: number | undefined): boolean =>
  read === undefined ? atLeast === undefined : read === 'latest';
