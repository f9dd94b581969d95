import type { AnswerOf } from '@concordat/api';
import { type Category, cursorText, JsonText, MEMBER_CATEGORIES } from '@concordat/protocol';
import {
  attestedBatch,
  attestedHistory,
  type AttestedValue,
  type HistoryQuestion,
  type LogBounds,
} from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import type { DecisionProof } from '../decisions/verify-decision';
import { callLimitsOf } from '../state/channel';
import { CheckedPolls, WATCH_WAIT_MS } from '../state/checked-polls';
import type { CallLimits } from '../state/members';
import type { SignedChannel } from '../state/signed-channel';
import { UnprovenError, UnreachableError } from './errors';
import { type AskingOptions, call, type MemberAddress, type RaceRule, VERIFIED } from './links/link';
import type { Proofs } from './proofs';
import { TRY_MS } from './submitter';
import { underAny, unlessAborted } from './waiting';
import { parseDecision, type WatchedBatch } from './watched-batch';

/** The verified batches after a cursor, up to the sequence `through`. */
interface Page {
  readonly through: number;
  readonly batches: readonly WatchedBatch[];
}

/** A waiting member is slow only if another member has batches to report. */
const POLL: RaceRule<unknown> = { kind: 'poll', counts: (page) => (page as Page).batches.length > 0 };
/** The errors with which members claim that they cannot serve a cursor. They are not signed. */
const CURSOR_CLAIMS: ReadonlySet<string> = new Set(['DECISIONS_GONE', 'FUTURE_CURSOR', 'NOT_ATTESTED']);
/** The most members that a watch tries before it checks their claims. */
const CLAIMS_MAX = 8;
const READ_MS = 10_000;
/** The categories that batches do not list. */
const UNLISTED: ReadonlySet<Category> = new Set([...MEMBER_CATEGORIES, 'state']);
/** An index after all envelopes of a batch. */
const AFTER_ENVELOPES = 0x10000;

/** Returns a signed value in the form in which responses have it. */
const serialized = (value: AttestedValue): { readonly value: unknown; readonly value_encoding?: 'base64url' } =>
  'text' in value
    ? { value: new JsonText(value.text) }
    : { value: { $base64url: value.base64url }, value_encoding: 'base64url' };

function wellFormed<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new UnprovenError('the response is malformed, so members cannot have signed it', { cause });
  }
}

/** Explains the error of a member that does not know the fields of a signed request. */
function explainOldMember(thrown: unknown): never {
  const isOld = thrown instanceof RefusedRequest && /\b(?:attest|nonce|oldest)\b/.test(thrown.reason);
  if (!isOld || thrown.code !== 'INVALID_FIELD') throw thrown;
  throw new UnprovenError(
    'members older than 0.7.0 do not sign decisions: upgrade them, or connect with `unverified: true` and no genesis',
    { cause: thrown },
  );
}

/** Reads the log, and accepts only what f + 1 members of a confirmed epoch have signed (Spec §14.7). */
export class VerifiedLog {
  constructor(
    private readonly channel: SignedChannel,
    private readonly proofs: Proofs,
  ) {}

  /** Resolves with the last sequence that the swarm has executed. */
  async position(signal: AbortSignal | undefined): Promise<number> {
    return (await this.bounds(0, callLimitsOf({ timeoutMs: READ_MS, signal }))).executed;
  }

  /** Yields every batch after a cursor, by default starting with the next batch. Rejects with the signal's reason. */
  async *follow(after: number | undefined, signal: AbortSignal): AsyncGenerator<WatchedBatch, void, void> {
    const polls = new CheckedPolls<Page>(this.channel.members.link, signal, ({ through }) => through);
    for (let cursor = after ?? (await this.position(signal)); ;) {
      const { through, batches } = await this.nextPage(polls, cursor, signal);
      cursor = through;
      yield* batches;
    }
  }

  /**
   * Rejects with an UnprovenError unless the request of a certificate has the outcome `decided`. A certificate proves
   * only that a request was ordered, which is also true of one that then expired or was rejected.
   */
  async checkOutcome(
    proof: Pick<DecisionProof, 'sequence' | 'proposal_id' | 'category' | 'value_text'>,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const { sequence, proposal_id: id, category } = proof;
    if (UNLISTED.has(category)) return;
    const limits = callLimitsOf({ timeoutMs: READ_MS, signal });
    const { batches } = await this.channel.members.withFailover({ ...limits, race: VERIFIED }, async (options) => {
      const page = await this.page({ after: sequence - 1, limit: 1, wait_ms: WATCH_WAIT_MS }, options);
      if (page.batches.length === 0) throw new UnreachableError(`a member has not executed the batch ${sequence}`);
      return page;
    });
    const isDecided = batches[0]?.decisions.some(
      (each) => each.proposal_id === id && each.status === 'decided' && each.value_text === proof.value_text?.trim(),
    );
    if (isDecided !== true) throw new UnprovenError(`${id} was ordered at sequence ${sequence}, but not decided there`);
  }

  /**
   * Resolves with a page of decided requests, newest first. Their order, ids, categories, values and times are verified.
   * The other fields are one member's measurements.
   */
  async history({
    cursor: given,
    ...selection
  }: Pick<HistoryQuestion, 'limit' | 'scope'> & { readonly cursor?: string | undefined }): Promise<
    AnswerOf<'get_history'>
  > {
    const { members } = this.channel;
    const limits = callLimitsOf({ timeoutMs: READ_MS });
    const { executed, oldest } = await this.bounds(0, limits);
    if (executed === 0 && given === undefined) {
      const totals = await call(members.link, 'get_history', selection);
      return { ...totals, recent_decisions: [], next_cursor: null };
    }
    const cursor = given ?? cursorText({ sequence: executed, envelopeIndex: AFTER_ENVELOPES, requestIndex: 0 });
    const question = { ...selection, cursor, oldest };
    return members.withFailover({ ...limits, race: VERIFIED }, async (options) => {
      const response = await call(members.link, 'get_history', question, options).catch(explainOldMember);
      const signed = wellFormed(() => attestedHistory(response));
      await this.channel.checkAttested({ log: 'history', ...question }, signed, response, callLimitsOf(options));
      const { epoch: _epoch, attestations: _attestations, ...page } = response;
      const rows = signed.recent_decisions.flatMap(({ decided_value: signedValue }, index) => {
        const { value, ...encoding } = serialized(signedValue);
        const row = page.recent_decisions[index];
        return row === undefined ? [] : [{ ...row, decided_value: value, ...encoding }];
      });
      return { ...page, recent_decisions: rows };
    });
  }

  /** Resolves with the next batches, or with none if the poll times out. Retries while no member responds. */
  private nextPage(polls: CheckedPolls<Page>, after: number, signal: AbortSignal): Promise<Page> {
    const { members } = this.channel;
    const claims: string[] = [];
    let proven: RefusedRequest | undefined;
    const mayRepeat = (thrown: unknown): boolean => thrown !== proven;
    const failover = { race: POLL, mayRepeat, signal, startMs: 0, timeoutMs: Infinity, tryMs: WATCH_WAIT_MS + TRY_MS };
    return members.withFailover(failover, async (options) => {
      try {
        return await polls.poll(after, options, (waitMs, each) => this.page({ after, wait_ms: waitMs }, each));
      } catch (thrown) {
        if (!(thrown instanceof RefusedRequest && CURSOR_CLAIMS.has(thrown.code))) throw thrown;
        // A member that caught up by state transfer lacks batches that the others store, so try those first.
        if (options.address === undefined && claims.push(thrown.code) > Math.min(members.link.size ?? 1, CLAIMS_MAX))
          proven = await this.cursorError(after, claims.splice(0).includes('FUTURE_CURSOR'), signal);
        throw proven ?? new UnreachableError(`a member does not serve the batch ${after + 1}`, { cause: thrown });
      }
    });
  }

  /** Resolves with the error that the members' signed bounds prove about a cursor, if they prove one. */
  private async cursorError(
    after: number,
    mayBeFuture: boolean,
    signal: AbortSignal,
  ): Promise<RefusedRequest | undefined> {
    const limits = callLimitsOf({ timeoutMs: READ_MS, signal });
    const { executed, oldest } = await this.bounds(mayBeFuture ? after : 0, limits);
    if (after + 1 < oldest) {
      const message = `too few members store the decisions before sequence ${oldest}: continue after ${oldest - 1}`;
      return new RefusedRequest(410, 'DECISIONS_GONE', message, message, { after, oldest });
    }
    if (!mayBeFuture || after <= executed) return undefined;
    const message = `cursor ${after} is ahead of the swarm, which is at sequence ${executed}: check that the cursor comes from this swarm`;
    return new RefusedRequest(400, 'FUTURE_CURSOR', message, message, { cursor: after, executed });
  }

  private async page(
    request: { readonly after: number; readonly wait_ms: number; readonly limit?: number },
    options: AskingOptions,
  ): Promise<Page> {
    const { after } = request;
    const limits = callLimitsOf(options);
    const asking = call(this.channel.members.link, 'follow_decisions', { ...request, attest: true }, options);
    const response = await asking.catch(explainOldMember);
    const signed = wellFormed(() => response.batches.map(attestedBatch));
    const through = after + signed.length;
    if (through === after) return { through, batches: [] };
    const checking = this.channel.checkAttested({ log: 'batches', after, through }, signed, response, limits);
    await unlessAborted(checking, options.signal);
    // The batches are built from the signed fields alone.
    const batches = signed.map(({ decisions, ...batch }) => ({
      cursor: batch.sequence,
      ...batch,
      decisions: decisions.map(({ proposal_id, status, category, value }) =>
        parseDecision({ proposal_id, status, category, ...serialized(value) }),
      ),
    }));
    return { through, batches };
  }

  /**
   * Resolves with the bounds of the log, from members that have first waited for the sequence `after`.
   *
   * The request goes to f + 2 addresses at once, because the broker may choose one member twice. A Byzantine member
   * could otherwise delay it, and a watch would start after the batches of that time.
   */
  private async bounds(after: number, limits: CallLimits): Promise<LogBounds> {
    const { members } = this.channel;
    const nonce = globalThis.crypto.getRandomValues(new Uint8Array(32)).toHex();
    const ask = async (address: MemberAddress, options: AskingOptions): Promise<LogBounds> => {
      const response = await call(address, 'follow_decisions', { after, nonce }, options).catch(explainOldMember);
      const check = (): LogBounds => this.checkBounds(nonce, after, response);
      return unlessAborted(this.channel.inConfirmedEpoch(response.epoch, check, limits), options.signal);
    };
    const over = new AbortController();
    return underAny([limits.signal, over.signal], (signal) => {
      const own = members.withFailover({ ...limits, signal }, (options) => ask(members.link, options));
      const others = members.link.addresses?.().slice(1, this.proofs.epochs.newest.f + 2) ?? [];
      const copies = others.map((address) => ask(address, { signal, timeoutMs: TRY_MS }));
      return Promise.any([own, ...copies])
        .catch(() => own)
        .finally(() => over.abort());
    });
  }

  /** Returns the medians of 2f + 1 signed bounds. Each lies between the bounds of two honest members. */
  private checkBounds(nonce: string, after: number, { cursor, bounds }: AnswerOf<'follow_decisions'>): LogBounds {
    const committee = this.proofs.epochs.newest;
    const { f } = committee;
    const question = { log: 'bounds', nonce, after: cursor } as const;
    const signed = wellFormed(() => (bounds ?? []).slice(0, 2 * f + 1));
    const signers = wellFormed(() =>
      signed.flatMap((each) => {
        const { executed, oldest } = each;
        const isCounts = [executed, oldest].every((count) => Number.isSafeInteger(count));
        const member = isCounts ? this.channel.attesterOf(question, { executed, oldest }, each) : undefined;
        return member !== undefined && committee.isVoter(member) ? [member] : [];
      }),
    );
    if (new Set(signers).size <= 2 * f || !(cursor >= after))
      throw new UnprovenError(`too few members of epoch ${committee.epoch} have signed the bounds of the log`);
    const median = (field: keyof LogBounds): number => signed.map((each) => each[field]).sort((a, b) => a - b)[f] ?? 0;
    return { executed: median('executed'), oldest: Math.max(1, median('oldest')) };
  }
}
