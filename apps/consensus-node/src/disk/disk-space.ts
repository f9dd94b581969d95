import { type Problem } from '@concordat/service';
import { type DiskSpace } from '@concordat/telemetry';
import { MEBIBYTE } from './retention-limits';

/** Enough for the next files of the vote log and of the decisions. The alert DiskNearlyFull has the same limit. */
export const FREE_MEBIBYTES_MIN = 256;
/** Writes resume at this multiple of the reserve, so that the member does not alternate with each deleted file. */
const RESUME_FACTOR = 1.125;
/** LevelDB reports only the text of the system's error, not its code. */
const DISK_FULL = /ENOSPC|EDQUOT|no space left|quota exceeded/i;
export const DISK_REMEDY = 'enlarge the disk, or set or lower RETAIN_MEBIBYTES';

/** The free space that a member keeps for its votes and for the requests that it always accepts. */
export class DiskReserve {
  /** Infinity if the file system does not report it. */
  freeBytes = Infinity;
  bytes = 0;
  isReached = false;

  constructor(private readonly mebibytes: number | 'auto') {}

  /** `pageBytes` is the size of the shared state's files, which deletes can rewrite before they free any. */
  update(space: DiskSpace | undefined, pageBytes: number): void {
    const automatic = Math.min(FREE_MEBIBYTES_MIN * MEBIBYTE + pageBytes, Math.floor((space?.sizeBytes ?? 0) / 4));
    this.bytes = this.mebibytes === 'auto' ? automatic : this.mebibytes * MEBIBYTE;
    this.freeBytes = space?.freeBytes ?? Infinity;
    this.isReached = this.freeBytes < this.bytes * (this.isReached ? RESUME_FACTOR : 1);
  }

  problems(): readonly Problem[] {
    if (!this.isReached && this.freeBytes >= FREE_MEBIBYTES_MIN * MEBIBYTE) return [];
    const condition = this.isReached
      ? 'has only its reserve left, so the member rejects new writes with DISK_FULL'
      : `has less than ${FREE_MEBIBYTES_MIN} MiB free`;
    return [{ code: 'disk_nearly_full', message: `the disk of DATA_DIR ${condition}: ${DISK_REMEDY}` }];
  }
}

/** Adds the remedy to the message of an error that a full disk caused. Returns any other message unchanged. */
export const withFullDiskAdvice = (message: string, dataDir: string): string =>
  DISK_FULL.test(message)
    ? `${message}. The disk is full. Enlarge it, or delete old decisions with RETAIN_MEBIBYTES or \`concordat member prune --data ${dataDir} --keep N\`. Do not delete files from that directory yourself`
    : message;
