import { REPLAY_WINDOW, ReplayFilter } from './replay-filter';

const ALICE = Uint8Array.of(1);
const BOB = Uint8Array.of(2);
const WINDOW = BigInt(REPLAY_WINDOW);

type Said = readonly ['status' | 'fetch', number | bigint];

/** Passes one sender's messages to the filter in order. Returns `taken` or the rejection code for each. */
function heard(guard: ReplayFilter, said: readonly Said[], sender = ALICE): string[] {
  return said.map(([kind, number]) => guard.take(sender, { kind, number: BigInt(number) })?.code ?? 'taken');
}

const rows: { name: string; said: Said[]; comes: string[] }[] = [
  {
    name: 'rejects a repeated message number as a replay',
    said: [
      ['status', 5],
      ['fetch', 6],
      ['fetch', 6],
      ['status', 5],
    ],
    comes: ['taken', 'taken', 'replayed', 'replayed'],
  },
  {
    name: 'accepts an out-of-order FETCH once',
    said: [
      ['fetch', 9],
      ['fetch', 7],
      ['fetch', 7],
    ],
    comes: ['taken', 'taken', 'replayed'],
  },
  {
    name: 'accepts a delayed STATUS after a newer FETCH, but not after a newer STATUS',
    said: [
      ['fetch', 9],
      ['status', 8],
      ['status', 7],
      ['status', 10],
    ],
    comes: ['taken', 'taken', 'redundant', 'taken'],
  },
  {
    name: 'rejects a message number below the replay window',
    said: [
      ['fetch', 1n + WINDOW],
      ['fetch', 1],
      ['fetch', 2],
    ],
    comes: ['taken', 'replayed', 'taken'],
  },
  {
    name: 'still rejects replays after a large jump in message numbers',
    said: [
      ['fetch', 3],
      ['fetch', 3n + 2n * WINDOW],
      ['fetch', 3],
      ['fetch', 3n + 2n * WINDOW],
      ['fetch', 2n + 2n * WINDOW],
    ],
    comes: ['taken', 'taken', 'replayed', 'replayed', 'taken'],
  },
];

it.each(rows)('the replay filter for peer messages $name', ({ said, comes }) =>
  expect(heard(new ReplayFilter(1n), said)).toEqual(comes),
);

it('the replay filter accepts exactly the unseen message numbers inside the replay window, in any order', () => {
  const guard = new ReplayFilter(1n);
  const taken = new Set<bigint>();
  let highest = 0n;
  // Generate message numbers that rise slowly with deterministic jitter. Some fall inside the replay window, and some
  // are too old.
  for (let step = 1n; step < 5_000n; step++) {
    const number = 100n + step / 3n + ((step * step * 7919n) % 97n) - 48n;
    const isTaken = guard.take(ALICE, { kind: 'fetch', number }) === undefined;
    expect([number, isTaken]).toEqual([number, !taken.has(number) && highest - number < WINDOW]);
    if (isTaken) taken.add(number);
    if (number > highest) highest = number;
  }
});

it('the replay filter tracks message numbers per sender, and gives outgoing messages ascending numbers', () => {
  const guard = new ReplayFilter(41n);
  expect(heard(guard, [['status', 5]])).toEqual(['taken']);
  expect(heard(guard, [['status', 5]], BOB)).toEqual(['taken']);
  expect([guard.next(), guard.next()]).toEqual([41n, 42n]);
});

it('after a restart, the replay filter rejects message numbers up to the highest one seen before', () => {
  const before = new ReplayFilter(1n);
  heard(before, [
    ['fetch', 20],
    ['status', 30],
  ]);
  const after = new ReplayFilter(1n, before.marks());
  expect(
    heard(after, [
      ['fetch', 29],
      ['status', 30],
      ['status', 31],
    ]),
  ).toEqual(['replayed', 'replayed', 'taken']);
});
