import { appendFileSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { verdictOf } from '@concordat/client/internal';
import { CertificateError } from '@concordat/client/verify';
import { nativeHash } from '@concordat/crypto';
import { genesisFromJson, genesisToJson, swarmId, ZERO_DIGEST } from '@concordat/protocol';
import { temporaryFolder } from '@concordat/tooling/testing';
import { readSnapshot } from './snapshot-file';
import { type Snapshot, type SnapshotTrust } from './snapshot-verifier';
import { initialStateFor, predecessorOf } from './successor';
import { RecordedSwarm, type SnapshotParts, writeSnapshot } from './testing/recorded-swarm';

const folder = temporaryFolder();
const file = join(folder.path, 'a.snapshot');
afterAll(folder.remove);

const read = (parts: SnapshotParts, trust: SnapshotTrust = {}): Snapshot =>
  readSnapshot(writeSnapshot(file, parts), trust);
const flipped = ({ header, records }: SnapshotParts, record: number, at: number): SnapshotParts => ({
  header,
  records: records.with(record, records.at(record)!.with(at, records.at(record)!.at(at)! ^ 1)),
});

/** Returns a snapshot whose checkpoint lies in epoch 1, but was certified by the members of epoch 0. */
function certifiedByRetiredKeys(): SnapshotParts {
  const swarm = new RecordedSwarm().endEpoch();
  const { ledger } = swarm;
  const { header, records } = Object.assign(swarm.beginEpoch(), { ledger }).put(4).snapshot(ledger.executed);
  return { header: { ...header, certified: { ...header['certified']!, epoch: 0 } }, records };
}

describe("a snapshot (verifiable backup of the cluster's state)", () => {
  it.each<[string, () => RecordedSwarm, number, number]>([
    ['in a new swarm', () => new RecordedSwarm(), 0, 0],
    ['before the first checkpoint', () => new RecordedSwarm().put(3), 0, 3],
    ['with many Merkle tree nodes', () => new RecordedSwarm().put(10, 'x'.repeat(3000)), 8, 10],
    ['in protocol 2', () => new RecordedSwarm({ protocol: 2 }).put(6), 4, 6],
    ['across epochs', () => new RecordedSwarm().put(5).endEpoch().beginEpoch().put(2), 4, 7],
  ])('restores the same key-value state that the members had (snapshot taken %s)', (_, create, base, keys) => {
    const swarm = create();
    const { state, pages } = read(swarm.snapshot(base), { swarmId: swarm.id });
    expect([state.usage.keys, pages?.digest]).toEqual([keys, swarm.ledger.pages()?.digest]);
  });

  it('is replayed on restore under the same limit on tracked clients that the running members enforced', () => {
    const swarm = new RecordedSwarm({ clientsMax: 8 }).put(11);
    swarm.time += 3_600_000;
    const { state } = read(swarm.put(2).snapshot());
    expect([state.get('key-12'), state.get('key-13')?.value]).toEqual([null, 'value']);
  });

  const valid = new RecordedSwarm().put(6).snapshot(4);
  const { header, records } = valid;
  const minority = Object.assign(new RecordedSwarm(), { signers: 2 }).put(4);
  it.each<[string, SnapshotParts, string, SnapshotTrust?]>([
    ['an unexpected swarm id', valid, 'it belongs to swarm', { swarmId: ZERO_DIGEST }],
    ['a changed state', flipped(valid, 0, 64), 'does not match its certificate'],
    ['an omitted state', { header: { ...header, state_bytes: 0 }, records: [] }, 'must not be 0'],
    ['an oversized state', { header: { ...header, state_bytes: 2 ** 30 + 1 }, records }, 'exceeds the limit'],
    ['a changed Merkle tree node', flipped(valid, -1, -1), 'a page does not belong'],
    ['a missing Merkle tree node', { header, records: records.slice(0, -1) }, 'truncated'],
    ['an additional record', { header, records: [...records, records[0]!] }, 'data follows'],
    ['a missing decision', { header, records: records.toSpliced(1, 1) }, 'decision 5 is missing'],
    ['a changed batch', flipped(valid, 1, -90), 'decision 5'],
    ['a checkpoint signed by less than a quorum', minority.snapshot(4), 'checkpoint: '],
    ['a decision signed by less than a quorum', minority.snapshot(), 'decision 1: '],
    ['a checkpoint of an ended epoch', certifiedByRetiredKeys(), 'is not in epoch 0'],
    ['a decision of an ended epoch', new RecordedSwarm().endEpoch().put(1).snapshot(), 'after the end of its epoch'],
    [
      'a state older than the pinned epoch',
      new RecordedSwarm().endEpoch().beginEpoch().snapshot(4),
      'before the pinned',
      { pin: { epoch: 1 } },
    ],
    [
      'a member table that differs from the pinned one',
      valid,
      'not the pinned',
      { pin: { epoch: 0, tableHash: ZERO_DIGEST } },
    ],
  ])('is invalid with %s', (...[, parts, reason, trust]) => {
    expect(() => read(parts, trust)).toThrow(reason);
  });

  it('is invalid if its file is truncated or declares an oversized record', () => {
    for (let size = statSync(writeSnapshot(file, valid)).size - 1; size >= 0; size -= 97) {
      truncateSync(file, size);
      expect(() => readSnapshot(file, {})).toThrow(CertificateError);
    }
    appendFileSync(writeSnapshot(file, valid), Uint8Array.of(16, 0, 0, 1));
    expect(() => readSnapshot(file, {})).toThrow('the limit is 268435456');
  });

  it('with a corrupted byte is either rejected or still restores the original state', () => {
    const { swarmId: id, pages } = read(valid);
    const bytes = readFileSync(file);
    for (let at = 0; at < bytes.length; at += 13) {
      writeFileSync(file, bytes.with(at, bytes[at]! ^ 0x41));
      const verdict = verdictOf(() => readSnapshot(file, { swarmId: id }));
      expect('reason' in verdict || verdict.pages?.digest === pages?.digest).toBe(true);
    }
  });
});

describe('a cluster restored from a snapshot', () => {
  const first = new RecordedSwarm().put(6);
  const saved = read(first.snapshot(4));
  const second = new RecordedSwarm({}, saved).put(1);
  const predecessor = second.genesis.predecessor!;

  it('gets the same initial state from any snapshot that ends at the same log position', () => {
    expect(predecessorOf(read(first.snapshot()), second.time)).toEqual(predecessor);
  });

  it('can itself be recovered from a snapshot, even before its first checkpoint', () => {
    const third = new RecordedSwarm({}, read(second.snapshot()));
    const { state } = read(third.snapshot());
    expect(third.genesis.predecessor).toMatchObject({ swarmId: second.id, originId: first.id });
    expect(state.usage.keys).toBe(6);
    expect(state.revision).toBeGreaterThan(read(second.snapshot()).state.revision);
  });

  it('cannot be restored again from a later snapshot whose copy of the initial state is corrupted', () => {
    expect(() => read(flipped(second.snapshot(), 0, 39))).toThrow('does not match the genesis');
  });

  it("refuses to start if the snapshot's log position or state hash differs from the one in its genesis configuration", () => {
    expect(() => initialStateFor({ ...predecessor, sequence: 5 }, saved)).toThrow('names sequence 5');
    expect(() => initialStateFor({ ...predecessor, initialState: ZERO_DIGEST }, saved)).toThrow('does not follow');
  });

  it("cannot be created with a recovery timestamp that is earlier than the snapshot's timestamp", () => {
    expect(() => predecessorOf(saved, first.time - 10_001)).toThrow('the snapshot is newer');
    expect(() => predecessorOf(read(second.snapshot()), second.time)).toThrow('the snapshot is newer');
  });

  it('gets a different cluster id if any detail about the old cluster in its genesis configuration changes', () => {
    expect(genesisFromJson(genesisToJson(second.genesis))).toEqual(second.genesis);
    for (const [field, value] of Object.entries(predecessor)) {
      const changed = { ...predecessor, [field]: typeof value === 'number' ? 1 : ZERO_DIGEST };
      expect(swarmId(nativeHash, { ...second.genesis, predecessor: changed })).not.toBe(second.id);
    }
  });

  it.each([
    ['requires protocol 3', { table: new RecordedSwarm({ protocol: 2 }).genesis.table }],
    ['must be an integer from 0 to 8000000000000', { predecessor: { ...predecessor, stoppedAt: 8e12 + 1 } }],
  ])(
    'rejects a genesis configuration whose protocol version is too old or whose timestamp is out of range (error: %s)',
    (reason, change) => {
      expect(() => genesisFromJson(genesisToJson({ ...second.genesis, ...change }))).toThrow(reason);
    },
  );
});

describe('a snapshot with an application', () => {
  const code = "export const calls = { add: (_, { store }) => store.put('n', (store.get('n') ?? 0) + 1) };";
  const add = { op: 'call_app', app: 'counter', function: 'add' } as const;
  let saved: Snapshot;
  beforeAll(() => {
    const swarm = new RecordedSwarm().operate({ op: 'deploy_app', app: 'counter', code, callers: 'anybody' });
    saved = read(swarm.operate(add).put(2).operate(add).snapshot(4));
  });

  it('gives a successor the code, and the data of calls before and after the checkpoint', () => {
    const { state } = read(new RecordedSwarm({}, saved).operate(add).snapshot());
    expect(state.get('~app/counter/n')).toMatchObject({ value: '3' });
  });
});
