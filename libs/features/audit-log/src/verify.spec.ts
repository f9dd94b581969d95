import { createHash } from 'node:crypto';
import { type Hash } from '@concordat/protocol';
import * as fc from 'fast-check';
import { LogChain, readEntry } from './chain';
import type { LogEvent } from './entry';
import { decision, headOf, logOf, NOW } from './testing/log';
import { verifyLog } from './verify';

/** A hash function that uses Node.js crypto for speed, because the tests hash ten thousand logs. */
const hash: Hash = (...parts) => {
  const sum = createHash('sha256');
  for (const part of parts) sum.update(part);
  return new Uint8Array(sum.digest());
};

const LENGTH_MAX = 8;
const logs = Array.from({ length: LENGTH_MAX + 1 }, (_, count) => logOf(count));
const eventsOf = (texts: readonly string[]): LogEvent[] =>
  texts.map((text) => (readEntry(text) as { event: LogEvent }).event);
const events = logs.map(({ texts }) => eventsOf(texts));

/** Rewrites the log with a valid hash chain, as an attacker with the logger's machine and keys could. */
function forged(events: readonly LogEvent[]): string[] {
  const chain = new LogChain(hash);
  return events.map((event, index) => chain.append(event, NOW + index, index % 5 === 0));
}

/** Ways to tamper with a log entry. The entry at index `at` is covered by a log head that the reader already knows. */
const TAMPERINGS = {
  edit: (all: readonly unknown[], at: number) => all.with(at, decision(at + 1, 'forged')),
  delete: (all: readonly unknown[], at: number) => all.toSpliced(at, 1),
  insert: (all: readonly unknown[], at: number) => all.toSpliced(at, 0, decision(99)),
  reorder: (all: readonly unknown[], at: number, other: number) => all.with(at, all[other]).with(other, all[at]),
  truncate: (all: readonly unknown[], at: number) => all.slice(0, at),
  rollback: (all: readonly unknown[], at: number) => [...all.slice(0, at), decision(at + 2, 'later')],
  fork: (all: readonly unknown[], at: number) => [
    ...all.slice(0, at),
    ...all.slice(at).map((_, index) => decision(at + index + 1, 'other')),
  ],
} as const;
const KINDS = Object.keys(TAMPERINGS) as (keyof typeof TAMPERINGS)[];

describe('audit log verification', () => {
  it('accepts an unchanged log against all of its earlier Merkle roots', () => {
    const { chain, texts } = logOf(9);
    const heads = texts.map((_, index) => headOf(chain, index + 1).value);
    expect(verifyLog(hash, texts, heads)).toEqual({ holds: true, size: 9, root: heads[8]?.root });
  });

  it('detects all of 10,000 random modifications, given one earlier size and Merkle root of the log', async () => {
    const found = new Map<string, number>();
    const tampering = fc.record({
      kind: fc.constantFrom(...KINDS),
      count: fc.integer({ min: 2, max: LENGTH_MAX }),
      // The reader may know a head of any earlier size.
      place: fc.nat(),
      other: fc.nat(),
      known: fc.nat(),
      // An outsider can only edit the file. An insider has the keys, and can also rebuild the hash chain.
      insider: fc.boolean(),
    });
    await fc.assert(
      fc.property(tampering, ({ kind, count, insider, ...draws }) => {
        const { chain, texts } = logs[count]!;
        const size = 2 + (draws.known % (count - 1));
        const at = draws.place % size;
        const other = (at + 1 + (draws.other % (size - 1))) % size;
        const changed = TAMPERINGS[kind](insider ? events[count]! : texts, at, other);
        const written = insider
          ? forged(changed as LogEvent[])
          : changed.map((each) => (typeof each === 'string' ? each : forged([each as LogEvent])[0]!));
        found.set(kind, (found.get(kind) ?? 0) + 1);
        return !verifyLog(hash, written, [headOf(chain, size).value]).holds;
      }),
      { numRuns: 10_000, seed: 6 },
    );
    expect([...found.keys()].sort()).toEqual([...KINDS].sort());
  });
});

describe('audit log verification without a trusted Merkle root', () => {
  it.each([
    ['an entry that was changed', (texts: string[]) => texts.with(2, texts[2]!.replace('"view":0', '"view":1')), 3],
    ['a deleted entry', (texts: string[]) => texts.toSpliced(2, 1), 2],
    ['a duplicate entry', (texts: string[]) => texts.toSpliced(2, 0, texts[2]!), 3],
    ['added white space', (texts: string[]) => texts.with(2, `${texts[2]!} `), 2],
    ['an unknown field', (texts: string[]) => texts.with(2, texts[2]!.replace('{', '{"a":1,')), 2],
    ['invalid JSON', (texts: string[]) => texts.with(2, '{'), 2],
  ])('reports where the hash chain breaks for %s', (_, change, index) => {
    expect(verifyLog(hash, change([...logOf(5).texts]))).toMatchObject({ holds: false, index });
  });
});
