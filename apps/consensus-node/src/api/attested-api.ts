import { setImmediate as nextTurn } from 'node:timers/promises';
import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { keepable, nativeHash } from '@concordat/crypto';
import {
  BROKER_PAYLOAD_BYTES,
  decodeEnvelope,
  LayoutError,
  proposalId,
  reject,
  type Envelope,
} from '@concordat/protocol';
import {
  type Attestation,
  isFailure,
  isRead,
  readerField,
  readStateRequest,
  SCAN_BYTES_MAX,
  type Question,
  type Scan,
  type WatchQuestion,
  withUnsignedMessage,
} from '@concordat/shared-state';
import { isOfMember } from '../load/call-queue';
import { FULL_RESULT_COST, resultCost, SIGNATURES_COST } from '../load/costs';
import { QUEUE_WAIT_MS } from '../load/member-load';
import { type OrderingPort } from '../member/member-port';
import { ATTEST_WAIT_MS } from '../state/attestation-groups';
import { type Attested, type EarlyResponses } from '../state/attesters';
import { parallelCalls } from './code-requests';
import { deletedTicket } from './deleted-ticket';
import { LockTurns } from './lock-turns';
import { type NodeApi } from './node-api';
import { reachRevision, VERDICT_MS } from './reached';
import { leaving, poolFull, refusalOf } from './refusals';
import { checkNamedReader, checkWatch, forbidden, type ReaderId } from './scoped-reads';
import { behind, checkedRequest, compactedError, notAMember, notAttested, notExecuted } from './state-refusals';

/** The maximum size as JSON of the changes in one response. The rest of a broker's message is for the signatures. */
const CHANGES_BYTES_MAX = BROKER_PAYLOAD_BYTES - 64 * 1024;
/** JSON writes a control character as six bytes. */
const ESCAPED_BYTES_MAX = 6;
/** A call gives up the main thread after signing for this long, which large results or RSA signatures can take. */
const SIGNING_MS = 10;
/** A waiting call is checked after every batch, so it waits only for its first few envelopes. */
const AWAITED_ENVELOPES_MAX = 4;

/**
 * Serves shared-state results that f + 1 members sign, for clients that trust no single member (Spec §14.7). All
 * methods throw ApiErrors.
 */
export class AttestedApi {
  private readonly turns: LockTurns;

  constructor(
    private readonly member: OrderingPort,
    private readonly proposals: Pick<NodeApi, 'submit'>,
  ) {
    this.turns = new LockTurns(member);
  }

  /**
   * Submits a client's envelope and returns the attested results. Submitting the same envelope again has no further
   * effect.
   */
  async submit(bytes: Uint8Array, may: 'read' | 'write', caller: ReaderId): Promise<AnswerOf<'submit_state'>> {
    const envelope = this.read(bytes, may);
    const { shared } = this.member;
    // Anybody who has a copy of an envelope could otherwise submit it again, and get its results.
    if (caller !== undefined && !shared.view.actsOnlyFor(caller, envelope))
      throw forbidden(`may submit only its own requests: sign them with the key of the client ${caller}`);
    const question = { envelope: envelope.id };
    let early: EarlyResponses | undefined;
    const onAdmitted = (): void => void (early = shared.attesters.askEarly(question));
    const status =
      shared.resultsOf(envelope.id) === undefined
        ? (await this.proposals.submit(bytes, true, false, { envelope, onAdmitted })).status
        : 'decided';
    const results = shared.resultsOf(envelope.id);
    if (results !== undefined)
      return {
        results: results.map(withUnsignedMessage),
        ...parallelCalls(this.member.load.code.windows, envelope.requests, results),
        ...(await this.gather(question, results, early)),
      };
    if (status === 'rejected' && this.member.state().clients >= this.member.committee.table.clientsMax)
      throw poolFull('the request was rejected because the client table filled up while it waited: retry later');
    throw status === 'decided'
      ? behind('this member no longer has the results of the envelope')
      : notExecuted(proposalId(envelope, 0));
  }

  /** Responds as soon as there is a change, or with no changes after `wait_ms`. */
  async watch(question: InputOf<'watch_state'>, caller: ReaderId): Promise<AnswerOf<'watch_state'>> {
    const { of, prefix, after, wait_ms: waitMs, attest, lease } = question;
    const { member } = this;
    const { load } = member;
    checkedRequest({ op: 'list', prefix });
    // The signatures cover the reader, so the member fills it in only for a response that is not signed.
    const reader = attest ? question.reader : (question.reader ?? caller);
    checkNamedReader(reader, caller);
    if (lease !== undefined) return this.turns.wait(lease, question, reader);
    const asked = { of, prefix, after, ...readerField(reader) };
    const untilMs = member.monotonicMs() + waitMs;
    if (after > member.shared.view.revision) await reachRevision(member, after, Math.max(waitMs, VERDICT_MS));
    const past = attest ? await load.after(this.pastChanges(asked)) : undefined;
    if (past !== undefined) return past;
    // Limit how many bytes of non-matching changes the watch skips before it responds. Other members must scan all
    // skipped changes to sign the response, and they refuse if there are too many. At the limit, the watch responds
    // early with no changes, which advances the watcher's revision. Without such responses, a watcher whose prefix
    // rarely changes would fall behind until its revision is compacted.
    const bytesMax = attest ? Math.min(SCAN_BYTES_MAX, member.shared.view.limits.history_bytes) / 2 : Infinity;
    let { found, bytes } = this.page(asked);
    while (found.changes.length === 0 && bytes <= bytesMax) {
      const { revision } = found;
      const leftMs = untilMs - member.monotonicMs();
      const hasChanged = (): boolean => member.isLeaving || member.shared.view.revision > revision;
      if (leftMs <= 0 || !(await load.after(member.shared.until(hasChanged, leftMs)))) break;
      if (member.isLeaving) throw leaving();
      const next = this.page({ ...asked, after: revision });
      found = next.found;
      bytes += next.bytes;
    }
    if (!attest) return found;
    const answer = this.scan({ ...asked, through: found.revision }).found;
    // The time that the watch has waited for changes does not count as time in a queue.
    const job = { ...load.job, refuseAtMs: performance.now() + QUEUE_WAIT_MS.normal };
    const gather = (): Promise<Attested> => this.gather({ ...asked, through: answer.revision }, answer);
    return { ...answer, ...(await load.rounds.run(job, SIGNATURES_COST + resultCost(answer), gather)) };
  }

  /**
   * Computes the result that another member asks about, and returns this member's signature on that result. If this
   * member lags behind the asking member, it first waits briefly to catch up.
   */
  async attest({ question }: InputOf<'attest_state'>): Promise<AnswerOf<'attest_state'>> {
    return this.sign(question, await this.answerTo(question));
  }

  /** Waits for the results of one of the envelopes, and signs those that this member then has. */
  async attestResults({ envelopes }: InputOf<'attest_results'>): Promise<AnswerOf<'attest_results'>> {
    const { member } = this;
    const hasResults = (envelope: string): boolean => member.shared.resultsOf(envelope) !== undefined;
    const awaited = envelopes.slice(0, AWAITED_ENVELOPES_MAX);
    if (!envelopes.some(hasResults)) await this.until(() => awaited.some(hasResults));
    const signatures: (string | null)[] = [];
    let endMs = member.monotonicMs() + SIGNING_MS;
    for (const envelope of envelopes) {
      if (member.monotonicMs() >= endMs) {
        await member.load.after(nextTurn());
        endMs = member.monotonicMs() + SIGNING_MS;
      }
      const results = member.shared.resultsOf(envelope);
      signatures.push(results === undefined ? null : this.sign({ envelope }, results).signature);
    }
    if (signatures.some((signature) => signature !== null)) return { signatures };
    throw behind('this member has no results for any of the envelopes');
  }

  private sign(question: Question, answer: unknown): Attestation {
    const attestation = this.member.shared.attesters.attest(question, answer);
    if (attestation === undefined) throw notAMember();
    return attestation;
  }

  /**
   * Returns the attested changes that have already happened, if there are any. The scan starts only after the call has
   * its place in the window, so that an overloaded member does not scan for calls that it then refuses.
   */
  private async pastChanges(question: WatchQuestion): Promise<AnswerOf<'watch_state'> | undefined> {
    const { load, shared } = this.member;
    const { job } = load;
    const revisions = shared.view.revision - question.after;
    if (revisions <= 0) return undefined;
    return load.rounds.run(job, Math.min(FULL_RESULT_COST, SIGNATURES_COST + revisions), async () => {
      await load.thread.resume(job);
      const { found } = this.page(question);
      if (found.changes.length === 0) return undefined;
      return { ...found, ...(await this.gather({ ...question, through: found.revision }, found)) };
    });
  }

  /** Waits briefly for this member to catch up with the member that asks. */
  private until(condition: () => boolean): Promise<boolean> {
    const { shared, load } = this.member;
    return load.after(shared.until(condition, ATTEST_WAIT_MS, isOfMember(load.job)));
  }

  private async answerTo(question: Question): Promise<unknown> {
    const { shared } = this.member;
    if ('log' in question)
      throw new ApiError(400, 'INVALID_FIELD', 'question: send a question about the log over HTTP or NATS');
    if ('envelope' in question) {
      await this.until(() => shared.resultsOf(question.envelope) !== undefined);
      const results = shared.resultsOf(question.envelope);
      if (results === undefined) throw behind('this member has no results for the envelope');
      return results;
    }
    if ('ticket' in question) {
      await this.until(() => shared.view.revision >= question.revision);
      const ticket = shared.view.tickets.registry.get(question.ticket) ?? deletedTicket(shared.view, question);
      if (ticket?.revision === question.revision) return ticket;
      throw behind(`this member does not have the ticket at revision ${question.revision}`);
    }
    checkedRequest({ op: 'list', prefix: question.prefix });
    if (await this.until(() => shared.view.revision >= question.through)) return this.scan(question).found;
    throw behind(`this member has not reached revision ${question.through}`);
  }

  /**
   * Returns the changes that fit into one message. A scan includes the whole revision that exceeds its size limit, and
   * the writes of an application's call may fit only without the earlier revisions.
   */
  private page(question: WatchQuestion): Scan {
    const scan = this.scan(question);
    const { changes } = scan.found;
    const last = changes.at(-1)?.revision;
    if (last === undefined || last === changes[0]?.revision) return scan;
    const fits =
      scan.bytes * ESCAPED_BYTES_MAX <= CHANGES_BYTES_MAX ||
      Buffer.byteLength(JSON.stringify(changes)) <= CHANGES_BYTES_MAX;
    return fits ? scan : this.scan({ ...question, through: last - 1 });
  }

  private scan(question: WatchQuestion): Scan {
    const { view } = this.member.shared;
    checkWatch(view, question);
    const found = view.scan(question);
    if (found === undefined) throw compactedError(question.after, view);
    return found;
  }

  private async gather(question: Question, answer: unknown, early?: EarlyResponses): Promise<Attested> {
    const attested = await this.member.shared.attesters.gather(question, answer, early);
    if (attested === undefined) throw notAttested();
    return attested;
  }

  /** Decodes an envelope and checks the category of its requests. The signature is verified later, on submission. */
  private read(bytes: Uint8Array, may: 'read' | 'write'): Envelope {
    const malformed = (reason: string): ApiError => refusalOf(reject('malformed', reason));
    let envelope: Envelope;
    try {
      envelope = decodeEnvelope(nativeHash, keepable(bytes), this.member.epochs.limits);
    } catch (error) {
      throw error instanceof LayoutError ? malformed(error.message) : error;
    }
    for (const [index, { category, value }] of envelope.requests.entries()) {
      if (category !== 'state') throw malformed(`request ${index} of the envelope does not have the category "state"`);
      const request = may === 'read' ? readStateRequest(value) : undefined;
      if (request !== undefined && (isFailure(request) || !isRead(request)))
        throw malformed(`request ${index} is not a read`);
    }
    return envelope;
  }
}
