export {
  ACCESS_PROOF_MS,
  accessBytes,
  type AccessProof,
  decodeAccessProof,
  encodeAccessProof,
  isAccessProof,
} from './transport/access-proof';
export { bareToken, bearerProtocol, tokenOfProtocol } from './transport/bearer-protocol';
export { asciiBytes, asciiText, concatBytes, equalBytes, fromBase64Url, fromHex, toBase64Url } from './bytes';
export { pooledBytes } from './pooled-bytes';
export { utf8Bytes, utf8Length, utf8Text } from './utf8';
export {
  blockDigest,
  blockOf,
  ROOT_VIEW,
  rootDigest,
  type Block,
  type BlockHeader,
  type BlockReference,
} from './log/block';
export { canonicalJson } from './json/canonical-json';
export { cursorText, type HistoryCursor, parseCursor } from './log/history-cursor';
export {
  isShallowJson,
  JSON_DEPTH_MAX,
  eachItem,
  eachMember,
  endOfValue,
  memberTexts,
  skipSpace,
} from './json/json-scan';
export { compactJson, findRoundedNumber, isExactJson, isExactNumber, jsonMeaning } from './json/json-meaning';
export { findJsonSyntaxError, notJsonMessage } from './json/json-syntax';
export { JsonText, writeJson } from './json/json-text';
export {
  digest,
  epoch,
  isId,
  memberIndex,
  millis,
  nodeId,
  OBSERVER,
  sequence,
  view,
  type Digest,
  type Epoch,
  type MemberIndex,
  type Millis,
  type NodeId,
  type Sequence,
  type View,
} from './ids';
export { digestBytes, digestOfBytes, NULL_DIGEST, purposeDigest, purposeHash, ZERO_DIGEST, type Hash } from './hash';
export { portableHash } from './portable-hash';
export { memberBits, membersOfBits } from './epochs/member-set';
export { LayoutError, Reader, Writer } from './wire';
export {
  InvariantError,
  invariant,
  isRejection,
  reject,
  REJECTION_CODES,
  type Rejection,
  type RejectionCode,
} from './messages/rejection';
export { leafHash, merklePath, merkleRoot, MerkleTree, nodeHash, splitOf, verifyMerklePath } from './log/merkle';
export { merkleConsistency, verifyMerkleConsistency } from './log/merkle-consistency';
export {
  STATE_CHUNK_BYTES,
  stateChunkCount,
  stateDigest,
  StateTree,
  verifyStateChunk,
  PAGES_CHUNK,
  PAGES_CHUNK_BYTES,
  type SharedRoot,
  type StateShape,
} from './messages/state-chunks';
export { faultsTolerated, faultyWeightMax, quorumByCount, quorumByWeight } from './epochs/quorum';
export {
  BLS_PUBLIC_KEY_BYTES,
  BLS_SIGNATURE_BYTES,
  CAPABILITIES_MAX,
  REASON_LENGTH_MAX,
  CERTIFICATE_FORMS,
  checkEpochTable,
  ENGINES,
  EpochTableError,
  LEADER_ELECTIONS,
  MEMBERS_MAX,
  needsBlsKeys,
  OPERATORS_MAX,
  PROTOCOL_MAX,
  REPUTATION_ONE,
  SIGNATURE_SCHEMES,
  type BlsKey,
  type CertificateForm,
  type EngineName,
  type EpochTable,
  type LeaderElection,
  type Member,
  type SignatureScheme,
  type TableGuard,
} from './epochs/epoch-table';
export {
  namedOperators,
  operatorFieldsOf,
  operatorThresholdOf,
  reservedClientKeys,
  type NamedKey,
  type OperatorFields,
} from './epochs/operators';
export {
  FIRST_PROTOCOL,
  hadFeature,
  isServed,
  OLDEST_SERVED_PROTOCOL,
  PROTOCOL_VERSION,
  protocolOf,
  supports,
  unknownRules,
  type ProtocolFeature,
} from './protocol-version';
export { decodeEpochTable, encodeEpochTable, epochTableHash } from './epochs/epoch-table-codec';
export { epochTableFromJson, epochTableToJson } from './epochs/epoch-table-json';
export { Committee, memberIndexIn } from './epochs/committee';
export {
  cheapestCertificateForm,
  createEpochTable,
  genesisFromJson,
  genesisToJson,
  originId,
  swarmId,
  type Genesis,
  type MemberOptions,
  type TableOptions,
} from './epochs/genesis';
export { PREDECESSOR_SNAPSHOT, type Predecessor } from './epochs/predecessor';
export { Epochs } from './epochs/epochs';
export { checkEpochChange, type EpochChange } from './epochs/epoch-change';
export { SIGNATURE_BOUNDS, SignatureMeter } from './log/signature-meter';
export { countOutcomes, noOutcomes, OUTCOME_NAMES, OUTCOMES, type Outcome, type OutcomeName } from './log/outcomes';
export { BROKER_PAYLOAD_BYTES } from './transport/broker';
export { stateBytesMaxOf, wireLimits } from './limits';
export {
  clientId,
  decodeEnvelope,
  decodeEnvelopeRequests,
  encodeEnvelopeBody,
  envelopeBodyHash,
  parseProposalId,
  proposalId,
  assembleEnvelope,
  signerKey,
  isAboutState,
  type Envelope,
  type EnvelopeBody,
  type EnvelopeLimits,
  type KnownEnvelopes,
  type ProposalKey,
  type Signer,
} from './log/envelope';
export {
  canCarryDelegation,
  type Delegation,
  delegationBytes,
  delegationFieldBytes,
  type DelegationVerifier,
  delegatorOf,
  proposalDelegationOf,
  signDelegation,
  withDelegation,
} from './log/delegation';
export {
  CATEGORIES,
  CLIENT_CATEGORIES,
  MEMBER_CATEGORIES,
  ORDINARY_CATEGORIES,
  METADATA_BYTES_MAX,
  PRIORITIES,
  DEPLOY_REQUEST_BYTES_MAX,
  STATE_REQUEST_BYTES_MAX,
  VALUE_BYTES_MAX,
  type Category,
  type Priority,
  type Request,
} from './log/request';
export {
  BATCH_OVERHEAD_BYTES,
  createBatch,
  decodeBatch,
  encodeBatch,
  sharedBatchBytes,
  writeBatch,
  proveEnvelope,
  requestCount,
  verifyEnvelopeInBatch,
  type Batch,
} from './log/batch';
export {
  CERTIFIED_KINDS,
  contradict,
  EVIDENCE_KINDS,
  FETCH_CHUNKS_MAX,
  FETCH_PAGES_MAX,
  FETCH_ITEMS_MAX,
  MESSAGE_KINDS,
  SLOT_FLAGS,
  QUIET_INTERVAL_MS,
  SLOTS_IN_STATUS_MAX,
  WAITING_IN_STATUS_MAX,
  type Authentic,
  type Checkpoint,
  type Commit,
  type Content,
  type ContentOf,
  type DecidedSupply,
  type EpochProof,
  type Fetch,
  type MessageKind,
  type NewView,
  type NewViewEntry,
  type PrePrepare,
  type Prepare,
  type BlockProposal,
  type RequestRelay,
  type Signed,
  type SlotStatus,
  type SnapshotChunk,
  type SnapshotOffer,
  type SnapshotRequest,
  type Statement,
  type Status,
  type SyncInfo,
  type Timeout,
  type Verified,
  type ViewChange,
  type ViewChangeHeld,
  type ViewChangeReference,
  type LastVote,
  type Vote,
} from './messages/messages';
export {
  BALLOT_POINT_BYTES,
  BALLOT_STAGES,
  ballotCastBytes,
  ballotDigest,
  ballotRecordBytes,
  ballotRecordDigest,
  openBallotDigest,
  joinBallotKey,
  splitBallotKey,
  type BallotCast,
  type BallotStage,
} from './log/ballot';
export { envelopeSigningBytes, sharedStatementBytes, statementBytes, type SigningDomain } from './messages/statement';
export {
  checkSwarmKey,
  SWARM_KEY_PURPOSE,
  swarmCheckpointBytes,
  swarmDecisionBytes,
  swarmKeyClaimBytes,
  TRANSCRIPT_BYTES,
  type SwarmKey,
  type SwarmKeyCertificate,
  type SwarmKeyClaim,
} from './epochs/swarm-key';
export {
  chainHeaders,
  checkCheckpointCertificate,
  checkCommitCertificate,
  checkpointDigest,
  UNDECIDED_MAX,
  type CheckpointCertificate,
  type CheckpointContent,
  type CommitCertificate,
  type CommitChain,
  firstVoteOf,
  type PreparedCertificate,
} from './certificates/certificates';
export {
  isAggregate,
  listedSignatures,
  signersOf,
  type AggregateSignature,
  type AggregateVerifier,
  type CertificateVerifier,
  type QuorumSignatures,
  type ShareAdder,
  type SharedStatement,
  type StatementVerifier,
  type VoteSignature,
} from './certificates/quorum-signatures';
export { justifiedBy, rootOf, timeoutDigest } from './certificates/quorum-certificates';
export type {
  QuorumCertificate,
  TimeoutCertificate,
  TimeoutSignature,
  ViewProof,
} from './certificates/linear-certificates';
export {
  decodeFrame,
  decodePayload,
  encodeMessage,
  encodePayload,
  epochOfMessage,
  payloadDigest,
  WIRE_VERSION,
  type Frame,
} from './messages/codec';
export { HEADER_BYTES } from './messages/wire-limits';
export type { WireLimits } from './messages/wire-limits';
export {
  decodeTransportFrame,
  PACKED_VERSION,
  packMessage,
  unpackFrame,
  type Deflate,
  type Inflate,
} from './messages/packing';
export {
  checkContent,
  checkMembership,
  committeeOf,
  envelopesIn,
  provesItself,
  type EnvelopeVerifier,
  type ValidityContext,
} from './messages/validity';
export {
  RELAYED,
  SUBJECT_KINDS,
  subjectsOf,
  VALIDATION_KINDS,
  type EventKind,
  type ValidationKind,
} from './transport/subjects';
export { signMessage, type Draft, type DraftOf, type MessageSigner } from './messages/sign-message';
export {
  readCheckpointCertificate,
  readCommitCertificate,
  readPreparedCertificate,
  writeCheckpointCertificate,
  writeCommitCertificate,
  writePreparedCertificate,
  type CertificateLimits,
} from './certificates/certificate-codec';
export type { ExecutionVerifier } from './execution-verifier';
export { approvalsText, parseApprovalsText } from './system/approvals-text';
export {
  blsKeyOf,
  fieldsOf,
  isBase64Url,
  OPERATION_KINDS,
  parseOperation,
  type Operation,
  type OperationKind,
} from './system/operation';
export { isRefusal, refuse, type Refusal } from './system/refusal';
export { FIELD_MESSAGES, TABLE_MESSAGES, violation, type Violation } from './system/violation';
export { fillTemplate, type Params, type ParamsArgument, type Placeholders } from './message-template';
export {
  approve,
  encodeSystemRequest,
  joinProofBytes,
  operationBytes,
  parseSystemRequest,
  type SystemRequest,
  provenKey,
  type Approval,
} from './system/system-request';
export {
  isMemberChange,
  tableChangeRefusal,
  type AppointChange,
  type DismissChange,
  type MemberChange,
  type OperatorsChange,
  type TableAccess,
  type TableChange,
  type TableStep,
} from './system/table-change';
export { dropOldest } from './bounded';
export { DAY_MS } from './durations';
export { errorMessage } from './error-message';
export { isRecord } from './is-record';
export { tryParseJson, unlessError, unlessThrown } from './unless-thrown';
export { sumOf } from './sum';
export { normalizeText, shellWord } from './shell-text';
