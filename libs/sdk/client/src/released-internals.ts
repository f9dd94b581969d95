// Internal helpers that earlier releases exported. The package must keep them, and marks them as deprecated.
export { SIGNATURE_HEADER } from '@concordat/api/routes';
export { CHANGE_CALLS } from './epochs/change-request';
export { BALLOT_FORMAT, ballotRecord, type BallotRecord, type BallotRecordParts } from './ballots/ballot-format';
export { BALLOT_PAPER_FORMAT, ballotPaper, type BallotPaper, type BallotPaperParts } from './ballots/ballot-paper';
export { openSums, secretSums, type BallotSums, type ChoiceResult } from './ballots/ballot-result';
export {
  openBallotPaper,
  openBallotRecord,
  openVotes,
  serializeVotes,
  type OpenBallotPaper,
  type OpenBallotParts,
  type OpenBallotRecord,
  type OpenRecordParts,
  type SerializedVote,
  type AttributedVote,
} from './ballots/open-ballot';
export { voteFor } from './ballots/verify-ballot-paper';
export { LOG_FORMAT, logText } from './protection/log-text';
export { ENTRY_PROOF_FORMAT } from './protection/verify-log';
export { batchCertificate } from './decisions/batch-certificate';
export { buildDecisionCertificate, type DecisionParts } from './decisions/decision-certificate';
export {
  DECISION_FORMAT,
  type ChainedDecision,
  type CommittedDecision,
  type UnanimousDecision,
  type DecisionBatch,
  type DecisionChain,
} from './decisions/decision-format';
export {
  EPOCH_CHAIN_FORMAT,
  epochChainToJson,
  epochChangeFromJson,
  epochChangeToJson,
  type EpochChainJson,
  type EpochChangeJson,
} from './epochs/epoch-chain-format';
export { EVIDENCE_FORMAT, evidenceText, evidenceToJson, type EvidenceJson } from './protection/evidence-format';
export { evidenceAsBytes, evidenceAsJson } from './protection/verify-evidence';
export {
  presentJson,
  readJson,
  sameJson,
  serializeValue,
  type JsonReading,
  type SerializedValue,
} from './json/json-value';
export type { NamedAggregate, NamedSignature, NamedSignatures } from './decisions/named-signatures';
export type { PlacedRequest } from './decisions/placed-request';
export { EPOCH_AGE_MAX } from './epochs/epoch-chain';
export { EpochFollower, type EpochFollowerOptions } from './epochs/epoch-follower';
export {
  CHECKPOINT_FORMAT,
  checkpointProof,
  COMPACT_DECISION_FORMAT,
  compactDecision,
  SWARM_KEY_FORMAT,
  swarmKeyToJson,
  type CheckpointProof,
  type CompactDecision,
  type SwarmKeyJson,
} from './epochs/swarm-key-format';
export { SWARM_SHARES_FORMAT, swarmSharesToJson, type SwarmSharesJson } from './epochs/swarm-shares';
export { certifiedState, SUCCESSION_FORMAT } from './epochs/succession';
export { parseResponse } from './json/value-texts';
export { isShallowJson, JSON_DEPTH_MAX } from '@concordat/protocol';
export { type FetchAnswer, localFetch } from './swarm/links/local-fetch';
export { memberAddress } from './swarm/links/member-address';
export { KEY_PROOF_FORMAT, keyProof } from './state/key-proof';
export { TICKET_RECEIPT_FORMAT, ticketReceipt } from './tickets/ticket-receipt';
