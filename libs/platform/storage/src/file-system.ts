/** The callback of a sync. It is called once, with an error if the sync failed. */
export type Synced = (error?: Error) => void;

/** Wraps a callback-based sync in a promise. */
export const untilSynced = (sync: (done: Synced) => void): Promise<void> =>
  new Promise((resolve, reject) => sync((error) => (error === undefined ? resolve() : reject(error))));

/** An open file. Every method fails with the raw platform error, which the caller converts to a StorageFailure. */
export interface StorageFile {
  /**
   * Writes at `offset` and returns the number of bytes written. As with write(2), the write may be partial, and the
   * caller may reuse `bytes` afterwards.
   */
  write(bytes: Uint8Array, offset: number): number;
  /** Like `write`, but does not block the event loop. The bytes must not change until the promise settles. */
  writeLater(bytes: Uint8Array, offset: number): Promise<number>;
  /** Reads `length` bytes at `offset`. Returns fewer bytes only at the end of the file. */
  read(length: number, offset: number): Promise<Uint8Array>;
  /** Runs fdatasync without blocking the event loop. It covers every write that returned before the call. */
  dataSync(done: Synced): void;
  /** Runs fdatasync and blocks until it finishes. */
  dataSyncNow(): void;
  truncate(length: number): void;
  /** Returns the size of the file in bytes. */
  size(): number;
  /** Closes the file. Must not be called while a dataSync, writeLater or read is in progress. */
  close(): void;
}

/**
 * The file system operations that the logs need. The interface is small, so that tests can implement it with injected
 * faults and power losses.
 */
export interface FileSystem {
  /** Creates a file that only its owner can read. Fails if the file exists. */
  create(path: string): StorageFile;
  /** Opens an existing file. */
  open(path: string): StorageFile;
  /** Returns the names in a directory, in no particular order. */
  list(folder: string): readonly string[];
  /** Creates a directory and any missing parents with mode 0700. */
  createFolder(folder: string): void;
  /** Makes the creation and removal of files in a directory durable. Blocks until it finishes. */
  syncFolder(folder: string): void;
  /** Returns the free space of a directory's disk, or Infinity if that is unknown. */
  freeBytes(folder: string): number;
  remove(path: string): void;
  /** Renames a file, replacing any existing file with the new name. */
  rename(from: string, to: string): void;
}

/** Opens a file for the duration of a blocking operation. */
export function withFile<T>(fileSystem: FileSystem, path: string, use: (file: StorageFile) => T): T {
  const file = fileSystem.open(path);
  try {
    return use(file);
  } finally {
    file.close();
  }
}
