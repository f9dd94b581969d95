// What the `concordat` command shares with the libraries behind it: errors and exit codes, text, files and calls
// to a member.
export { cliMain, guardMain, mcpBundle, memberMain, packageRoot } from './bundles';
export { commandLine, shellWord } from './command-line';
export {
  CONTEXT_FILE,
  CONTEXT_PATHS,
  contextText,
  contextToJson,
  readContextFile,
  resolving,
  writeContextFile,
  type ContextMember,
  type SwarmContext,
} from './context-file';
export { checkDecision, checkDecisionText, epochsIn, fetchChain, fetchEpochs, primitivesOf } from './decision-check';
export { inSignedOrder, withoutControls } from './displayed-text';
export {
  CliError,
  EXIT,
  exitCodeOfStatus,
  isAbnormalExit,
  messageOf,
  usageError,
  type DocumentedCode,
  type ExitCode,
} from './errors';
export { createGenesis, genesisText, readGenesisFile, UNNAMED_GENESIS, writeGenesisFile } from './genesis-file';
export { HttpApi, type ChangeState, type HttpCallOptions, type ProposalState } from './http-api';
export { hasFormat, placeIn, readBallot, readBytes, readChain, readJson, readSwarmKey, readText } from './input-file';
export { inputBytes, inputChunks, isInputStream, isStandardInput, STANDARD_STREAM } from './input-stream';
export { proveMemberKey, type ProvenKey } from './key-proof';
export { aborted, FORCE_STOP_AFTER_MS, processLifetime, type Lifetime } from './lifetime';
export { createMemberKeys, keyFileOf, localNodeId, makeKey, OPERATOR_KEY, readMemberKey } from './member-keys';
export { fileStep, writing } from './output-file';
export { isSamePath, isWithin, realPath } from './paths';
export { offlineEnvironment } from './offline-environment';
export { requestAsQuorum, type QuorumSettings } from './quorum-request';
export { renderTable } from './render-table';
export type { Progress, Reporter } from './reporter';
export { retryAfterMs } from './retry-after';
export { sha256 } from './sha256';
export { checkSnapshotStart, keepSnapshot, type SnapshotStart } from './snapshot-start';
export { cellText, oneLine, renderFields, shortened } from './table';
export { FollowedVoter } from './followed-voter';
export { follow, pagesOf, waitingFor } from './ticket-following';
export { userCaches, writableUserCache } from '@concordat/crypto';
export { ANY_NAME, keepOutOfGit, makeFile, replaceFile, systemCode, type FileOwner } from '@concordat/files';
export { withArguments } from './ticket-arguments';
export { type ComparedTicket, withEqual } from './ticket-comparison';
export { requestTicket } from './ticket-request';
