import type { EpochTable, Millis } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import type { DecisionCertificate } from '../decisions/decision-format';

/** The sources of the swarm's log time and of the proof for it. */
export interface TimeSources {
  /** Fetches a member's health response, which contains its log time. */
  readonly health: () => Promise<unknown>;
  /** Fetches and verifies the certificate of a decided proposal. */
  readonly certificateOf: (proposalId: string) => Promise<Pick<DecisionCertificate, 'batch'>>;
  readonly table: Pick<EpochTable, 'requestLifetimeMaxMs' | 'logTimeBoundMs'>;
  readonly now?: () => number;
}

/** A call whose request was rejected by a member. */
export interface RefusedCall {
  /** The deadline that the request was signed with. */
  readonly expiresAt: number;
  readonly timeoutMs: number;
  /** Returns the time since the call started, including any time for which the machine was suspended. */
  readonly elapsedMs: () => number;
  readonly signal?: AbortSignal | undefined;
}

const isDeadlineError = (thrown: unknown): thrown is RefusedRequest =>
  thrown instanceof RefusedRequest && thrown.code === 'INVALID_FIELD' && /deadline/.test(thrown.message);

const isTime = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0;

/**
 * Returns a new deadline for a request that members rejected because of its deadline (Spec §6.3). The caller signs the
 * request again with the new deadline. Rethrows the rejection if signing again is not safe.
 *
 * Signing again must not let both the old and the new request be executed. That requires two conditions, which are
 * checked against the time in a decision certificate:
 *
 * - The old request has expired: log time has passed its deadline.
 * - The new request expires before members can forget that they executed the old one.
 *
 * Nothing is cached, so a false response affects only one call.
 */
export async function renewedDeadline(refusal: unknown, call: RefusedCall, sources: TimeSources): Promise<Millis> {
  const { timeoutMs, elapsedMs, signal } = call;
  // Compute how far ahead a deadline may be. Members accept a deadline up to the maximum request lifetime minus the
  // allowed error of log time (`logTimeBoundMs`). They remember an executed request for that lifetime plus the allowed
  // error.
  const reachMs = sources.table.requestLifetimeMaxMs - sources.table.logTimeBoundMs;
  if (!isDeadlineError(refusal) || timeoutMs > reachMs || elapsedMs() >= timeoutMs) throw refusal;
  /** Resolves with undefined if the query fails, so that the caller gets the original rejection. */
  const answerTo = async <T>(question: Promise<T>): Promise<T | undefined> => {
    const answer = await question.catch(() => undefined);
    signal?.throwIfAborted();
    return answer;
  };
  const health = ((await answerTo(sources.health())) ?? {}) as Readonly<Record<string, unknown>>;
  const { time, time_decided_in: origin } = health;
  if (!isTime(time)) throw refusal;
  const behindMs = time - (sources.now ?? Date.now)();
  const expiresAt = Math.floor(time + timeoutMs - elapsedMs());
  if (behindMs <= 0 || typeof origin !== 'string') throw clockError(refusal, behindMs);

  const provenMs = (await answerTo(sources.certificateOf(origin)))?.batch.time ?? 0;
  const elapsed = elapsedMs();
  if (elapsed >= timeoutMs) throw refusal;
  // Check that the old request has expired. Also check that, if members executed it, they will still remember that at
  // the new deadline. Such an execution can only have happened after this call started. Its time and `provenMs` may
  // each be wrong by up to `logTimeBoundMs`.
  if (provenMs <= call.expiresAt || expiresAt > provenMs + reachMs - elapsed) throw clockError(refusal, behindMs);
  return expiresAt as Millis;
}

function clockError(refusal: RefusedRequest, behindMs: number): RefusedRequest {
  const { status, code, message } = refusal;
  const seconds = Math.round(Math.abs(behindMs) / 1_000);
  // The clocks agree, so the rejection has another cause.
  if (seconds === 0) return refusal;
  const off = `${String(seconds)} s ${behindMs > 0 ? 'behind' : 'ahead of'} the members'`;
  return new RefusedRequest(status, code, `${message}. This machine's clock is ${off}: correct it`);
}
