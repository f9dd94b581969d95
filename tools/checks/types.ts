/** The run that includes a spec: `npm test`, the rest of `.ci/run`, or `.ci/full`. */
export type Tier = 'quick' | 'gate' | 'full';

/** One command of a test run. */
export interface Step {
  readonly name: string;
  /** The program and its arguments. `node` is the Node.js of the run, unless `node` names a version. */
  readonly command: readonly string[];
  readonly node?: string;
  /** Whether the command writes a Report to the file TEST_REPORT. Any other command counts as one test. */
  readonly reports?: boolean;
  /** Whether the step runs beside the later steps, at the lowest priority. It must not depend on real time. */
  readonly background?: boolean;
  /** The spec files that the command must run. */
  readonly specs?: readonly string[];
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
