import { cpSync, existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { portableHash } from '@concordat/protocol';
import { DataFolder } from './data-folder';
import { StorageCorruption } from './errors';
import { sketchDecision } from './testing/decisions';
import { removeTemporaryFolders, temporaryFolder } from './testing/temporary-folder';

// These tests open hundreds of directories, so allow a long timeout for busy machines.
jest.setTimeout(300_000);

afterAll(removeTemporaryFolders);

const DECISIONS = 12;
const AFTER_LOSS = 1_000_000_000n;
const decision = (n: number) => sketchDecision(n, [{ firstNonce: n, outcomes: ['decided', 'expired'] }]);
const whole = join(temporaryFolder(), 'data');
const folder = join(temporaryFolder(), 'data');
const open = (path: string): Promise<DataFolder> =>
  DataFolder.open(path, {
    hash: portableHash,
    decisions: { segmentBytesMax: 1_500 },
    voteLog: { segmentBytesMax: 200 },
    gatewayNumberAfterLoss: AFTER_LOSS,
    onDamagedDecision: (sequence) => damaged.push(sequence),
  });
/** Decisions that turned out to be damaged when they were read. */
const damaged: number[] = [];

/** The nonce and the message number that were already issued, and must never be reused. */
let used: { nonce: bigint; message: bigint };

beforeAll(async () => {
  let last = 0n;
  for (let life = 0; life < 3; life++) {
    const opened = await open(whole);
    for (let n = 1 + 4 * life; n <= 4 + 4 * life; n++) opened.decisions.append(decision(n));
    opened.voteLog.append({ kind: 1, sequence: life + 1, payload: new Uint8Array(100).fill(life) });
    opened.voteLog.syncNow();
    for (let draws = 0; draws < 5; draws++) last = (await opened.gatewayCounter.next(1000)) + 999n;
    await opened.messageNumbers.save([['aa', BigInt(life)]]);
    used = { nonce: last, message: opened.messageNumbers.first + (1n << 32n) - 1n };
    await opened.close();
  }
});

/** Returns the names of all files that are read when the data directory is opened. */
const files = (): string[] =>
  readdirSync(whole, { recursive: true, encoding: 'utf8' })
    .filter((name) => /^(votes-|decisions-|(state|index)\/([0-9]|CURRENT|MANIFEST))/.test(name))
    .sort();

/**
 * Opens the damaged data directory. Expects either the same results as before the damage, or an error that names the
 * damaged file and explains what to do.
 */
async function check(file: string, wasMended = false): Promise<'whole' | 'mended' | 'refused'> {
  damaged.length = 0;
  const opened = await open(folder).catch((error: unknown) => error);
  if (!(opened instanceof DataFolder)) {
    expect(opened).toBeInstanceOf(StorageCorruption);
    // Only damage to the vote log is fatal, because all other data can be recovered from elsewhere.
    expect(file).toMatch(/^votes-/);
    expect(String(opened)).toMatch(
      /votes-[0-9]+\.log is corrupt .* Give the member a new key and an empty data directory/,
    );
    return 'refused';
  }
  const { decisions, gatewayCounter, messageNumbers, repairs, voteLog } = opened;
  try {
    let missing = 0;
    for (let n = 1; n <= DECISIONS; n++) {
      const record = await decisions.get(n);
      if (record === undefined) missing++;
      else {
        expect(record).toEqual(decision(n));
        expect(await decisions.find('g:gateway', BigInt(n))).toMatchObject({ sequence: n });
      }
    }
    if (missing > 0) {
      expect(file).toMatch(/^decisions-/);
      // A torn record at the end of the last file is normal after a crash, so the store does not report it. The
      // decisions in such a record were not yet durable.
      if (decisions.lastSequence === DECISIONS && !wasMended) expect([...repairs, ...damaged]).not.toEqual([]);
    } else expect(decisions.statistics.requests).toMatchObject({ decided: DECISIONS, expired: DECISIONS });
    const nonce = await gatewayCounter.next();
    expect(nonce).toBeGreaterThan(used.nonce);
    expect(nonce).toBeLessThan(used.nonce + 10_000n);
    expect(messageNumbers.first).toBeGreaterThan(used.message);
    for (const [key, number] of messageNumbers.received) expect([key, number <= 2n]).toEqual(['aa', true]);
    const votes = voteLog.takeRecords().map(({ sequence }) => sequence);
    if (!file.startsWith('votes-')) expect(votes).toEqual([1, 2, 3]);
    return repairs.length + damaged.length > 0 ? 'mended' : 'whole';
  } finally {
    await opened.close();
  }
}

async function damage(file: string, change: (path: string) => void): Promise<'whole' | 'mended' | 'refused'> {
  rmSync(folder, { recursive: true, force: true });
  cpSync(whole, folder, { recursive: true });
  change(join(folder, file));
  const first = await check(file);
  // The repair must be permanent. The store repairs the file when it opens. If the store finds the damage only during a
  // later read, it repairs the file at the next start.
  if (first === 'mended' && (await check(file, true)) === 'mended') expect(await check(file, true)).toBe('whole');
  return first;
}

describe('a damaged data directory', () => {
  it('either opens and returns no wrong data, or fails with an error naming the corrupt write-ahead log, whichever file has a flipped bit', async () => {
    const outcomes = new Set<string>();
    let seed = 1;
    const draw = (below: number): number => (seed = (seed * 48_271) % 2_147_483_647) % below;
    for (const file of files()) {
      const { length } = readFileSync(join(whole, file));
      for (let place = 0; place < Math.min(length, 4); place++) {
        // Flip one bit in each quarter of the file.
        const at = Math.floor((place * length) / 4) + draw(Math.max(1, Math.floor(length / 4)));
        const flip = (path: string): void => {
          const bytes = readFileSync(path);
          bytes[at]! ^= 1 << draw(8);
          writeFileSync(path, bytes);
        };
        outcomes.add(await damage(file, flip));
      }
    }
    expect([...outcomes].sort()).toEqual(['mended', 'refused', 'whole']);
  });

  it.each([
    ['cut in half', (path: string) => truncateSync(path, readFileSync(path).length >> 1)],
    ['emptied', (path: string) => truncateSync(path, 0)],
    ['deleted', (path: string) => rmSync(path)],
  ])(
    'either opens and returns no wrong data, or fails with an error naming the corrupt write-ahead log, if any file is %s',
    async (_, change) => {
      for (const file of files()) await damage(file, change);
      expect(existsSync(folder)).toBe(true);
    },
  );
});
