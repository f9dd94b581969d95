import { followsPlan, planNewView } from '@concordat/consensus';
import { weightedCommittee } from '@concordat/consensus/testing';
import { hasRequiredEntries } from '@concordat/evidence';
import {
  asciiBytes,
  Committee,
  digest,
  epoch,
  memberIndex,
  NULL_DIGEST,
  portableHash,
  sequence,
  view,
  ZERO_DIGEST,
  type CheckpointCertificate,
  type Digest,
  type NewViewEntry,
  type PreparedCertificate,
  type Sequence,
  type ViewChange,
} from '@concordat/protocol';
import * as fc from 'fast-check';

/** The checkpoint interval. It is small, so that different members' certificates are often for the same sequence. */
const INTERVAL = 4;
const WINDOW = 2 * INTERVAL;
const VIEWS = 4;

const digestOf = (text: string): Digest => digest(portableHash(asciiBytes(text)).toHex());

/**
 * Returns the only digest that honest members can prepare in a given view and sequence. One in three results is the
 * null digest.
 */
const preparedIn = (inView: number, at: number): Digest =>
  (inView + at) % 3 === 0 ? NULL_DIGEST : digestOf(`${String(inView)} ${String(at)}`);

const stableAt = (at: number): CheckpointCertificate => ({
  sequence: sequence(at),
  content: { stateDigest: ZERO_DIGEST, boundary: sequence(0), nextTableHash: ZERO_DIGEST },
  signatures: [],
});

/**
 * The content of one member's VIEW-CHANGE. `checkpoints` is the number of checkpoint intervals from the start of the
 * epoch to the member's stable checkpoint. `views` describes the sequences after that checkpoint.
 */
interface Said {
  readonly checkpoints: number;
  /** For each sequence in the window, the view in which it was prepared, or undefined. */
  readonly views: readonly (number | undefined)[];
}

const said: fc.Arbitrary<Said> = fc.record({
  checkpoints: fc.nat({ max: 2 }),
  views: fc.array(fc.option(fc.nat({ max: VIEWS - 1 }), { nil: undefined, freq: 2 }), { maxLength: WINDOW }),
});

function viewChangeOf(base: number, { checkpoints, views }: Said, sender: number, liar = ''): ViewChange {
  const stable = base + checkpoints * INTERVAL;
  const prepared = views.flatMap((inView, index): PreparedCertificate[] => {
    if (inView === undefined) return [];
    const at = stable + 1 + index;
    const what = liar === '' ? preparedIn(inView, at) : digestOf(`${liar} ${String(at)}`);
    const signatures = { leaderSignature: new Uint8Array(0), signatures: [] };
    return [{ view: view(inView), sequence: sequence(at), digest: what, ...signatures }];
  });
  return {
    kind: 'viewChange',
    epoch: 0 as ViewChange['epoch'],
    view: view(VIEWS),
    sequence: sequence(0),
    digest: ZERO_DIGEST,
    sender: memberIndex(sender),
    stable: checkpoints === 0 ? undefined : stableAt(stable),
    prepared,
  };
}

/** Base sequences of epochs. The first epoch starts at 0, and later epochs start at a checkpoint. */
const bases = fc.nat({ max: 5 }).map((count) => (count * INTERVAL) as Sequence);
const members = fc.array(said, { minLength: 1, maxLength: 7 });

type Entries = readonly NewViewEntry[];

const entryAt = (at: number, what: Digest): NewViewEntry => ({
  sequence: at as Sequence,
  digest: what,
  signature: new Uint8Array(0),
});

/** Ways in which a Byzantine leader can alter an existing entry of its NEW-VIEW. `view` is an arbitrary view. */
const CHANGES: readonly ((entries: Entries, at: number, entry: NewViewEntry, view: number) => Entries)[] = [
  (entries, at) => entries.toSpliced(at, 1),
  (entries, at, entry) => entries.toSpliced(at, 0, entry),
  (entries, at, entry) => entries.with(at, { ...entry, digest: NULL_DIGEST }),
  (entries, at, entry, inView) => entries.with(at, { ...entry, digest: preparedIn(inView, entry.sequence) }),
  (entries, at, entry) => entries.with(at, { ...entry, sequence: (entry.sequence + 1) as Sequence }),
  (entries) => entries.toReversed(),
  (entries) => [...entries, entryAt((entries.at(-1)?.sequence ?? 0) + 1, NULL_DIGEST)],
  (entries) => [entryAt((entries[0]?.sequence ?? 1) - 1, NULL_DIGEST), ...entries],
];

const changes = fc
  .record({ change: fc.constantFrom(...CHANGES), place: fc.nat({ max: 2 * WINDOW }), inView: fc.nat({ max: VIEWS }) })
  .map(({ change, place, inView }) => (entries: Entries): Entries => {
    const at = place % Math.max(entries.length, 1);
    const entry = entries[at];
    return entry === undefined ? [entryAt(place, preparedIn(inView, place))] : change(entries, at, entry, inView);
  });

const UNEQUAL = weightedCommittee([3, 2, 2, 2, 2, 1, 1], { f: 1, checkpointInterval: INTERVAL, protocol: 2 });
const committeeAt = (base: Sequence): Committee =>
  new Committee({ ...UNEQUAL.table, epoch: epoch(base === 0 ? 0 : 1), baseSequence: base }, portableHash);

const plannedFor = (viewChanges: readonly ViewChange[], base: Sequence): Entries =>
  planNewView(viewChanges, committeeAt(base)).entries.map((entry) => entryAt(entry.sequence, entry.digest));

describe("the NEW-VIEW check that proves a PBFT leader's misbehaviour", () => {
  it("gives the same verdict as the consensus engine's own validation for correct and for tampered NEW-VIEW entries", async () => {
    const seen = { right: 0, wrong: 0 };
    const starts = fc.tuple(bases, members, fc.array(changes, { maxLength: 2 }));
    await fc.assert(
      fc.property(starts, ([base, all, changed]) => {
        const viewChanges = all.map((one, sender) => viewChangeOf(base, one, sender));
        const plan = planNewView(viewChanges, committeeAt(base));
        const entries = changed.reduce((sum, change) => change(sum), plannedFor(viewChanges, base));
        const follows = followsPlan(entries, plan);
        seen[follows ? 'right' : 'wrong']++;
        expect(hasRequiredEntries(entries, viewChanges, committeeAt(base))).toBe(follows);
      }),
      { numRuns: 3000 },
    );
    expect(Math.min(seen.right, seen.wrong)).toBeGreaterThan(500);
  });

  it("gives the same verdict as the consensus engine's own validation if a NEW-VIEW is not computed from the VIEW-CHANGEs that it lists", async () => {
    await fc.assert(
      fc.property(bases, members, members, (base, named, taken) => {
        const [a, b] = [named, taken].map((all) => all.map((one, sender) => viewChangeOf(base, one, sender)));
        const entries = plannedFor(b ?? [], base);
        const plan = planNewView(a ?? [], committeeAt(base));
        expect(hasRequiredEntries(entries, a ?? [], committeeAt(base))).toBe(followsPlan(entries, plan));
      }),
      { numRuns: 2000 },
    );
  });

  it('never accuses an honest leader, even if more than f members lie about prepared batches', async () => {
    await fc.assert(
      fc.property(bases, members, members, (base, honest, liars) => {
        const viewChanges = [
          ...honest.map((one, sender) => viewChangeOf(base, one, sender)),
          ...liars.map((one, index) => viewChangeOf(base, one, honest.length + index, `liar ${String(index)}`)),
        ];
        for (const order of [viewChanges, [...viewChanges].reverse()])
          expect(hasRequiredEntries(plannedFor(order, base), viewChanges, committeeAt(base))).toBe(true);
      }),
      { numRuns: 1000 },
    );
  });

  it("gives the same verdict as the consensus engine's own validation if VIEW-CHANGEs also report their senders' latest votes", async () => {
    const vote = fc.record({
      view: fc.nat({ max: VIEWS - 1 }),
      name: fc.constantFrom('a', 'a', 'a', 'a', 'b', 'null'),
    });
    const voter = fc.tuple(said, fc.array(vote, { minLength: 3, maxLength: WINDOW }));
    let byVotes = 0;
    await fc.assert(
      fc.property(bases, fc.array(voter, { minLength: 4, maxLength: 7 }), changes, (base, all, change) => {
        const plain = all.map(([one], sender) => viewChangeOf(base, { ...one, checkpoints: 0 }, sender));
        const viewChanges = plain.map((message, sender) => ({
          ...message,
          votes: all[sender]![1].map((each, index) => ({
            view: view(each.view),
            sequence: sequence(base + 1 + index),
            digest: each.name === 'null' ? NULL_DIGEST : digestOf(each.name),
          })),
        }));
        const [committee, entries] = [committeeAt(base), plannedFor(viewChanges, base)];
        const plan = planNewView(viewChanges, committee);
        expect(hasRequiredEntries(entries, viewChanges, committee)).toBe(true);
        for (const other of [change(entries), plannedFor(plain, base)])
          expect(hasRequiredEntries(other, viewChanges, committee)).toBe(followsPlan(other, plan));
        if (!followsPlan(plannedFor(plain, base), plan)) byVotes++;
      }),
      { numRuns: 2000, seed: 21 },
    );
    expect(byVotes).toBeGreaterThan(300);
  });
});
