import { type Problem } from '@concordat/service';
import { readDiskSpace } from '@concordat/telemetry';

/** Enough for the next files of the vote log and of the decisions. The alert DiskNearlyFull has the same limit. */
const FREE_MEBIBYTES_MIN = 256;
/** LevelDB reports only the text of the system's error, not its code. */
const DISK_FULL = /ENOSPC|EDQUOT|no space left|quota exceeded/i;

/** Returns a problem if the disk of the data directory is about to be full. */
export function diskProblems(dataDir: string): readonly Problem[] {
  const space = readDiskSpace(dataDir);
  if (space === undefined || space.freeBytes >= FREE_MEBIBYTES_MIN * 2 ** 20) return [];
  const message = `the disk of DATA_DIR has less than ${FREE_MEBIBYTES_MIN} MiB free, and the member stops when it is full: enlarge the disk, or set RETAIN_SEQUENCES`;
  return [{ code: 'disk_nearly_full', message }];
}

/** Adds the remedy to the message of an error that a full disk caused. Returns any other message unchanged. */
export const withFullDiskAdvice = (message: string, dataDir: string): string =>
  DISK_FULL.test(message)
    ? `${message}. The disk is full. Enlarge it, or delete old decisions with RETAIN_SEQUENCES or \`concordat prune --data-dir ${dataDir} --keep N\`. Do not delete files from that directory yourself`
    : message;
