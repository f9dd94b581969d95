export { discardFile, makeFileAsync, makeFolder, readTrimmed, unlessMissing } from './async-files';
export { renameFile, retryWhileBusy } from './busy-files';
export { DraftFile, type FileOwner, temporaryName } from './draft-file';
export { ANY_NAME, keepOutOfGit } from './git-ignore';
export { syncFolder, syncFolderAsync } from './sync-folder';
export { hasSystemCode, isMissing, systemCode } from './system-error';
export { makeFile, replaceFile } from './whole-file';
