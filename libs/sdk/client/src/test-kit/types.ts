import type { AppModule, AppStore, DeployOptions, SwarmApp, UntypedModule } from '../apps/types';

/** The terms of a deployment in a test. Anybody may call. */
export type TestTerms = Pick<DeployOptions, 'quotaBytes' | 'sandbox'>;

/** The options of `testApp`. */
export interface TestAppOptions extends TestTerms {
  /** The application's name. Each stored key contains it, so it counts towards the quota. Default: `test`. */
  readonly name?: string | undefined;
  /** If true, costs and the output of `console` are not printed. `lastRun` still has them. */
  readonly quiet?: boolean | undefined;
}

/** The cost and the console output of a call, a query or a deployment, whether it succeeded or not. */
export interface TestRun {
  /** The work of the code and the store, as the members count it. */
  readonly steps: number;
  /** The charged instructions. They include a small overhead that does not count towards the limit. */
  readonly instructions: number;
  /** The limit of instructions for one call, or for loading the module. */
  readonly instructionsMax: number;
  /** One text for each use of `console`. Version 1 of the sandbox discards them. */
  readonly logs: readonly string[];
}

/** An application that runs in this process. Its own calls and queries have the `caller` null. */
export interface TestApp<Module extends AppModule = UntypedModule> extends Omit<SwarmApp<Module>, 'watch'> {
  /** The `time` of the next calls. It starts at 2026-01-01 UTC. As on a swarm, it cannot go back behind a call. */
  time: number;
  /** Reads and writes the data directly. The quota applies, but a list may have any length. */
  readonly store: AppStore;
  /** The latest call, query or deployment that passed the client's checks. */
  readonly lastRun: TestRun;
  /** Returns the same application for another `caller`. */
  as(caller: string | null): TestApp<Module>;
  /** Deploys the next version on the same data, and returns the application with its type. Omitted terms stay. */
  deploy<Next extends AppModule = Module>(code: string, terms?: TestTerms): Promise<TestApp<Next>>;
}
