/** A search-and-replace edit of one source file. */
export interface Patch {
  /** The path relative to the repository's root. */
  readonly file: string;
  /** The text to replace. It must occur exactly once, so that rewriting the source cannot silently disable a mutant. */
  readonly find: string;
  readonly replace: string;
}

/**
 * Simulator runs that must detect a mutant. `runSchedule` runs with the seeds 1 to `max`, and at least one run must
 * violate one of `rules`.
 */
export interface SeedKiller {
  readonly kind: 'seeds';
  /** Options for `runSchedule`. Options that are omitted are derived from the seed. */
  readonly options: object;
  readonly max: number;
  /** Rule names, as the simulator's checkers report them. */
  readonly rules: readonly string[];
}

/** A spec file that must detect a mutant by failing an assertion. */
export interface TestKiller {
  readonly kind: 'test';
  /** The spec file's path relative to the repository's root. */
  readonly file: string;
  /** Limits the run of a slow file to one test. It is the title of the test itself, without its describe blocks. */
  readonly title?: string;
}

export type Killer = SeedKiller | TestKiller;

/** A deliberate bug that breaks one rule of the protocol. The tests must detect it. */
export interface Mutant {
  readonly name: string;
  /** The section of the specification that states the rule. */
  readonly section: string;
  /** A description of the rule that the mutant breaks. */
  readonly rule: string;
  readonly patches: readonly Patch[];
  /**
   * The tests or simulator runs that detect the mutant. Every entry must detect the mutant, independently of the
   * others.
   */
  readonly killers: readonly Killer[];
}

/** The result of running one test, or one set of simulator seeds, against a mutant or against the unpatched sources. */
export interface Outcome {
  /**
   * `killed`: a rule was violated or an assertion failed. `survived`: nothing was detected. `broken`: the mutant does
   * not build or load, or fails by accident (for example with a TypeError), which proves nothing.
   */
  readonly verdict: 'killed' | 'survived' | 'broken';
  /** The number of seeds that were run, or 1 for a test. */
  readonly seeds: number;
  /** The last seed that was run. Undefined if the mutant survived. */
  readonly seed?: number;
  readonly durationMs: number;
  readonly reason: string;
}

/** The result of one attempt to detect a mutant, with the mutant and the test or seeds that were run. */
export interface Kill extends Outcome {
  readonly mutant: Mutant;
  readonly killer: Killer;
  /** The key of a simulator killer in known-seeds.json. */
  readonly key: string | undefined;
}

/** Simulator runs that end at the first violation of one of `rules`. */
export interface SeedSearch {
  readonly options: object;
  readonly seeds: readonly number[];
  readonly rules: readonly string[] | 'any';
}

/** The result of one test. */
export interface TestResult {
  readonly title: string;
  readonly status: string;
  readonly durationMs: number;
  /** The message of the test's first failure, or an empty string. */
  readonly failure: string;
}
