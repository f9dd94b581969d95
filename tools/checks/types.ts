/** The run that includes a spec: `npm test`, the rest of `.ci/run`, or `.ci/full`. */
export type Tier = 'quick' | 'gate' | 'full';

/** One command of a test run. */
export interface Step {
  readonly name: string;
  /** The program and its arguments. `node` is the Node.js of the run. */
  readonly command: readonly string[];
  /** Whether the command writes a Report to the file TEST_REPORT. Any other command counts as one test. */
  readonly reports?: boolean;
  /** Whether the step runs beside the later steps, at the lowest priority. It must not depend on real time. */
  readonly background?: boolean;
  /** The spec files that the command must run. */
  readonly specs?: readonly string[];
}

/** The fields of an entry of tools/mutants/table that determine its inputs. */
export interface Mutant {
  readonly name: string;
  readonly patches: readonly { readonly file: string }[];
  readonly killers: readonly ({ readonly kind: 'test'; readonly file: string } | { readonly kind: 'seeds' })[];
}

/** The smallest unit of `.ci/full` that is selected, and whose pass is stored: a suite, a mutant or a script. */
export interface Check {
  readonly name: string;
  readonly group: string;
  /** The command, without the check's own argument. Checks with the same command run in one step. */
  readonly step: Step;
  /** The spec file of a suite. It is also the suite's argument. */
  readonly spec?: string;
  /** A mutant's name is its argument. */
  readonly mutant?: Mutant;
  /** The script of a check that is neither a suite nor a mutant. */
  readonly script?: string;
  /**
   * What the check runs: `sources` of its own project and the dependencies, the built `product`, or `everything`, which
   * includes the other tests.
   */
  readonly runs: 'sources' | 'product' | 'everything';
}

/** Checks of one group that run one after another. */
export interface Part {
  readonly name: string;
  readonly group: string;
  readonly checks: readonly Check[];
}

/** A project of the Nx graph. */
export interface Project {
  readonly name: string;
  readonly root: string;
  readonly tags: readonly string[];
  /** The project itself, and all projects that it imports directly or indirectly. */
  readonly closure: readonly string[];
  /** The paths outside the project that its tests read, as prefixes. */
  readonly readByTests: readonly string[];
}

/** The files of a checkout. All paths are relative to its root. */
export interface Workspace {
  readonly root: string;
  /** The time before the first file was read. */
  readonly readAtMs: number;
  readonly projects: readonly Project[];
  readonly hashes: ReadonlyMap<string, string>;
  /** The file in tools/mutants/table that defines each mutant. */
  readonly tableFiles: ReadonlyMap<string, string>;
}

/** The duration of a suite or a step. */
export interface Timing {
  readonly name: string;
  readonly wallMs: number;
  readonly cpuMs: number;
}

/** The result of one or more steps. */
export interface Report {
  readonly passed: number;
  readonly failed: number;
  /** The names of the failed tests or steps. */
  readonly failures: readonly string[];
  readonly suites: readonly Timing[];
  readonly steps: readonly Timing[];
}
