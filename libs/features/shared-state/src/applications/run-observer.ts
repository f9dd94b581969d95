import { errorMessage } from '@concordat/protocol';
import { operationEntry, type OperationWith } from '../operations/table';
import type { StateOperation } from '../requests';
import type { Failure } from '../results';
import type { AppDetails } from './types';
import type { LogListener } from './sandbox';

/** A request that runs a function of an application. */
export type CodeRequest = OperationWith<{ runsCode: true }>;

export const runsCode = (request: StateOperation): request is CodeRequest =>
  operationEntry(request.op).runsCode === true;

/** Identifies an application. `created` differs after a removal and a new deployment under the same name. */
export type AppIdentity = Pick<AppDetails, 'name' | 'created'>;

/** How a call or query of a deployed application ended, also if it was refused before or after its function ran. */
export interface AppResult {
  readonly app: AppIdentity;
  readonly kind: 'call' | 'query';
  /** The work that counts towards the limits of a batch. */
  readonly steps: number;
  readonly error: Failure['error'] | undefined;
}

/** Lets a member measure the time that applications take. It cannot affect a result. */
export interface RunObserver {
  onResult?(result: AppResult): void;
  /** Called before a function of the code with this hash runs. The returned function then gets the steps of the run. */
  onRun(request: CodeRequest, sha256: string): (steps: number) => void;
  onFailure(failure: SandboxFailure): void;
  readonly onLog?: LogListener;
}

/** A failure of the host while it ran an application. Other members may not fail, so it is never a result. */
export class SandboxFailure extends Error {
  override readonly name = 'SandboxFailure';

  constructor(app: string, cause: unknown) {
    super(`the sandbox failed while it ran the application '${app}': ${errorMessage(cause)}`, {
      cause,
    });
  }
}
