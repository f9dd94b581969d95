// The verifiers that the client has both in Node.js and in browsers.
export { portablePrimitives, type PortablePrimitives } from '@concordat/crypto/portable';
export { epochTableFromJson, genesisFromJson, type EpochTable, type Genesis } from '@concordat/protocol';
export { fetchEpochChain, verifyEpochChain, type AcrossEpochs, type EpochChainVerdict } from './epochs/epoch-chain';
export { type EpochPin } from './epochs/epoch-pin';
export { parseExactly } from './json/exact-json';
export { verifyKeyProof, type KeyProof, type KnownSwarm, type ProvenKey } from './state/key-proof';
export {
  verifyGrant,
  verifyReceipt,
  type IntendedAction,
  type ProvenTicket,
  type TicketReceipt,
} from './tickets/ticket-receipt';
export { type DecisionRefusal } from './verdict';
export { verifyBallot, verifyBallotText, type BallotProof } from './ballots/verify-ballot';
export {
  verifyDecision,
  verifyDecisionText,
  type DecisionProof,
  type DecisionVerdict,
} from './decisions/verify-decision';
export {
  verifyCheckpointProof,
  verifyCompactDecision,
  verifySwarmKey,
  verifySwarmSignedText,
  type CompactProof,
  type StableProof,
  type SwarmKeyProof,
} from './decisions/verify-compact';
