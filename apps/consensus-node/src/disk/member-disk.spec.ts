import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { memberIndex, millis, NULL_DIGEST, sequence, view } from '@concordat/protocol';
import { DecisionStore, PageStore } from '@concordat/storage';
import { until } from '@concordat/until';
import { MemberDisk } from './member-disk';
import { fileOptions, MEBIBYTE, type RetentionLimits } from './retention-limits';

describe("a member's disk", () => {
  let folder: string;
  let decisions: DecisionStore;
  let pages: PageStore;
  let stateMebibytes: number;
  let disk: MemberDisk;
  let nowMs: number;
  let freeMebibytes: number;

  /** Appends decisions of 10 kB. */
  function append(count: number): void {
    for (let index = 0; index < count; index++) {
      const at = { sequence: sequence(decisions.lastSequence + 1), view: view(0) };
      const signatures = [{ sender: memberIndex(0), signature: new Uint8Array(10_000) }];
      const certificate = { ...at, digest: NULL_DIGEST, signatures };
      decisions.append({
        ...at,
        logTime: millis(nowMs),
        batch: undefined,
        certificate,
        outcomes: new Uint8Array(0),
        durationsMs: [],
      });
    }
  }

  async function start(some: Partial<RetentionLimits>): Promise<void> {
    const limits = { sequences: Infinity, bytes: Infinity, ageMs: Infinity, ...some };
    folder = mkdtempSync(join(tmpdir(), 'concordat-retention-'));
    decisions = await DecisionStore.open({
      folder,
      hash: nativeHash,
      ...fileOptions(limits, undefined).decisions,
      ...(some.sequences && { segmentBytesMax: 200 }),
    });
    pages = new PageStore({ folder, hash: nativeHash });
    stateMebibytes = 40;
    nowMs = 0;
    freeMebibytes = 5_000;
    disk = new MemberDisk({
      folder: { folder, decisions, pages },
      stateBytes: () => stateMebibytes * MEBIBYTE,
      limits,
      reserveMebibytes: 'auto',
      checkpointInterval: 4,
      readSpace: () => ({ freeBytes: freeMebibytes * MEBIBYTE, sizeBytes: 10_000 * MEBIBYTE }),
      now: () => nowMs,
      monotonicMs: () => nowMs,
      tick: () => append(1),
      onDropped: () => undefined,
      onError(error) {
        throw error;
      },
    });
  }

  /** Advances the time in steps of 5 s. By default, every fourth sequence is a stable checkpoint. */
  async function advance(seconds: number, stable?: number): Promise<void> {
    for (let passed = 0; passed < seconds; passed += 5) {
      nowMs += 5_000;
      disk.onStable(stable ?? decisions.lastSequence - (decisions.lastSequence % 4));
      await disk.check();
    }
  }

  afterEach(async () => {
    await decisions.close();
    rmSync(folder, { recursive: true });
  });

  it('stays just below the size limit, including files other than decisions, and has its index pruned', async () => {
    await start({ bytes: 2 * MEBIBYTE });
    writeFileSync(join(folder, 'pages-1.log'), new Uint8Array(MEBIBYTE));
    append(200);
    await advance(5);
    expect(disk.report().usedBytes / MEBIBYTE).toBeGreaterThan(1.7);
    expect(disk.report().usedBytes / MEBIBYTE).toBeLessThan(2);
    await until('a pruned index', () => decisions.indexPrunedBelow === decisions.firstSequence);
  });

  it('keeps the decisions after the stable checkpoint although they exceed the limit', async () => {
    await start({ bytes: 200_000 });
    append(40);
    await advance(5, 4);
    expect(decisions.firstSequence).toBe(4);
  });

  it('keeps recent decisions and reports a problem while other files exceed the limit', async () => {
    await start({ bytes: MEBIBYTE });
    writeFileSync(join(folder, 'pages-1.log'), new Uint8Array(MEBIBYTE));
    append(40);
    await advance(70);
    expect([decisions.firstSequence, disk.problems()]).toMatchObject([25, [{ code: 'disk_limit_exceeded' }]]);
    rmSync(join(folder, 'pages-1.log'));
    await advance(10);
    expect(disk.problems()).toEqual([]);
  });

  it('keeps the whole index under RETAIN_SEQUENCES alone, as earlier releases do', async () => {
    await start({ sequences: 2 });
    const pruneIndex = jest.spyOn(decisions, 'pruneIndex');
    append(12);
    await advance(5);
    expect([decisions.firstSequence, pruneIndex.mock.calls]).toEqual([11, []]);
  });

  it('loses decisions when they reach the age limit, also in an idle swarm, which then stays idle', async () => {
    await start({ ageMs: 60_000 });
    append(10);
    await advance(30);
    append(11);
    await advance(25);
    expect(decisions.firstSequence).toBe(1);
    await advance(5);
    expect(decisions.firstSequence).toBe(11);
    await advance(50);
    expect([decisions.firstSequence, decisions.lastSequence]).toEqual([22, 24]);
    await advance(200);
    expect(decisions.lastSequence).toBe(24);
  });

  it('brings an idle swarm to the next checkpoint, and no further, once much of the state is deleted', async () => {
    await start({});
    const reached = [];
    for (stateMebibytes of [40, 37, 34, 34]) {
      append(1);
      await advance(30);
      reached.push(decisions.lastSequence);
    }
    expect(reached).toEqual([1, 2, 4, 5]);
  });

  it.each([
    ['idle', 1, 0, 5_000],
    ['busy and nearly full', 1, 1, 100],
    ['busy', 0, 1, 5_000],
  ])('when %s, asks for %i compactions of pages per measurement', async (_, calls, decided, free) => {
    await start({});
    const reclaim = jest.spyOn(pages, 'reclaim');
    freeMebibytes = free;
    append(decided);
    await advance(5);
    expect(reclaim).toHaveBeenCalledTimes(calls);
  });

  it('is full below the reserve, until clearly more space is free', async () => {
    await start({});
    const states = [];
    for (freeMebibytes of [257, 255, 257, 300]) {
      await advance(5);
      states.push(disk.isFull);
    }
    expect(states).toEqual([false, true, true, false]);
  });
});
