import { type CommittedBlock } from '@concordat/consensus';
import { BusClosedError, type BusHandler, PayloadTooLargeError } from '@concordat/nats';
import {
  createBatch,
  encodeMessage,
  millis,
  nodeId,
  portableHash,
  type Sequence,
  type Signed,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { type DecisionRecord } from '@concordat/records';
import { BufferFull, StorageFailure } from '@concordat/storage';
import { BusNetwork } from './network-port';
import { StoredDecisions, type StoreOfDecisions } from './storage-ports';
import { failStop } from './upkeep';

describe("a member's network adapter for NATS", () => {
  const bytes = Uint8Array.of(1);
  const head = { epoch: 0, sender: 1, view: 0, sequence: 1, digest: ZERO_DIGEST, signature: new Uint8Array(64) };
  const prePrepare = { ...head, kind: 'prePrepare', batch: undefined } as Signed;
  const commit = { ...head, kind: 'commit' } as Signed;
  const batch = { ...head, kind: 'batch', batch: createBatch(portableHash, millis(1), []) } as Signed;
  const busThat = (publish: (subject: string) => boolean) => {
    const handlers = new Map<string, BusHandler>();
    const bus = {
      publish,
      flush: () => Promise.resolve(),
      subscribe: (subject: string, handler: BusHandler) => {
        handlers.set(subject, handler);
        return { subject, unsubscribe: () => undefined };
      },
    };
    const unsendable: string[] = [];
    return {
      network: new BusNetwork(bus, 's', 'n2', (kind) => unsendable.push(kind)),
      handlers,
      unsendable,
    };
  };

  it('publishes broadcast and direct messages on the NATS subjects that the protocol defines', () => {
    const sent: string[] = [];
    const { network } = busThat((subject) => sent.push(subject) > 0);
    network.broadcast(prePrepare);
    network.send(nodeId('n4'), commit);
    network.broadcast(prePrepare);
    expect(sent).toEqual([
      'bft.s.consensus.n2.pre-prepare',
      'bft.s.direct.n4.n2.commit',
      'bft.s.consensus.n2.pre-prepare',
    ]);
  });

  it('applies compression to both broadcast and direct messages', () => {
    const sent: Uint8Array[] = [];
    const bus = {
      publish: (_: string, packed: Uint8Array) => sent.push(packed) > 0,
      flush: () => Promise.resolve(),
      subscribe: (subject: string) => ({ subject, unsubscribe: () => undefined }),
    };
    const pack = (kind: string, of: Uint8Array): Uint8Array => (kind === 'batch' ? Uint8Array.of(9) : of);
    const network = new BusNetwork(bus, 's', 'n2', () => undefined, pack);
    network.broadcast(batch);
    network.send(nodeId('n4'), batch);
    network.broadcast(commit);
    expect(sent).toEqual([Uint8Array.of(9), Uint8Array.of(9), encodeMessage(commit)]);
  });

  it('keeps its cache of NATS subject names bounded when it sends to 40,000 different node ids', () => {
    const { network } = busThat(() => true);
    for (let i = 0; i < 40_000; i++) network.send(nodeId(`stranger-${i}`), commit);
    const { names } = network as unknown as { names: Map<string, string> };
    expect(names.size).toBeLessThan(20_000);
  });

  it('receives broadcast and direct messages, and takes the sender from the subject', () => {
    const { network, handlers } = busThat(() => true);
    const heard: unknown[] = [];
    network.listen((_, via) => heard.push(via));
    expect([...handlers.keys()]).toEqual(['bft.s.consensus.>', 'bft.s.direct.n2.>']);
    handlers.get('bft.s.consensus.>')?.(bytes, 'bft.s.consensus.n3.prepare');
    handlers.get('bft.s.consensus.>')?.(bytes, 'bft.s.consensus.stranger.prepare');
    handlers.get('bft.s.consensus.>')?.(bytes, 'bft.s.consensus.');
    handlers.get('bft.s.direct.n2.>')?.(bytes, 'bft.s.direct.n2.n1.fetch');
    expect(heard).toEqual(['n3', 'stranger', '', 'n1']);
  });

  it('ignores its own broadcasts, and copies received bytes out of the socket buffer', () => {
    const { network, handlers } = busThat(() => true);
    const heard: Uint8Array[] = [];
    network.listen((message) => heard.push(message));
    const chunk = Buffer.from([1, 2, 3]);
    for (const sender of ['n2', 'n3'])
      handlers.get('bft.s.consensus.>')?.(chunk.subarray(1), `bft.s.consensus.${sender}.proposal`);
    chunk.fill(0xff);
    expect(heard).toEqual([Uint8Array.of(2, 3)]);
  });

  it.each([new PayloadTooLargeError(2, 1), new BusClosedError('closed')])(
    'reports a message as unsendable instead of throwing when publishing fails with %s',
    (error) => {
      const { network, unsendable } = busThat(() => {
        throw error;
      });
      expect(() => network.broadcast(batch)).not.toThrow();
      expect(unsendable).toEqual(['batch']);
    },
  );
});

describe('the write queue of the on-disk decision store', () => {
  const block = (sequence: number): CommittedBlock =>
    ({ sequence, certificate: { view: 3 }, outcomes: new Uint8Array(0) }) as unknown as CommittedBlock;

  /**
   * A fake decision store that reports its index as full until the store has settled its pending writes a given number
   * of times.
   */
  class LaggingStore implements StoreOfDecisions {
    readonly kept: number[] = [];
    readonly calls: string[] = [];
    readonly waiting: (() => void)[] = [];
    readonly oldestSequence = 1;
    readonly lastSequence = 0;
    readonly reopenGap = (): Promise<void> => Promise.resolve();
    full = false;
    failure: Error | undefined;

    append({ sequence, view }: DecisionRecord): void {
      if (this.full) throw new BufferFull('index', 1, 'entries');
      if (this.failure !== undefined) throw this.failure;
      expect(view).toBe(3);
      this.kept.push(sequence);
    }

    appendGap({ from, through }: { from: number; through: number }): void {
      if (this.full) throw new BufferFull('index', 1, 'entries');
      this.kept.push(-from, -through);
    }

    flush(): Promise<void> {
      this.calls.push(`flush after ${this.kept.length}`);
      return Promise.resolve();
    }

    settle(): Promise<void> {
      return new Promise((resolve) => this.waiting.push(resolve));
    }

    read(): Promise<DecisionRecord[]> {
      return Promise.resolve([]);
    }
  }

  const flushed = (port: StoredDecisions): Promise<Error | undefined> => new Promise((resolve) => port.flush(resolve));

  it('passes each decision straight to the store while the store signals no backpressure', async () => {
    const store = new LaggingStore();
    const port = new StoredDecisions(store);
    for (const sequence of [1, 2]) port.append(block(sequence), []);
    expect([port.isLagging, store.kept]).toEqual([false, [1, 2]]);
    expect([await flushed(port), store.calls]).toEqual([undefined, ['flush after 2']]);
  });

  it('holds decisions back while the store signals backpressure, and writes them in order when flushed', async () => {
    const store = new LaggingStore();
    const port = new StoredDecisions(store);
    store.full = true;
    for (const sequence of [1, 2]) port.append(block(sequence), []);
    const flush = flushed(port);
    store.full = false;
    port.appendGap(3 as Sequence, 8 as Sequence);
    expect([port.isLagging, store.kept]).toEqual([true, []]);
    store.waiting.shift()?.();
    await flush;
    expect([port.isLagging, store.kept, store.calls]).toEqual([false, [1, 2, -3, -8], ['flush after 4']]);
  });

  it('passes a write failure during a flush to the flush callback', async () => {
    const store = new LaggingStore();
    const port = new StoredDecisions(store);
    store.full = true;
    port.append(block(1), []);
    Object.assign(store, { full: false, failure: new StorageFailure('file', 'write', new Error('disk')) });
    expect(await flushed(port)).toBe(store.failure);
  });

  it("throws the store's error when an append fails", () => {
    const store = new LaggingStore();
    store.failure = new StorageFailure('file', 'write', new Error('disk'));
    expect(() => new StoredDecisions(store).append(block(1), [])).toThrow('write failed for file: disk');
  });
});

describe('the fail-stop error handler', () => {
  it('halts the member on a storage failure, but not on other errors', async () => {
    const halts: string[] = [];
    const fail = (error: Error): Promise<unknown> =>
      failStop(
        () => Promise.reject(error),
        ({ code }) => halts.push(code),
      )();
    await expect(fail(new StorageFailure('f', 'read', new Error('io')))).rejects.toThrow('io');
    await expect(fail(new RangeError('mine'))).rejects.toThrow('mine');
    expect(halts).toEqual(['storage']);
  });
});
