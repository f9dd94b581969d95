import { type AnswerOf } from '@concordat/api';
import { buildDecisionCertificate, serializeValue } from '@concordat/client/internal';
import { type EnvelopeProgress } from '@concordat/consensus';
import { nativeHash } from '@concordat/crypto';
import { type Digest, type EngineName, type Epochs, signersOf } from '@concordat/protocol';
import {
  type ActiveRequest,
  explainClockError,
  type ExecutedEnvelope,
  type Found,
  proposerOf,
  type PrunedRequest,
  type SettledRequest,
  statusOf,
} from '@concordat/gateway';

/** The member state that is needed to build a response. */
export interface AnswerContext {
  readonly epochs: Epochs;
  readonly swarmId: Digest;
  readonly byzantine: readonly string[];
}

function decidedAnswer(
  settled: SettledRequest,
  { epochs, swarmId, byzantine }: AnswerContext,
): AnswerOf<'get_proposal'> {
  const { proposalId, request, block, durationMs, envelopeIndex, requestIndex } = settled;
  const { batch, certificate } = block;
  if (batch === undefined) throw new RangeError(`decision ${block.sequence} has no batch`);
  return {
    proposal_id: proposalId,
    status: 'decided',
    ...serializeValue('decided_value', request.value),
    duration_ms: durationMs ?? null,
    view: certificate.view,
    votes_received: signersOf(certificate.signatures).length,
    byzantine_detected: byzantine,
    certificate: buildDecisionCertificate({
      hash: nativeHash,
      committee: epochs.at(certificate.sequence),
      swarmId,
      certificate,
      batch,
      envelopeIndex,
      requestIndex,
    }),
  };
}

/**
 * Returns one certificate that covers all decided requests of an envelope. The certificate omits the envelope itself,
 * because the client that sent the envelope already has it. Returns an empty object if no request was decided.
 */
export function envelopeCertificate(
  { block: { batch, certificate }, envelopeIndex, outcomes }: ExecutedEnvelope,
  { epochs, swarmId }: Omit<AnswerContext, 'byzantine'>,
): Pick<AnswerOf<'submit_envelope'>, 'certificate' | 'certified'> {
  const certified = [...outcomes.keys()].filter((index) => statusOf(outcomes[index]) === 'decided');
  if (batch === undefined || certified.length === 0) return {};
  const committee = epochs.at(certificate.sequence);
  const parts = { hash: nativeHash, committee, swarmId, certificate, batch, envelopeIndex, requestIndex: 0 };
  const { envelope: _envelope, proposal_id: _id, request_index: _index, ...shared } = buildDecisionCertificate(parts);
  return { certificate: shared, certified };
}

/**
 * The phases through which a HotStuff block passes before it is decided. A block moves to the next phase each time a
 * quorum certifies one more block of its chain (Spec §4).
 */
const LINEAR_PHASES = ['prepare', 'pre-commit', 'commit'] as const;

/**
 * Returns, for each phase, the number of votes that this member knows about. With HotStuff, votes go only to the next
 * leader, so this member cannot count the votes of the current phase. It reports `voters` instead: the members whose
 * votes completed the previous phase.
 */
function votesByPhase({ phase, votes, voters }: EnvelopeProgress, engine: EngineName): Record<string, number> {
  if (engine === 'pbft') return { 'pre-prepare': votes.prePrepare, prepare: votes.prepare, commit: votes.commit };
  const at = phase === 'decided' ? LINEAR_PHASES.length : LINEAR_PHASES.findIndex((each) => each === phase);
  const counted = LINEAR_PHASES.map((each, index) => [each, index < at || each === 'prepare' ? voters.length : 0]);
  return Object.fromEntries(counted) as Record<string, number>;
}

function activeAnswer({ proposalId, progress, proposer }: ActiveRequest, engine: EngineName): AnswerOf<'get_proposal'> {
  return {
    proposal_id: proposalId,
    status: 'active',
    current_phase: progress.phase,
    votes_by_phase: votesByPhase(progress, engine),
    view: progress.view,
    proposer,
  };
}

/** Builds the response of `get_proposal`: the status of a proposal. */
export function consensusAnswer(
  found: Exclude<Found, PrunedRequest>,
  context: AnswerContext,
): AnswerOf<'get_proposal'> {
  if (found.status === 'active') return activeAnswer(found, context.epochs.newest.table.engine);
  const { status, proposalId, envelope, request, block } = found;
  if (status === 'decided') return decidedAnswer({ ...found, status }, context);
  // The request was ordered, but it expired or was rejected during execution.
  const reason = explainClockError(found, context.epochs.at(block.certificate.sequence));
  const lastPhase = block.certificate.unanimous === true ? 'prepare' : 'commit';
  return {
    proposal_id: proposalId,
    status,
    current_phase: 'decided',
    votes_by_phase: { [lastPhase]: signersOf(block.certificate.signatures).length },
    view: block.certificate.view,
    proposer: proposerOf(envelope.signerKey, request.proposer),
    ...(reason === undefined ? {} : { reason }),
  };
}

/** Formats one decision as an entry of the history. */
export function historyEntry(
  settled: SettledRequest,
  byzantine: readonly string[],
): AnswerOf<'get_history'>['recent_decisions'][number] {
  const { proposalId, request, block, durationMs } = settled;
  return {
    proposal_id: proposalId,
    category: request.category,
    ...serializeValue('decided_value', request.value),
    view: block.certificate.view,
    duration_ms: durationMs ?? null,
    vote_count: signersOf(block.certificate.signatures).length,
    byzantine_detected: byzantine,
    timestamp: new Date(block.logTime).toISOString(),
  };
}
