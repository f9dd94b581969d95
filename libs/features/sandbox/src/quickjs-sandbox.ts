import { invariant } from '@concordat/protocol';
import {
  APP_BOUNDS,
  isFailure,
  type Metered,
  type Program,
  type Sandbox,
  type SandboxCall,
  type SandboxStore,
} from '@concordat/shared-state';
import { readEngineFile } from './engine-file';
import { Interpreter, type LoadedModule } from './interpreter';
import type { Functions } from './messages';

/** Runs applications in QuickJS, which it loads at the first use (Spec §19.4). */
export class QuickJsSandbox implements Sandbox {
  private interpreter: Interpreter | undefined;
  /** The valid modules by hash, least recently used first. All deployed modules fit, so calls cannot force reloads. */
  private readonly modules = new Map<string, Metered<LoadedModule>>();

  constructor(private readonly createInterpreter: () => Interpreter) {}

  inspect(program: Program): Metered<Functions> {
    return this.withInterpreter((interpreter) => {
      const { outcome, instructions } = this.load(interpreter, program);
      return { outcome: isFailure(outcome) ? outcome : outcome.functions, instructions };
    });
  }

  run(program: Program, call: SandboxCall, store: SandboxStore): Metered<{ readonly output: string }> {
    return this.withInterpreter((interpreter) => {
      // A call is not charged for loading, because the caches of members differ.
      const { outcome } = this.load(interpreter, program);
      invariant(!isFailure(outcome), 'a deployed module must load again');
      return interpreter.run(outcome.image, call, store);
    });
  }

  private load(interpreter: Interpreter, { sha256, code }: Program): Metered<LoadedModule> {
    const loaded = this.modules.get(sha256) ?? interpreter.load(code);
    if (isFailure(loaded.outcome)) return loaded;
    this.modules.delete(sha256);
    this.modules.set(sha256, loaded);
    const [oldest = ''] = this.modules.keys();
    if (this.modules.size > APP_BOUNDS.applications) this.modules.delete(oldest);
    return loaded;
  }

  /** Wraps each failure of the host, because callers take a RangeError for invalid input. */
  private withInterpreter<Result>(action: (interpreter: Interpreter) => Result): Result {
    try {
      this.interpreter ??= this.createInterpreter();
      return action(this.interpreter);
    } catch (cause) {
      throw new Error(`this process cannot run an application: ${String(cause)}`, { cause });
    }
  }
}

/** The sandbox of this process. */
export const quickJsSandbox: Sandbox = new QuickJsSandbox(() => new Interpreter(readEngineFile()));
