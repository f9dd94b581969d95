import { type AnswerOf, ApiError, type InputOf, TIMEOUT_MS } from '@concordat/api';
import { type DecisionCertificate } from '@concordat/client';
import { isRefusal, parseSystemRequest } from '@concordat/protocol';
import {
  CATEGORIES,
  cursorText,
  MEMBER_CATEGORIES,
  countOutcomes,
  ORDINARY_CATEGORIES,
  OUTCOME_NAMES,
  parseCursor,
  proposalId,
  utf8Bytes,
  utf8Text,
  type Category,
  type Envelope,
} from '@concordat/protocol';
import { type ExecutedEnvelope, readHistory, settledRequest, statusOf, type Submission } from '@concordat/gateway';
import { envelopeCost } from '../load/costs';
import { PartySlots } from '../load/party-slots';
import { type DiagnosticsPort, type KeysPort, type LogPort, type OrderingPort } from '../member/member-port';
import { type AnswerContext, consensusAnswer, envelopeCertificate, historyEntry } from './answers';
import { BallotsApi } from './ballots-api';
import { ChangeChecks, mayChangeTable } from './change-checks';
import { withoutGaps } from './past-decisions';
import { checkCapacity, proposed, requestsIn, submitted, WAIT_SLACK_MS } from './proposed';
import { checkCursor } from './reached';
import { poolFull, prunedProposal, unauthorised, unknownProposal } from './refusals';
import { historySums } from './status-answers';
import { Unanimity } from './unanimity';
import { whyAnswer } from './why-answer';

const SUBMIT_WAIT_MAX_MS = 120_000;
/**
 * The limit on the total size of submitted envelopes that await a response. The pool stores an envelope only once, but
 * each waiting call retains its own copy.
 */
const SUBMITTED_BYTES_MAX = 32 * 1024 * 1024;
/** Envelopes up to this size have twice that limit, so that large writes cannot exclude renewals and small writes. */
const SMALL_ENVELOPE_BYTES = 4_096;
const HISTORY_VALUE_BYTES_MAX = 256 * 1024;
const HISTORY_BLOCKS_MAX = 1_000;

const ORDINARY: ReadonlySet<Category> = new Set(ORDINARY_CATEGORIES);

/** For each scope of the history, the categories that it omits. */
const LEFT_OUT: Readonly<Record<InputOf<'get_history'>['scope'], ReadonlySet<Category>>> = {
  proposals: new Set(CATEGORIES.filter((category) => !ORDINARY.has(category))),
  requests: new Set([...MEMBER_CATEGORIES, 'state']),
  all: new Set(),
};

/**
 * Throws an ApiError if the value of a `system` proposal is not a membership change with approvals. Ordering such a
 * value would have no effect. The caller probably meant to use one of the membership routes.
 */
function refuseBareSystemRequest(value: Uint8Array): void {
  const request = parseSystemRequest(value);
  if (!isRefusal(request)) return;
  throw unauthorised(
    `category system is only for membership changes with approvals (${request.refused}): use /api/v1/cluster/join or a related route`,
  );
}

/** What a handler passes with an envelope that it has already decoded. */
interface DecodedEnvelope {
  readonly envelope: Envelope;
  /** Called if the envelope is valid and waits in the pool. */
  readonly onAdmitted: () => void;
}

/** Accepts proposals and reports their status. All methods throw ApiErrors for invalid requests. */
export class NodeApi {
  private readonly unanimity: Unanimity;
  private readonly checks: ChangeChecks;
  private submittedBytes = 0;
  private readonly largeBytes = new PartySlots(SUBMITTED_BYTES_MAX, 'waiting envelopes');
  /** This is less than the limit, because small envelopes also use up the room for large ones. */
  private readonly smallBytes = new PartySlots(SUBMITTED_BYTES_MAX / 2, 'waiting envelopes');

  constructor(private readonly member: OrderingPort & LogPort & KeysPort & DiagnosticsPort) {
    this.unanimity = new Unanimity(member, new BallotsApi(member));
    this.checks = new ChangeChecks(member);
  }

  /**
   * Submits a proposal. With `wait`, responds when the proposal is decided or its deadline has passed. With
   * `require_unanimous`, all members vote first, and the proposal is ordered only if all approve. `traceparent` is the
   * caller's W3C Trace Context header.
   */
  async propose(input: InputOf<'propose'>, traceparent?: string): Promise<AnswerOf<'propose'>> {
    const receivedAt = this.member.clock();
    const answer = await this.take(input);
    this.member.traces?.answered(answer.proposal_id, receivedAt, traceparent);
    return answer;
  }

  /**
   * Calls `propose` for each value. The proposals share envelopes, and the response contains each envelope only once.
   */
  async proposeMany(
    { values, ...shared }: InputOf<'propose_many'>,
    traceparent?: string,
  ): Promise<AnswerOf<'propose_many'>> {
    checkCapacity(this.member, shared.wait);
    const answers = values.map((value) =>
      this.propose({ ...shared, value, require_unanimous: false }, traceparent).catch((thrown: unknown) => {
        if (!(thrown instanceof ApiError)) throw thrown;
        return { error: { status: thrown.status, code: thrown.code, message: thrown.message } };
      }),
    );
    let lastEnvelope: string | undefined;
    const results = (await Promise.all(answers)).map((answer) => {
      if (!('certificate' in answer)) return answer;
      const { envelope, ...certificate } = answer.certificate as DecisionCertificate;
      if (envelope === lastEnvelope) return { ...answer, certificate };
      lastEnvelope = envelope;
      return answer;
    });
    return { results };
  }

  private async take(input: InputOf<'propose'>): Promise<AnswerOf<'propose'>> {
    if (!input.require_unanimous) return this.order(input);
    checkCapacity(this.member, true);
    const { ballot, isApproved, leftMs } = await this.unanimity.ask(input);
    // Without unanimous approval, this member does not submit the proposal. Report it as rejected, even if further
    // votes arrive later.
    if (!isApproved) return { ...this.progressFields(), ...(await this.consensus(ballot)), status: 'rejected' };
    const timeout_ms = Math.max(TIMEOUT_MS.min, leftMs);
    return { ...(await this.order({ ...input, timeout_ms })), approved_in: ballot };
  }

  private async order(input: InputOf<'propose'>): Promise<AnswerOf<'propose'>> {
    const { wait } = input;
    const isSystem = input.category === 'system';
    // Members parse system requests and accept only compact JSON, so the text is normalized.
    const value = isSystem ? utf8Bytes(JSON.stringify(JSON.parse(utf8Text(input.value.bytes)))) : input.value.bytes;
    if (isSystem) refuseBareSystemRequest(value);
    checkCapacity(this.member, wait);
    const metadata = input.metadata?.bytes ?? new Uint8Array(0);
    if (isSystem) await this.checks.admitRequests([{ category: 'system', value, metadata }]);
    const accepted = await proposed(this.member, {
      value,
      category: input.category,
      priority: input.priority,
      proposer: input.proposer_id ?? '',
      metadata,
      timeoutMs: input.timeout_ms,
    });
    const answer = {
      proposal_id: accepted.proposalId,
      ...this.progressFields(),
      ...(input.value.isCompacted ? { value_compacted: true as const } : {}),
    };
    if (!wait) return answer;
    const untilMs = this.member.monotonicMs() + input.timeout_ms + WAIT_SLACK_MS;
    const executed = await this.member.proposals.executionOf(accepted.submission, untilMs);
    return { ...answer, ...(await this.outcomeOf(accepted.proposalId, executed, accepted.requestIndex)) };
  }

  /**
   * Submits an envelope that a client has signed. With `wait`, responds when the envelope is decided. Submitting the
   * same envelope again has no further effect.
   */
  async submit(
    bytes: Uint8Array,
    wait: boolean,
    certificate = false,
    decoded?: DecodedEnvelope,
  ): Promise<AnswerOf<'submit_envelope'>> {
    checkCapacity(this.member, wait);
    const isSmall = bytes.length <= SMALL_ENVELOPE_BYTES;
    const bytesMax = isSmall ? 2 * SUBMITTED_BYTES_MAX : SUBMITTED_BYTES_MAX;
    if (this.submittedBytes >= bytesMax)
      throw poolFull(
        `envelopes totalling ${this.submittedBytes} bytes already await a response at this member: retry later`,
      );
    const [, party, client] = this.member.load.job.flow;
    const share = isSmall ? this.smallBytes : this.largeBytes;
    const free = party === '' ? undefined : share.take({ party, client }, bytes.length);
    this.submittedBytes += bytes.length;
    try {
      return await this.takeEnvelope(bytes, wait, certificate, decoded);
    } finally {
      this.submittedBytes -= bytes.length;
      free?.();
    }
  }

  private async takeEnvelope(
    bytes: Uint8Array,
    wait: boolean,
    certificate: boolean,
    decoded: DecodedEnvelope | undefined,
  ): Promise<AnswerOf<'submit_envelope'>> {
    const requests = decoded?.envelope.requests ?? requestsIn(this.member, bytes);
    if (requests.some(mayChangeTable)) await this.checks.admitRequests(requests);
    const { submission, firstId, lastId } = await submitted(
      this.member,
      { requests, cost: envelopeCost(requests) },
      () => this.member.gateway.submit(bytes, decoded?.envelope),
    );
    if (submission.executed === undefined) decoded?.onAdmitted();
    const executed = wait
      ? await this.member.proposals.executionOf(submission, this.waitsUntil(submission))
      : submission.executed;
    const answer = this.submitAnswer(firstId, lastId, submission.envelope.summary.count, executed);
    return certificate && executed !== undefined
      ? { ...answer, byzantine_detected: this.member.swarm().byzantine, ...envelopeCertificate(executed, this.member) }
      : answer;
  }

  /** Returns the status of a proposal. */
  async consensus(id: string): Promise<AnswerOf<'get_proposal'>> {
    const found = await this.member.lookup.find(id);
    if (found === undefined) throw unknownProposal(id, this.member.decisions);
    if (found.status === 'pruned') throw prunedProposal(id, found.sequence);
    const unapproved = found.status === 'decided' ? this.unanimity.outcomeOf(found) : undefined;
    return unapproved ?? consensusAnswer(found, this.context());
  }

  /** Explains why a proposal is not decided. */
  async why(id: string): Promise<AnswerOf<'explain_proposal'>> {
    const found = await this.member.lookup.find(id);
    if (found === undefined) throw unknownProposal(id, this.member.decisions);
    if (found.status === 'pruned') throw prunedProposal(id, found.sequence);
    return whyAnswer(found, this.member);
  }

  /** Returns the latest decisions in a scope, newest first, and statistics over all decisions. */
  async history({ limit, cursor, scope, oldest }: InputOf<'get_history'>): Promise<AnswerOf<'get_history'>> {
    const { decisions } = this.member;
    const sums = historySums(decisions.statistics);
    const from = cursor === undefined ? undefined : parseCursor(cursor);
    if (from !== undefined) await checkCursor(this.member, from.sequence);
    const bounds = {
      ...{ requestsMax: limit, valueBytesMax: HISTORY_VALUE_BYTES_MAX, blocksMax: HISTORY_BLOCKS_MAX },
      without: LEFT_OUT[scope],
    };
    const source = oldest === undefined ? decisions : withoutGaps(decisions, oldest);
    const page = await this.member.load.fromDisk(() => readHistory(source, from, bounds));
    const { byzantine } = this.member.swarm();
    return {
      ...sums,
      recent_decisions: page.decisions.map((settled) => historyEntry(settled, byzantine)),
      next_cursor: page.next === undefined ? null : cursorText(page.next),
    };
  }

  private progressFields() {
    const { committee, proposals, expectedMs } = this.member;
    const { view, leader } = this.member.state();
    return {
      current_view: view,
      leader_node: committee.member(leader)?.nodeId ?? '',
      estimated_time_ms: Math.max(1, Math.round(proposals.estimatedMs ?? expectedMs)),
      quorum_required: committee.quorumWeight,
    };
  }

  private async outcomeOf(
    id: string,
    executed: ExecutedEnvelope | undefined,
    requestIndex: number,
  ): Promise<AnswerOf<'get_proposal'>> {
    const settled = executed === undefined ? undefined : settledRequest(executed, requestIndex, proposalId);
    return settled === undefined ? this.consensus(id) : consensusAnswer(settled, this.context());
  }

  private waitsUntil({ envelope }: Submission): number {
    const latest = envelope.summary.latestDeadline;
    const { member } = this;
    return member.monotonicMs() + Math.min(latest - member.now() + WAIT_SLACK_MS, SUBMIT_WAIT_MAX_MS);
  }

  private submitAnswer(
    firstId: string,
    lastId: string,
    requests: number,
    executed: ExecutedEnvelope | undefined,
  ): AnswerOf<'submit_envelope'> {
    const answer = { first_proposal_id: firstId, last_proposal_id: lastId, requests, ...this.progressFields() };
    if (executed === undefined) return { ...answer, status: 'active' };
    const outcomes = countOutcomes(executed.outcomes);
    const statuses = new Set(OUTCOME_NAMES.flatMap((name, code) => (outcomes[name] > 0 ? statusOf(code) : [])));
    const [status] = statuses.size === 1 ? statuses : ['partial' as const];
    const { certificate, sequence } = executed.block;
    return {
      ...answer,
      status: status ?? 'partial',
      sequence,
      view: certificate.view,
      duration_ms: executed.durationMs ?? null,
      outcomes,
    };
  }

  private context(): AnswerContext {
    const { epochs, swarmId } = this.member;
    return { epochs, swarmId, byzantine: this.member.swarm().byzantine };
  }
}
