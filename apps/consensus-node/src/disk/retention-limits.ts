import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type DataFolderOptions } from '@concordat/storage';
import { type DiskSpace } from '@concordat/telemetry';
import { type LocalSettings } from '../config/settings';

export const MEBIBYTE = 2 ** 20;

/** The limits on the decisions that a member keeps. Infinity means no limit. The strictest limit applies. */
export interface RetentionLimits {
  readonly sequences: number;
  /** The size of the whole data directory. */
  readonly bytes: number;
  readonly ageMs: number;
}

export type RetentionSettings = Pick<
  LocalSettings,
  'DATA_DIR' | 'RETAIN_SEQUENCES' | 'RETAIN_MEBIBYTES' | 'RETAIN_NEW_PERCENT' | 'RETAIN_AGE_MS'
>;

/**
 * Exists only in a directory that was created with RETAIN_NEW_PERCENT, and contains the fraction of the disk that was
 * free then. With a fraction, the limit grows when the volume is expanded.
 */
const SHARE_FILE = 'disk-share';
const LIMIT_BYTES_MIN = 16 * MEBIBYTE;
const FILE_BYTES_MAX = 64 * MEBIBYTE;
/** Only whole files are deleted, so one file must be a small part of a limit. */
const FILES_PER_LIMIT = { bytes: 32, age: 8 };

function automaticLimit(dataDir: string, percent: number, space: DiskSpace | undefined): number {
  if (percent === 0 || space === undefined) return Infinity;
  const path = join(dataDir, SHARE_FILE);
  const isNew = !readdirSync(dataDir).some((name) => /^(votes|decisions)-/.test(name));
  if (isNew) writeFileSync(path, `${(space.freeBytes / space.sizeBytes).toFixed(9)}\n`, { mode: 0o600, flush: true });
  if (!existsSync(path)) return Infinity;
  const text = readFileSync(path, 'utf8');
  // If the file is damaged, assume the value that deletes least.
  const share = /^0\.\d{9}\n$/.test(text) ? Number(text) : 1;
  const bytes = Math.max(LIMIT_BYTES_MIN, Math.floor((share * space.sizeBytes * percent) / 100));
  return Number.isSafeInteger(bytes) ? bytes : Infinity;
}

/** Determines the limits for a data directory. Call this after creating the directory, and before opening it. */
export function retentionLimits(settings: RetentionSettings, space: DiskSpace | undefined): RetentionLimits {
  const automatic = automaticLimit(settings.DATA_DIR, settings.RETAIN_NEW_PERCENT, space);
  return {
    sequences: settings.RETAIN_SEQUENCES || Infinity,
    bytes: settings.RETAIN_MEBIBYTES === 'auto' ? automatic : settings.RETAIN_MEBIBYTES * MEBIBYTE || Infinity,
    ageMs: settings.RETAIN_AGE_MS || Infinity,
  };
}

/** Returns the size at which a store starts a new file, if the directory may use `bytes`. */
export const fileBytesFor = (bytes: number): number =>
  Math.min(FILE_BYTES_MAX, Math.floor(bytes / FILES_PER_LIMIT.bytes));

/** Returns file sizes that fit the limits and the disk. */
export function fileOptions(
  { bytes, ageMs }: RetentionLimits,
  space: DiskSpace | undefined,
): Required<Pick<DataFolderOptions, 'voteLog' | 'decisions' | 'pages'>> {
  const workingBytes = fileBytesFor(Math.min(bytes, space?.sizeBytes ?? Infinity));
  return {
    voteLog: { segmentBytesMax: workingBytes },
    decisions: { segmentBytesMax: fileBytesFor(bytes), segmentSpanMs: ageMs / FILES_PER_LIMIT.age },
    pages: { fileBytesMax: Math.min(workingBytes, FILE_BYTES_MAX / 2) },
  };
}
