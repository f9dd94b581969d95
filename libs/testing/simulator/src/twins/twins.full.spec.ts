import { Trace } from '../trace';
import { createFixture } from './fixture';
import { runTwins } from './run-twins';
import {
  allScenarios,
  isApart,
  leadingCopy,
  mirrored,
  PARTITIONS,
  reducedScenarios,
  sideOf,
  type TwinScenario,
} from './scenario';
import { sweepTwins } from './sweep';

const count = (items: Iterable<unknown>): number => [...items].length;
const nameOf = (scenario: object): string => JSON.stringify(scenario);

/**
 * The number of rounds. `TWINS_ROUNDS=4 npx jest --selectProjects simulator --testPathPatterns twins/twins` runs one
 * more round.
 */
const ROUNDS = Number(process.env['TWINS_ROUNDS'] ?? 3);
/**
 * By default, only every fifth of the longest scenarios runs. `TWINS_STRIDE=1`, as in `npm run soak`, runs all of them.
 */
const STRIDE = Number(process.env['TWINS_STRIDE'] ?? 5);

describe('generation of network partition scenarios for Twins testing (one member runs as two copies)', () => {
  it('lists each two-way partition of five nodes exactly once', () => {
    expect(PARTITIONS).toHaveLength(16);
    expect(new Set(PARTITIONS).size).toBe(16);
    expect(PARTITIONS.every((partition) => sideOf(partition, 0) === 0)).toBe(true);
  });

  it.each([
    { rounds: 1, all: 64, reduced: 16 },
    { rounds: 2, all: 1024, reduced: 384 },
    { rounds: 3, all: 16_384, reduced: 7168 },
  ])(
    'skips scenarios that mirror another or never separate the two copies ($rounds successive partitions: $reduced of $all remain)',
    ({ rounds, all, reduced }) => {
      expect(count(allScenarios(rounds))).toBe(all);
      expect(count(reducedScenarios(rounds))).toBe(reduced);
      // Any of the 4 members can be the twin (the member that runs as two copies). For each choice there are 16^rounds
      // sequences of partitions. Of those, 8^rounds never separate the two copies and are skipped. Swapping the two
      // copies gives an equivalent scenario, which halves the count.
      expect(reduced).toBe((4 * (16 ** rounds - 8 ** rounds)) / 2);
    },
  );

  it('yields a sample in which every partition occurs in every round for each choice of duplicated member', () => {
    const places = (scenarios: readonly TwinScenario[]): Set<string> =>
      new Set(
        scenarios.flatMap(({ twin, rounds }) => rounds.map((partition, round) => [twin, round, partition].join())),
      );
    const all = [...reducedScenarios(ROUNDS)];
    expect(places(all.filter((_, index) => index % STRIDE === 0))).toEqual(places(all));
  });

  it('keeps only one of two scenarios that are identical except that the copies are swapped', () => {
    const kept = new Set([...reducedScenarios(2)].map(nameOf));
    for (const scenario of allScenarios(2)) {
      if (!isApart(scenario)) continue;
      expect([scenario, mirrored(scenario)].filter((one) => kept.has(nameOf(one)))).toHaveLength(1);
      expect(mirrored(mirrored(scenario))).toEqual(scenario);
      expect(leadingCopy(mirrored(scenario))).not.toBe(leadingCopy(scenario));
    }
  });
});

describe('Twins testing (one member runs as two copies)', () => {
  it('finds no invariant violation in scenarios of two successive partitions with protocol version 1', () => {
    const ground = createFixture('pbft', 1);
    const broken = [...reducedScenarios(2)].flatMap((scenario) => runTwins(scenario, undefined, ground).violations);
    expect(broken).toEqual([]);
  }, 120_000);

  it('finds no invariant violation in any scenario of two successive partitions, and gets the same trace when the copies are swapped', () => {
    const hashes = new Map<string, string>();
    let apart = 0;
    for (const scenario of allScenarios(2)) {
      const trace = new Trace();
      const { violations, figures } = runTwins(scenario, trace);
      expect({ scenario, violations }).toEqual({ scenario, violations: [] });
      hashes.set(nameOf(scenario), trace.hash);
      // If the two copies of a member are never separated by a partition, they send the same messages, so there is no
      // equivocation.
      if (!isApart(scenario)) expect(figures).toMatchObject({ conflictingProposals: 0, pairsReached: 0 });
    }
    for (const scenario of allScenarios(2)) {
      if (!isApart(scenario)) continue;
      apart++;
      expect(hashes.get(nameOf(mirrored(scenario)))).toBe(hashes.get(nameOf(scenario)));
    }
    expect(apart).toBe(2 * count(reducedScenarios(2)));
    // Check that different runs actually produce different hashes.
    expect(new Set(hashes.values()).size).toBeGreaterThan(apart / 4);
  }, 600_000);

  it.each(['pbft', 'hotstuff'] as const)(
    `finds no invariant violation in %s over ${String(ROUNDS)} successive partitions, and covers view changes and equivocation`,
    (engine) => {
      const counts = sweepTwins(ROUNDS, undefined, engine, STRIDE);
      expect(counts.failures).toEqual([]);
      expect(counts.scenarios).toBe(Math.ceil(count(reducedScenarios(ROUNDS)) / STRIDE));
      expect(counts.withViewChange).toBeGreaterThan(counts.scenarios / 2);
      expect(counts.withDecision).toBeGreaterThan(counts.scenarios / 2);
      expect(counts.withConflictingProposals).toBeGreaterThan(counts.scenarios / 4);
      // Conflicting messages reach one honest member in only some scenarios. The duplicated member leads only one view
      // in four. The bound is lower for HotStuff, where each vote is sent to only one member.
      expect(counts.withPairReached).toBeGreaterThan(counts.scenarios / (engine === 'pbft' ? 4 : 8));
      expect(counts.pairsProven).toBe(counts.pairsReached);
    },
    3_600_000,
  );
});
