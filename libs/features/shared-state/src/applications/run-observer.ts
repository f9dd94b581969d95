import { errorMessage } from '@concordat/protocol';
import { operationEntry, type OperationWith } from '../operations/table';
import type { StateOperation } from '../requests';
import type { LogListener } from './sandbox';

/** A request that runs a function of an application. */
export type CodeRequest = OperationWith<{ runsCode: true }>;

export const runsCode = (request: StateOperation): request is CodeRequest =>
  operationEntry(request.op).runsCode === true;

/** Lets a member measure the time that applications take. It cannot affect a result. */
export interface RunObserver {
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
