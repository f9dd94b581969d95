/** A client of a running key-value store, for benchmarks. */
export interface Store {
  put(key: string, value: string): Promise<unknown>;
  /** Reads a key with the store's strongest consistency. */
  get(key: string): Promise<unknown>;
  /** Acquires an uncontended lock in the store's usual way, and releases it. */
  lock(name: string): Promise<unknown>;
  readonly bulk?: BulkClient;
  stop(): Promise<void>;
}

/** The calls that move many bytes. They send and receive JSON in every store that has them. */
export interface BulkClient {
  put(key: string, value: string): Promise<unknown>;
  /** Reads all keys with a prefix linearizably, and decodes them. */
  list(prefix: string): Promise<readonly { readonly key: string; readonly value: string }[]>;
}
