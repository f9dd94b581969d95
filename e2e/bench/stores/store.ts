/** A running store of keys, as one client process calls it. */
export interface Store {
  put(key: string, value: string): Promise<unknown>;
  /** Its most consistent read. */
  get(key: string): Promise<unknown>;
  /** Takes a lock that nobody holds, as its users do, and gives it up. */
  lock(name: string): Promise<unknown>;
  stop(): Promise<void>;
}
