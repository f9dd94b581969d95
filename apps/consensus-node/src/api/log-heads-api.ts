import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { encodeGrowth, growthIn } from '@concordat/audit-log';
import {
  batchCertificate,
  type OperatorEnvelope,
  OperatorEnvelopes,
  UNWATCHED_OPERATIONS,
} from '@concordat/client/internal';
import type { BatchCertificate } from '@concordat/client/verify';
import { nativeHash, verifierPrimitives } from '@concordat/crypto';
import type { WitnessedHead } from '@concordat/modules';
import { type Batch, type Sequence } from '@concordat/protocol';
import { invalidFields, LongWork } from '@concordat/service';
import { type LogPort, type OrderingPort } from '../member/member-port';
import { ordered } from './proposed';

/**
 * The maximum number of stored bytes that are read for one response. The limit is low because hashing the decisions
 * blocks the event loop, which delays this member's votes.
 */
const READ_BYTES_MAX = 256 * 1024;
/** The size limit of the response, which must stay below the broker's message limit of 1 MiB. */
const ANSWER_BYTES_MAX = 512 * 1024;
/**
 * The size limit of the operators' envelopes of one batch, which must fit into a response with its certificate. It
 * holds a batch of the default size that is full of deployments, in base64url.
 */
const ENVELOPES_BYTES_MAX = 704 * 1024;

/** State requests are canonical JSON, so an operation has only one spelling. */
const OPERATION_MARKERS = UNWATCHED_OPERATIONS.map((op) => Buffer.from(`${op}"`));
const hasOperationMarker = ({ buffer, byteOffset, length }: Uint8Array): boolean =>
  OPERATION_MARKERS.some((marker) => Buffer.from(buffer, byteOffset, length).includes(marker));

type SequencedEnvelope = OperatorEnvelope & { readonly sequence: number };

const headRefused = (reason: string): ApiError => new ApiError(409, 'HEAD_REFUSED', reason);

/** The member operations that support audit logs (Spec §12.6). All methods throw ApiErrors for invalid requests. */
export class LogHeadsApi {
  /** Limits reads of decisions to a quarter of the member's time, because any caller may request them. */
  private readonly reading = new LongWork(3);

  /**
   * The audit logs for which a log head is currently being ordered. A log is added only after its head is validated, so
   * the set has at most one entry per appointed memory logger.
   */
  private readonly underWay = new Set<string>();

  constructor(private readonly member: OrderingPort & LogPort) {}

  /** Returns the latest log head (size and Merkle root) that the members have ordered for each audit log. */
  list(): AnswerOf<'list_log_heads'> {
    const { nodeId } = this.member;
    return { node_id: nodeId, executed: this.member.state().executed, log_heads: this.member.logHeads().all };
  }

  /**
   * Submits the head (size and Merkle root) of an audit log for ordering, and responds once this member has executed
   * the request.
   */
  async witness(json: unknown): Promise<WitnessedHead> {
    const growth = growthIn(json);
    if (typeof growth === 'string') throw invalidFields([{ field: 'body', message: growth }]);
    const { log, size } = growth.head.value;
    if (this.underWay.has(log))
      throw headRefused('the members are still witnessing another head of this log: retry later');
    const value = encodeGrowth(growth);
    this.refuse(value);
    this.underWay.add(log);
    const { proposalId, outcome } = await ordered(this.member, 'log_head', value).finally(() => {
      this.underWay.delete(log);
    });
    const head = this.member.logHeads().all.find((known) => known.log === log);
    if (outcome === 'decided' && head !== undefined && head.size >= size) return head;
    if (outcome === 'invalid') this.refuse(value);
    const message = `the log head was submitted as ${proposalId} and is ${outcome ?? 'not decided yet'}`;
    throw new ApiError(503, 'NOT_EXECUTED', message, { proposal_id: proposalId });
  }

  /**
   * Returns the certificates of whole batches, for callers that verify the order of the log but do not need the
   * requests in it.
   */
  decisions(input: InputOf<'list_batch_certificates'>): Promise<AnswerOf<'list_batch_certificates'>> {
    return this.reading.run(() => this.read(input));
  }

  private async read({
    from,
    limit,
  }: InputOf<'list_batch_certificates'>): Promise<AnswerOf<'list_batch_certificates'>> {
    const { nodeId, epochs } = this.member;
    const { executed, oldest } = this.member.state();
    const decisions: BatchCertificate[] = [];
    const envelopes: SequencedEnvelope[] = [];
    let bytes = 0;
    const records = await this.member.decisions.read(from, Math.min(executed, from + limit - 1), READ_BYTES_MAX);
    for (const { certificate, batch } of records) {
      const decision = batchCertificate(nativeHash, epochs.at(certificate.sequence), certificate, batch);
      const ofOperators = batch === undefined ? [] : this.operatorEnvelopes(certificate.sequence, batch);
      bytes += JSON.stringify([decision, ofOperators]).length;
      if (decisions.length > 0 && bytes > ANSWER_BYTES_MAX) break;
      decisions.push(decision);
      envelopes.push(...ofOperators);
    }
    return {
      node_id: nodeId,
      executed,
      oldest,
      decisions,
      ...(envelopes.length > 0 && { operator_envelopes: envelopes }),
    };
  }

  private operatorEnvelopes(sequence: Sequence, batch: Batch): SequencedEnvelope[] {
    if (!batch.envelopes.some(({ bytes }) => hasOperationMarker(bytes))) return [];
    const { swarmId, epochs } = this.member;
    const committee = epochs.at(sequence);
    const { hash, verifySignature: verify } = verifierPrimitives(committee.table.signatureScheme);
    let bytes = 0;
    return new OperatorEnvelopes({ hash, verify, swarmId, committee })
      .find(batch, hasOperationMarker)
      .map((envelope) => ({ sequence, ...envelope }))
      .filter((envelope) => (bytes += JSON.stringify(envelope).length) <= ENVELOPES_BYTES_MAX);
  }

  /** Throws an ApiError if the members would currently reject the log head. */
  private refuse(value: Uint8Array): void {
    const { view, executed } = this.member.state();
    const signer = { kind: 'gateway', nodeId: this.member.nodeId, acceptedView: view } as const;
    const time = this.member.now();
    const refusal = this.member.logHeads().refusalOf({ signer, value, time, sequence: (executed + 1) as Sequence });
    if (refusal !== undefined) throw headRefused(refusal.refused);
  }
}
