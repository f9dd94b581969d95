// Helpers that the CLI and the guards share with the client. They are not public API.
export { SIGNATURE_HEADER } from '@concordat/api/routes';
export { CHANGE_CALLS } from './epochs/change-request';
export { BALLOT_FORMAT, ballotRecord, type BallotRecord } from './ballots/ballot-format';
export { BALLOT_PAPER_FORMAT, ballotPaper, type BallotPaper } from './ballots/ballot-paper';
export { openSums, secretSums } from './ballots/ballot-result';
export {
  openBallotPaper,
  openBallotRecord,
  openVotes,
  serializeVotes,
  type OpenBallotRecord,
  type SerializedVote,
} from './ballots/open-ballot';
export { voteFor } from './ballots/verify-ballot-paper';
export { LOG_FORMAT, logText } from './protection/log-text';
export { ENTRY_PROOF_FORMAT } from './protection/verify-log';
export { batchCertificate } from './decisions/batch-certificate';
export { buildDecisionCertificate } from './decisions/decision-certificate';
export { DECISION_FORMAT, type CommittedDecision } from './decisions/decision-format';
export { EPOCH_CHAIN_FORMAT, epochChainToJson, type EpochChainJson } from './epochs/epoch-chain-format';
export { EVIDENCE_FORMAT, evidenceText } from './protection/evidence-format';
export { evidenceAsBytes, evidenceAsJson } from './protection/verify-evidence';
export { readJson, serializeValue } from './json/json-value';
export type { NamedAggregate, NamedSignatures } from './decisions/named-signatures';
export { EPOCH_AGE_MAX } from './epochs/epoch-chain';
export { EpochFollower } from './epochs/epoch-follower';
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
export { swarmSharesToJson, type SwarmSharesJson } from './epochs/swarm-shares';
export { certifiedState, SUCCESSION_FORMAT } from './epochs/succession';
export { parseResponse } from './json/value-texts';
export { JSON_DEPTH_MAX } from '@concordat/protocol';
export { KEY_PROOF_FORMAT, keyProof } from './state/key-proof';
export { TICKET_RECEIPT_FORMAT, ticketReceipt } from './tickets/ticket-receipt';
export { type AccessProver, accessProver } from './swarm/links/access-prover';
export { AccessRefusals, isAccessRefusal } from './swarm/links/access-refusals';
export { readAnswer } from './ask-members';
export { retryOverloads } from './swarm/back-off';
export { clientOnBus } from './swarm/links/bus-client';
export { errorIn, exchange as httpExchange, isSuccess } from './swarm/links/http-exchange';
export { isInDoubt, isWrite, wasNotTaken } from './swarm/write-outcome';
export { ageMs, type Moment, now, RESUME_CHECK_MS } from './swarm/moment';
export { quickFetch } from './swarm/links/quick-fetch';
export { stateErrorOf } from './state/state-error';
export { Turns } from './tickets/turns';
export { createStateClient, type StateClient } from './swarm/state-client';
export { majorityVerdict } from './changes/quorum-verdict';
export { pendingMessage } from './changes/approvals';
export { type OperatorEnvelope, OperatorEnvelopes, UNWATCHED_OPERATIONS } from './decisions/operator-envelopes';
export { provenEpochs } from './epochs/epoch-chain';
export { fileEpochStore } from './epochs/file-epoch-store';
export { KnownEpochs, oldestEpochOf } from './epochs/known-epochs';
export {
  addSuccessionSignature,
  draftSuccession,
  JOINT_SUCCESSION_FORMAT,
  type JointSuccession,
} from './epochs/succession';
export { examineSuccession, genesisIn, provenCheckpoint, type SuccessionStatus } from './epochs/verify-succession';
export { Fields } from './json/json-fields';
export { type ListedTicket, LoggedTickets, type TicketListProof } from './protection/logged-tickets';
export { TICKET_LIST_FORMAT, TicketListCheck } from './protection/verify-ticket-list';
export { parseExactly } from './json/exact-json';
export { archivedLine, type LogHeader, logHeaderIn, type LogItem, logItemIn } from './protection/log-text';
export { LogVerifier } from './protection/log-verifier';
export { must, verdictOf } from './verdict';
export { certificateVerifier } from './verifier';
export { AttestedPages, type AttestedPagesOptions } from './state/attested-pages';
export { ensureLocalPolicy, localIdentity } from './approvals/local-setup';
export { readLocalSwarm } from './contexts/local-swarm';
export { ContextError } from './contexts/context-error';
export { readAuthorities, readToken } from './contexts/context-files';
export {
  CONTEXT_FILE,
  CONTEXT_FORMAT,
  CONTEXT_PATHS,
  contextFromJson,
  type ContextMember,
  contextToJson,
  memberUrls,
  type SwarmContext,
  withPaths,
} from './contexts/context-format';
export { checkGenesis, contextAccess, provableMembers } from './contexts/context-options';
export {
  type NamedContext,
  readContext,
  savedContextFile,
  savedContextNames,
  settingsFolder,
} from './contexts/resolve-context';
export {
  addressVariables,
  listsAddress,
  type NamedAddress,
  selectContext,
  type Selection,
  whyOverridden,
} from './contexts/select-context';
export { httpAddress } from './swarm/links/member-address';
export { parsePin } from './epochs/epoch-pin';
export { type ArgumentsSender, askWithArguments, checkedArgumentsSize } from './tickets/large-arguments';
export { rechecked } from './tickets/record-check';
export { heartbeatStore } from './tickets/heartbeat-store';
export { type PostgresTable, postgresTable } from './tickets/postgres-table';
export type { ActionCall, ActionOptions, CommandOf, Executor } from './actions/action-call';
export { revokeCommand, settleAdvice } from './actions/advice';
export { equalTickets } from './actions/equal-tickets';
export { OldHookSeries } from './old-keys/hook-series';
export { LATEST_MAX } from './old-keys/old-tickets';
export { findFirstTicket, firstRecordOf, hasOldNonce, listCallersTickets } from './old-keys/proxy-keys';
export { KEY_CHECK_MS } from './tickets/key-lookup';
export { currentPolicy, type Outlook, outlookOf } from './actions/replaced-approvers';
export { lastBegunId } from './actions/remembered-run';
export { runAction } from './actions/run-action';
export { storeExecutor } from './actions/store-executor';
export { linkAudience, type LinkCache, linksText, type VoteLink, voteLinks } from './approvals/vote-links';
export {
  effectiveCost,
  hasRun,
  isOverBudget,
  isUnstarted,
  isUnused,
  isWithdrawn,
  tooFewApprovers,
  withdraw,
  hiddenOpenTicket,
  isUnfinished,
  newestFirst,
} from './actions/ticket-states';
export { MOVE_STATE, writableStore } from './approvals/default-files';
export { unlessAborted } from './swarm/waiting';
export type { AskingOptions, ClientEndpoint, LinkRuntime, SwarmLink } from './swarm/links/link';
export { checkObject, checkSurplus } from './options/check-options';
export { disposal } from './swarm/disposal';
export { KEY_TAKEN } from './tickets/ticket-store';
export { noOrchestrator } from './protection/security-status';
export { withHistory } from './swarm/read-history';
