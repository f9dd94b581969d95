import type { EnvelopeProgress } from '@concordat/consensus';
import {
  parseProposalId,
  proposalId as nameOfProposal,
  type Digest,
  type Envelope,
  type NodeId,
  type ProposalKey,
  type Request,
  type Signer,
  OUTCOMES,
} from '@concordat/protocol';
import { DURATION_UNKNOWN, type DecisionRecord } from '@concordat/records';
import type { ExecutedEnvelope, Proposals, SeenEnvelope } from './proposals';

/** The position of a request in the log. */
export interface RequestPosition {
  readonly sequence: number;
  readonly envelopeIndex: number;
  readonly requestIndex: number;
}

/** Read access to a member's stored decisions. */
export interface DecisionsView {
  /**
   * Returns the log position of the request with this signer and nonce, or undefined if the request was never ordered.
   * If the request was ordered more than once, the position at which it was decided takes precedence.
   */
  find(signerKey: string, nonce: bigint): Promise<RequestPosition | undefined>;
  /** Returns whether a request with this deadline may have been decided and then removed from the index. */
  mayHavePruned?(expiresAt: number): Promise<boolean>;
  get(sequence: number): Promise<DecisionRecord | undefined>;
  /**
   * Returns the latest decisions with a sequence below `before`, newest first. Without `before`, starts at the latest
   * decision.
   */
  recent(limit: number, before?: number): Promise<readonly DecisionRecord[]>;
}

/** The final outcome of a request. */
export type FinalStatus = 'decided' | 'expired' | 'rejected';

/** A request that was ordered and executed. */
export interface SettledRequest {
  readonly status: FinalStatus;
  readonly proposalId: string;
  readonly envelope: Envelope;
  readonly request: Request;
  readonly envelopeIndex: number;
  readonly requestIndex: number;
  /** The block that contains the request. */
  readonly block: Pick<DecisionRecord, 'sequence' | 'logTime' | 'batch' | 'certificate'>;
  /**
   * Milliseconds from when this member first saw the request to the decision. Undefined if the member first saw the
   * request in the decision.
   */
  readonly durationMs: number | undefined;
}

/** A request that waits in this member's pool. */
export interface ActiveRequest {
  readonly status: 'active';
  readonly proposalId: string;
  /** The id of the request's envelope. `requestIndex` is the request's index in that envelope. */
  readonly envelopeId: Digest;
  readonly requestIndex: number;
  readonly progress: EnvelopeProgress;
  readonly proposer: string;
}

/** A request that was ordered, but whose decision this member has pruned. */
export interface PrunedRequest {
  readonly status: 'pruned';
  readonly proposalId: string;
  readonly sequence: number;
}

/** The result of looking up a proposal. */
export type Found = SettledRequest | ActiveRequest | PrunedRequest;

const STATUS_OF_OUTCOME = new Map<number, FinalStatus>([
  [OUTCOMES.decided, 'decided'],
  [OUTCOMES.expired, 'expired'],
  // Report a duplicate as rejected: a different request has used its nonce. If this same request had been decided
  // earlier, the lookup would have returned that earlier position instead.
  [OUTCOMES.duplicate, 'rejected'],
  [OUTCOMES.refused, 'rejected'],
  [OUTCOMES.invalid, 'rejected'],
]);

/** Converts the outcome code of a request to its final status. */
export const statusOf = (outcome: number | undefined): FinalStatus =>
  (outcome === undefined ? undefined : STATUS_OF_OUTCOME.get(outcome)) ?? 'rejected';

/** Returns the outcome codes of one envelope in a block. */
function outcomesOf({ batch, outcomes }: DecisionRecord, envelopeIndex: number): Uint8Array {
  let start = 0;
  for (const { summary } of batch?.envelopes.slice(0, envelopeIndex) ?? []) start += summary.count;
  return outcomes.subarray(start, start + (batch?.envelopes[envelopeIndex]?.summary.count ?? 0));
}

/**
 * Returns an envelope of a stored block in the form that `Proposals` reports. Returns undefined if the block has no
 * envelope at that index.
 */
export function executedIn(record: DecisionRecord, envelopeIndex: number): ExecutedEnvelope | undefined {
  if (record.batch?.envelopes[envelopeIndex] === undefined) return undefined;
  const duration = record.durationsMs[envelopeIndex] ?? DURATION_UNKNOWN;
  return {
    block: record,
    envelopeIndex,
    outcomes: outcomesOf(record, envelopeIndex),
    durationMs: duration === DURATION_UNKNOWN ? undefined : duration,
  };
}

/** Returns one request of an executed envelope, or undefined if the envelope has no request at that index. */
export function settledRequest(
  executed: ExecutedEnvelope,
  requestIndex: number,
  nameOf: (envelope: Envelope, index: number) => string,
): SettledRequest | undefined {
  const { block, envelopeIndex, outcomes, durationMs } = executed;
  const envelope = block.batch?.envelopes[envelopeIndex];
  const request = envelope?.requests[requestIndex];
  if (envelope === undefined || request === undefined) return undefined;
  return {
    status: statusOf(outcomes[requestIndex]),
    proposalId: nameOf(envelope, requestIndex),
    envelope,
    request,
    envelopeIndex,
    requestIndex,
    block,
    durationMs,
  };
}

/** Returns the proposer name that the signer declared or, if it is empty, the id of the signer. */
export const proposerOf = (signerKey: string, proposer: string): string =>
  proposer === '' ? signerKey.slice(2) : proposer;

/**
 * Looks up any proposal id, first in this member's pool and then in the decisions. It also finds proposals that other
 * members accepted.
 */
export class ProposalLookup {
  constructor(
    private readonly proposals: Proposals,
    private readonly decisions: DecisionsView,
    private readonly progressOf: (id: Digest) => EnvelopeProgress | undefined,
  ) {}

  /**
   * Returns the status of a proposal. Returns undefined if this member does not know the id, or if the view in the id
   * differs from the view in the signed envelope. Throws if the store fails.
   */
  async find(proposalId: string): Promise<Found | undefined> {
    const key = parseProposalId(proposalId);
    if (key === undefined) return undefined;
    return this.active(proposalId, key) ?? (await this.settled(proposalId, key));
  }

  /**
   * Returns the log position and the outcomes of an envelope, for a client that submits the envelope again. Returns
   * undefined if this member has not executed the envelope, for example because another envelope used its nonces.
   */
  async executionOf({ id, signerKey, firstNonce }: Envelope): Promise<ExecutedEnvelope | undefined> {
    const position = await this.decisions.find(signerKey, firstNonce);
    if (position === undefined) return undefined;
    const record = await this.decisions.get(position.sequence);
    if (record?.batch?.envelopes[position.envelopeIndex]?.id !== id) return undefined;
    const executed = executedIn(record, position.envelopeIndex);
    return executed === undefined || (await this.mayBeRepeat(executed)) ? undefined : executed;
  }

  /** Returns the id of the proposal that has waited longest at this member, or undefined if none is waiting. */
  oldestWaiting(): string | undefined {
    for (const { id, signerKey, firstNonce, acceptedView } of this.proposals.oldest()) {
      // Skips envelopes that have left the pool without being executed here, as during a state transfer.
      if (this.progressOf(id) === undefined) continue;
      const name = signerKey.slice(2);
      const signer: Signer =
        acceptedView === undefined
          ? { kind: 'client', publicKey: new Uint8Array(0) }
          : { kind: 'gateway', nodeId: name as NodeId, acceptedView };
      return nameOfProposal({ signer, signerKey, firstNonce }, 0);
    }
    return undefined;
  }

  /**
   * A leader can order a decided envelope again, with the outcome `expired` or `duplicate`. If the decision itself may
   * have been pruned, reporting that outcome could make the caller repeat a request that was executed.
   */
  private async mayBeRepeat({ block, envelopeIndex, outcomes }: ExecutedEnvelope): Promise<boolean> {
    if (outcomes.includes(OUTCOMES.decided)) return false;
    const deadlines = block.batch?.envelopes[envelopeIndex]?.requests.map(({ expiresAt }) => expiresAt) ?? [];
    return (await this.decisions.mayHavePruned?.(Math.min(...deadlines))) === true;
  }

  private active(proposalId: string, key: ProposalKey): ActiveRequest | undefined {
    for (const seen of this.proposals.find(key)) {
      const progress = this.progressOf(seen.id);
      if (progress === undefined) continue;
      const proposer = proposerOf(key.signerKey, proposerIn(seen, key.nonce));
      const requestIndex = Number(key.nonce - seen.firstNonce);
      return { status: 'active', proposalId, envelopeId: seen.id, requestIndex, progress, proposer };
    }
    return undefined;
  }

  private async settled(proposalId: string, key: ProposalKey): Promise<SettledRequest | PrunedRequest | undefined> {
    const position = await this.decisions.find(key.signerKey, key.nonce);
    if (position === undefined) return undefined;
    const record = await this.decisions.get(position.sequence);
    if (record === undefined) return { status: 'pruned', proposalId, sequence: position.sequence };
    const executed = executedIn(record, position.envelopeIndex);
    if (executed !== undefined && (await this.mayBeRepeat(executed)))
      return { status: 'pruned', proposalId, sequence: position.sequence };
    const settled =
      executed === undefined ? undefined : settledRequest(executed, position.requestIndex, () => proposalId);
    const signer = settled?.envelope.signer;
    const view = signer?.kind === 'gateway' ? signer.acceptedView : undefined;
    return view === key.acceptedView ? settled : undefined;
  }
}

function proposerIn({ proposers, firstNonce }: SeenEnvelope, nonce: bigint): string {
  return typeof proposers === 'string' ? proposers : (proposers[Number(nonce - firstNonce)] ?? '');
}
