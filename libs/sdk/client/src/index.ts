export * from './client-exports';
export type { AnswerOf, CallName, ErrorCode, RequestOf } from '@concordat/api';
export { SIGNATURE_HEADER } from '@concordat/api/routes';
export { CHANGE_CALLS, changeRequest, type ChangeRequest } from './epochs/change-request';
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
export { verifyBallot, verifyBallotText, type BallotProof } from './ballots/verify-ballot';
export { verifyBallotPaper, voteFor, type OpenedPaper, type VoteDraft } from './ballots/verify-ballot-paper';
export { LOG_FORMAT, logText, readLogText, type LogFile } from './protection/log-text';
export { type LogProof } from './protection/log-verifier';
export { ENTRY_PROOF_FORMAT, verifyEntry, verifyLogFile, type EntryProof } from './protection/verify-log';
export { batchCertificate, verifyBatch, type BatchCertificate, type DecidedBatch } from './decisions/batch-certificate';
export { buildDecisionCertificate, decisionText, type DecisionParts } from './decisions/decision-certificate';
export {
  DECISION_FORMAT,
  type ChainedDecision,
  type CommittedDecision,
  type UnanimousDecision,
  type DecisionBatch,
  type DecisionCertificate,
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
export {
  evidenceAsBytes,
  evidenceAsJson,
  verifyEvidence,
  verifyEvidenceBytes,
  verifyEvidenceText,
  type EvidenceProof,
  type EvidenceVerdict,
} from './protection/verify-evidence';
export { type EpochPin } from './epochs/epoch-pin';
export { parseExactly } from './json/exact-json';
export { CertificateError, type MissingPart } from './json/json-fields';
export {
  presentJson,
  readJson,
  sameJson,
  serializeValue,
  type JsonReading,
  type SerializedValue,
} from './json/json-value';
export { type NamedAggregate, type NamedSignature, type NamedSignatures } from './decisions/named-signatures';
export {
  verifyDecision,
  verifyDecisionText,
  type DecisionProof,
  type DecisionVerdict,
} from './decisions/verify-decision';
export { type DecisionRefusal } from './verdict';
export { type PlacedRequest } from './decisions/placed-request';
export {
  EPOCH_AGE_MAX,
  fetchEpochChain,
  verifyEpochChain,
  type AcrossEpochs,
  type AskForChanges,
  type EpochChainVerdict,
} from './epochs/epoch-chain';
export { type VerifierPrimitives } from './verifier';
export { EpochFollower, type EpochFollowerOptions } from './epochs/epoch-follower';
export {
  getSwarmSecurityStatus,
  type SecurityEvent,
  type SwarmSecurityStatus,
  type SwarmThreatLevel,
} from './protection/security-status';
export { askMembers, type Ask, type AskOptions } from './ask-members';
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
export {
  SWARM_SHARES_FORMAT,
  swarmSharesToJson,
  verifySwarmPart,
  verifySwarmShares,
  type PartProof,
  type SharesProof,
  type SwarmPart,
  type SwarmSharesJson,
} from './epochs/swarm-shares';
export {
  verifyCheckpointProof,
  verifyCompactDecision,
  verifySwarmSignedText,
  verifySwarmKey,
  type CompactProof,
  type StableProof,
  type SwarmKeyProof,
  type SwarmPrimitives,
} from './decisions/verify-compact';
export {
  certifiedState,
  signSuccession,
  SUCCESSION_FORMAT,
  type CertifiedState,
  type Succession,
  type SuccessionProof,
} from './epochs/succession';
export { verifySuccession, verifySuccessionText } from './epochs/verify-succession';
export { parseResponse } from './json/value-texts';
export { verifierPrimitives } from '@concordat/crypto';
export { portablePrimitives, type PortablePrimitives } from '@concordat/crypto/portable';
export {
  epochTableFromJson,
  genesisFromJson,
  isShallowJson,
  JSON_DEPTH_MAX,
  type EpochTable,
  type Genesis,
} from '@concordat/protocol';
export type { MemberEndpoint } from './swarm/links/create-http-link';
export { connect, type ConnectOptions } from './swarm/connect';
export { type FetchAnswer, localFetch } from './swarm/links/local-fetch';
export { memberAddress } from './swarm/links/member-address';
export {
  KEY_PROOF_FORMAT,
  type KeyProof,
  keyProof,
  type KnownSwarm,
  type ProvenKey,
  verifyKeyProof,
} from './state/key-proof';
export {
  type IntendedAction,
  type ProvenTicket,
  TICKET_RECEIPT_FORMAT,
  type TicketReceipt,
  ticketReceipt,
  verifyGrant,
  verifyReceipt,
} from './tickets/ticket-receipt';
export { fileStore } from './tickets/file-store';
export {
  type EffectContext,
  withTicket,
  type TicketedCall,
  type WithTicketOptions,
  type TicketedResult,
} from './tickets/with-ticket';
export { type PostgresConnection, postgresStore } from './tickets/postgres-store';
export { type SqliteDatabase, sqliteStore } from './tickets/sqlite-store';
export { storedGrant, type StoreWaitOptions } from './tickets/store-access';
export {
  EffectError,
  type StoredOutcome,
  STALE_FENCE,
  type StoredGrant,
  type TicketStore,
} from './tickets/ticket-store';
export { type TicketTable, transactionStore } from './tickets/transaction-store';
export * from './deprecated/node';
export * from './deprecated/verifier';
export { type PerCall, type RequireApprovalOptions } from './approvals/approval-options';
export { type ProtectedFunction, requireApproval } from './approvals/require-approval';
