import { invariant, LayoutError, Writer, type Millis, type Reader } from '@concordat/protocol';

export const NO_GROUPS: readonly string[] = [];

/** The number of entries in each group. The key `undefined` counts the entries without a group. */
export type GroupSizes = Map<string | undefined, number>;

function countGroups(sizes: GroupSizes, { groups }: Client, amount: number): void {
  for (const group of groups.length === 0 ? [undefined] : groups) {
    const size = (sizes.get(group) ?? 0) + amount;
    if (size === 0) sizes.delete(group);
    else sizes.set(group, size);
  }
}

/** The nonce window of one signer: the highest executed nonce, and a bitmap of the executed nonces below it. */
class Client {
  /** The cached encoding of this entry. Cleared when the entry changes. */
  record: Uint8Array | undefined;
  /** The groups whose quotas this entry counts towards (Spec §17.3). */
  groups: readonly string[] = NO_GROUPS;

  constructor(
    /** The highest executed nonce. */
    public highest: bigint,
    /** Bit (nonce mod window) is set if that nonce, in the range (highest - window, highest], was executed. */
    readonly used: Uint32Array,
    /** The log time after which all requests that the signer has signed so far have expired. */
    public forgetAfter: Millis,
  ) {}

  setBit(at: number): void {
    this.used[at >>> 5] = (this.used[at >>> 5] ?? 0) | (1 << (at & 31));
  }
}

/** The result of checking a nonce against its signer's window. */
export type NonceVerdict = 'fresh' | 'used' | 'below-window';

/**
 * Tracks the executed nonces of each signer, so that no request is executed twice (Spec §9.5).
 *
 * To keep the table bounded, a client is removed one request lifetime after its last executed request. Removal is safe:
 * by then, every request that the client had signed before that execution has expired, including retries with a later
 * deadline. A client that later reuses an old nonce for new content affects only its own requests.
 */
export class Deduplication {
  private readonly clients = new Map<string, Client>();
  /** The cached, sorted keys of `clients`. Cleared when a client is added or removed. */
  private sortedKeys: readonly string[] | undefined;

  private readonly groupSizes: GroupSizes = new Map();
  private readonly bigWindow: bigint;

  constructor(
    private readonly window: number,
    private readonly clientsMax: number,
    /** The signers that get an entry even if the table is full. */
    private readonly reserved: ReadonlySet<string> = new Set(),
  ) {
    this.bigWindow = BigInt(window);
  }

  /** The number of signers in the table. */
  get size(): number {
    return this.clients.size;
  }

  /** Returns whether a nonce may still be executed. Does not change the table. */
  verdict(signerKey: string, nonce: bigint): NonceVerdict {
    const client = this.clients.get(signerKey);
    if (client === undefined || nonce > client.highest) return 'fresh';
    if (nonce + this.bigWindow <= client.highest) return 'below-window';
    return this.bit(client, nonce) ? 'used' : 'fresh';
  }

  /**
   * Returns true if the signer has an entry in the table, or if there is room for one. There is always room for a
   * gateway, because each member has only one gateway.
   */
  hasRoomFor(signerKey: string): boolean {
    const hasRoom = signerKey.startsWith('g:') || this.clients.has(signerKey) || this.clients.size < this.clientsMax;
    return hasRoom || this.reserved.has(signerKey);
  }

  /** Returns true if the signer needs a new entry, and quotas apply to that entry. */
  isNewClient(signerKey: string): boolean {
    return !this.clients.has(signerKey) && signerKey.startsWith('c:') && !this.reserved.has(signerKey);
  }

  /** Returns the number of entries in a group, or of those without a group. */
  sizeOf(group?: string): number {
    return this.groupSizes.get(group) ?? 0;
  }

  /** Marks a fresh nonce as executed. The signer's entry is kept at least until the log time `forgetAfter`. */
  mark(signerKey: string, nonce: bigint, forgetAfter: Millis, groups = NO_GROUPS): void {
    invariant(this.verdict(signerKey, nonce) === 'fresh', 'a nonce must not be executed twice');
    let client = this.clients.get(signerKey);
    if (client === undefined) {
      invariant(
        this.hasRoomFor(signerKey),
        'the client table must have room for a new client before its nonce is marked',
      );
      client = new Client(nonce, new Uint32Array(this.window / 32), forgetAfter);
      client.groups = groups;
      countGroups(this.groupSizes, client, 1);
      this.clients.set(signerKey, client);
      this.sortedKeys = undefined;
    }
    const at = this.bitIndexOf(nonce);
    this.advance(client, nonce, at);
    client.setBit(at);
    if (forgetAfter > client.forgetAfter) client.forgetAfter = forgetAfter;
    client.record = undefined;
  }

  /** Returns true if the nonce is above every executed nonce of the signer. All higher nonces are then fresh too. */
  isAboveAll(signerKey: string, nonce: bigint): boolean {
    const client = this.clients.get(signerKey);
    return client === undefined || nonce > client.highest;
  }

  /** Has the same effect as `mark` for `count` consecutive nonces. `isAboveAll` must be true for the first. */
  markRange(
    signerKey: string,
    first: bigint,
    count: number,
    { forgetAfter, groups }: Pick<Client, 'forgetAfter' | 'groups'>,
  ): void {
    this.mark(signerKey, first, forgetAfter, groups);
    const client = this.clients.get(signerKey);
    invariant(client?.highest === first, 'a range of nonces must start above every executed nonce');
    const start = this.bitIndexOf(first);
    for (let index = 1; index < count; index++) client.setBit((start + index) % this.window);
    client.highest += BigInt(count - 1);
  }

  /**
   * Removes the clients whose entries have expired at `logTime`. Gateways are never
   * removed: there are few of them, and they never restart their nonces. The clients in `retained` also stay.
   */
  forget(logTime: Millis, retained?: ReadonlySet<string>): void {
    for (const [key, client] of this.clients) {
      if (!key.startsWith('c:') || client.forgetAfter >= logTime) continue;
      if (retained?.has(key.slice(2)) === true) continue;
      this.clients.delete(key);
      countGroups(this.groupSizes, client, -1);
      this.sortedKeys = undefined;
    }
  }

  /**
   * Returns the number of clients that `forget` would remove at `logTime`, and adds them to `byGroup`. Does not change
   * the table.
   */
  countExpired(logTime: Millis, retained?: ReadonlySet<string>, byGroup?: GroupSizes): number {
    let count = 0;
    for (const [key, client] of this.clients) {
      if (client.forgetAfter >= logTime || !key.startsWith('c:') || retained?.has(key.slice(2)) === true) continue;
      count++;
      if (byGroup !== undefined) countGroups(byGroup, client, 1);
    }
    return count;
  }

  /** Appends the encoding of the whole table. */
  write(writer: Writer): void {
    writer.u32(this.clients.size);
    for (const key of this.keysInOrder()) {
      const client = this.clients.get(key);
      if (client === undefined) continue;
      // Reuse the cached encoding: most clients are idle between two checkpoints.
      client.record ??= this.encodeClient(key, client);
      writer.raw(client.record);
    }
  }

  /** Restores the output of `write` into this empty table. */
  read(reader: Reader): void {
    invariant(this.clients.size === 0, 'the deduplication table must be empty before it is restored');
    const count = reader.u32();
    for (let i = 0; i < count; i++) {
      const [key = '', ...groups] = reader.text().split(' ');
      const client = new Client(reader.bigU64(), new Uint32Array(this.window / 32), reader.u64() as Millis);
      const words = reader.u16();
      for (let word = 0; word < words; word++) {
        const index = reader.u16();
        if (index >= client.used.length) throw new LayoutError('a nonce is outside the deduplication window');
        client.used[index] = reader.u32();
      }
      client.groups = groups;
      countGroups(this.groupSizes, client, 1);
      this.clients.set(key, client);
    }
    this.sortedKeys = undefined;
  }

  /**
   * Returns the signer keys in sorted order. The order is cached because, with many clients, sorting would dominate the
   * cost of a checkpoint.
   */
  private keysInOrder(): readonly string[] {
    this.sortedKeys ??= [...this.clients.keys()].sort();
    return this.sortedKeys;
  }

  private encodeClient(key: string, client: Client): Uint8Array {
    const name = [key, ...client.groups].join(' ');
    const writer = new Writer(128).text(name).bigU64(client.highest).u64(client.forgetAfter);
    const { used } = client;
    writer.u16(used.reduce((words, bits) => (bits === 0 ? words : words + 1), 0));
    for (let index = 0; index < used.length; index++) {
      const bits = used[index] ?? 0;
      if (bits !== 0) writer.u16(index).u32(bits);
    }
    return writer.bytes();
  }

  private bitIndexOf(nonce: bigint): number {
    return Number(nonce % this.bigWindow);
  }

  private bit(client: Client, nonce: bigint): boolean {
    const at = this.bitIndexOf(nonce);
    return ((client.used[at >>> 5] ?? 0) & (1 << (at & 31))) !== 0;
  }

  private advance(client: Client, nonce: bigint, bitIndex: number): void {
    if (nonce <= client.highest) return;
    const step = Number(nonce - client.highest);
    if (step >= this.window) client.used.fill(0);
    else {
      // Clear the bits of the nonces that leave the window. These bits are reused for the nonces that enter the window,
      // which have not been executed.
      for (let back = 0; back < step; back++) {
        const at = (bitIndex - back + this.window) % this.window;
        client.used[at >>> 5] = (client.used[at >>> 5] ?? 0) & ~(1 << (at & 31));
      }
    }
    client.highest = nonce;
  }
}
