// `@concordat/client/verify`: the offline verifiers, and the functions that read their input.
export * from './portable-verifiers';
export { verifyBallotPaper, type OpenedPaper, type VoteDraft } from './ballots/verify-ballot-paper';
export { readLogText, type LogFile } from './protection/log-text';
export type { LogProof } from './protection/log-verifier';
export { verifyEntry, verifyLogFile, type EntryProof } from './protection/verify-log';
export { verifyBatch, type BatchCertificate, type DecidedBatch } from './decisions/batch-certificate';
export {
  verifyEvidence,
  verifyEvidenceBytes,
  verifyEvidenceText,
  type EvidenceProof,
  type EvidenceVerdict,
} from './protection/verify-evidence';
export { CertificateError, type MissingPart } from './json/json-fields';
export type { AskForChanges } from './epochs/epoch-chain';
export type { VerifierPrimitives } from './verifier';
export {
  verifySwarmPart,
  verifySwarmShares,
  type PartProof,
  type SharesProof,
  type SwarmPart,
} from './epochs/swarm-shares';
export type { SwarmPrimitives } from './decisions/verify-compact';
export { verifySuccession, verifySuccessionText } from './epochs/verify-succession';
export { verifierPrimitives } from '@concordat/crypto';
