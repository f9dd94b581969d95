import { invariant } from '@concordat/protocol';
import type { Basis } from '../callers';
import type { Failure } from '../results';
import type { AppParts } from './app-data';
import { SandboxFailure, type RunObserver } from './run-observer';
import type { Metered, Program, Sandbox } from './sandbox';
import { APP_BOUNDS } from './types';

/** Gives access to the sandbox, counts its work as steps, and reports its failures (Spec §19.4). */
export class AppRuntime {
  constructor(
    private readonly parts: AppParts,
    readonly basis: () => Pick<Basis, 'committee' | 'hash' | 'sandbox'>,
    readonly observer: () => RunObserver | undefined,
  ) {}

  /** Loads the deployed modules, so that no batch has to wait for that. It changes nothing. */
  preload(): void {
    const { sandbox } = this.basis();
    const deployed = this.parts.apps.all.filter(({ status }) => status === 'active');
    sandbox?.retain?.(deployed);
    for (const app of deployed) {
      try {
        sandbox?.inspect(app);
      } catch (cause) {
        // The member keeps running until a batch needs the sandbox.
        return this.observer()?.onFailure(new SandboxFailure(app.name, cause));
      }
    }
  }

  load(name: string, program: Program): ReturnType<Sandbox['inspect']>['outcome'] {
    return this.metered(name, (sandbox) => {
      sandbox.retain?.(this.parts.apps.all);
      return sandbox.inspect(program, this.observer()?.onLog);
    });
  }

  metered<Outcome>(app: string, run: (sandbox: Sandbox) => Metered<Outcome>): Outcome | Failure {
    const { sandbox } = this.basis();
    invariant(sandbox !== undefined, 'a state with applications needs a sandbox');
    try {
      const { outcome, instructions } = run(sandbox);
      this.parts.store.steps += Math.ceil(instructions / APP_BOUNDS.instructionsPerStep);
      return outcome;
    } catch (cause) {
      const failure = new SandboxFailure(app, cause);
      this.observer()?.onFailure(failure);
      throw failure;
    }
  }
}
