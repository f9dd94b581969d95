import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { portableHash as hash } from '@concordat/protocol';
import { measureFolder, trimDiagnosticLogs } from '../folder-usage';
import { sketchDecision } from '../testing/decisions';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';
import { DecisionStore } from './decision-store';

afterAll(removeTemporaryFolders);

describe('pruning the request index', () => {
  let folder: string;
  let store: DecisionStore;
  const open = (): Promise<DecisionStore> => DecisionStore.open({ folder, hash, segmentBytesMax: 200 });
  async function restart(whileClosed = (): void => undefined): Promise<void> {
    await store.close();
    whileClosed();
    store = await open();
  }
  /** Returns the sequences whose first and last request the index still knows. */
  async function known(): Promise<(number | undefined)[]> {
    const nonces = Array.from({ length: 10 }, (_, index) => 1000n * BigInt(index + 1)).flatMap((n) => [n, n + 149n]);
    const found = await Promise.all(nonces.map((nonce) => store.find('g:gateway', nonce)));
    return found.flatMap((each) => each?.sequence ?? []);
  }

  beforeEach(async () => {
    folder = temporaryFolder();
    store = await open();
    for (let at = 1; at <= 10; at++) {
      const sketches = Array.from({ length: 150 }, (_, index) => ({
        firstNonce: 1000 * at + index,
        outcomes: [index % 2 === 0 ? 'decided' : 'expired'] as const,
      }));
      store.append(sketchDecision(at, sketches));
    }
    await store.dropBelow(9);
    await restart();
  });
  afterEach(() => store.close());

  it('removes only the requests of deleted decisions, and frees their disk space', async () => {
    const before = (await measureFolder(folder)).indexBytes;
    await store.pruneIndex();
    expect(await known()).toEqual([9, 9, 10, 10]);
    expect((await measureFolder(folder)).indexBytes).toBeLessThan(before * 0.6);
    await restart();
    expect([store.indexPrunedBelow, store.statistics.requests.decided, store.repairs]).toEqual([9, 750, []]);
  });

  it('records that requests may be missing even if a run is interrupted, and completes that run later', async () => {
    expect(await store.hasPrunedSince(1)).toBe(false);
    await Promise.all([store.pruneIndex(), restart()]);
    expect([store.indexPrunedBelow, await store.hasPrunedSince(9), await store.hasPrunedSince(10)]).toEqual([
      1,
      true,
      false,
    ]);
    await store.pruneIndex();
    expect(await known()).toEqual([9, 9, 10, 10]);
  });

  it('records that requests are missing after the index of a pruned store is rebuilt', async () => {
    await restart(() => rmSync(join(folder, 'index'), { recursive: true }));
    expect(store.indexPrunedBelow).toBe(9);
  });

  it('keeps the store writable if it finds a damaged entry, and rebuilds the index at the next start', async () => {
    await store.database.put(Uint8Array.of(0x64, 1), Uint8Array.of(1));
    await store.pruneIndex();
    store.append(sketchDecision(11));
    await restart();
    expect([await known(), store.lastSequence]).toEqual([[9, 9, 10, 10], 11]);
  });

  it("empties LevelDB's diagnostic log once it is large", async () => {
    expect(readdirSync(join(folder, 'index'))).toContain('LOG');
    writeFileSync(join(folder, 'index', 'LOG'), 'line\n'.repeat(100_000));
    await trimDiagnosticLogs(folder);
    expect(statSync(join(folder, 'index', 'LOG')).size).toBe(0);
  });
});
