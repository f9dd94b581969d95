import { invariant, utf8Length } from '@concordat/protocol';
import {
  APP_BOUNDS,
  fail,
  isFailure,
  type LogListener,
  type Metered,
  type Program,
  type Sandbox,
  type SandboxCall,
  type SandboxStore,
  type SandboxVersion,
} from '@concordat/shared-state';
import { readEngineFile } from './engine-file';
import { Interpreter, type LoadedModule } from './interpreter';
import type { Functions } from './messages';
import { Interpreter2 } from './version-2/interpreter';

/** The number of cached modules that are not deployed, such as those of pending changes. */
export const SPARE_MODULES = 4;

const keyOf = ({ sandbox = 1, sha256 }: Program): string => `${sandbox} ${sha256}`;

/** Runs applications in QuickJS, which it loads at the first use of each version (Spec §19.4). */
export class QuickJsSandbox implements Sandbox {
  private readonly interpreters: Partial<Record<SandboxVersion, Interpreter>> = {};
  /** The valid modules, least recently used first. All deployed modules fit, so calls cannot force reloads. */
  private readonly modules = new Map<string, Metered<LoadedModule>>();

  constructor(private readonly createInterpreter: (version: SandboxVersion) => Interpreter) {}

  inspect(program: Program, onLog?: LogListener): Metered<Functions> {
    const max = APP_BOUNDS.codeBytes;
    if (program.sandbox !== 2 && utf8Length(program.code) > max)
      return { outcome: fail('APP_LIMIT', 'app_code_too_large', { max }), instructions: 0 };
    return this.withInterpreter(program, (interpreter) => {
      const cached = this.modules.get(keyOf(program))?.outcome;
      // A listener gets the output of the module's top level also if the module was loaded before.
      if (onLog && cached && !isFailure(cached) && cached.hasLogged) this.modules.delete(keyOf(program));
      const { outcome, instructions } = this.load(interpreter, program, onLog);
      return { outcome: isFailure(outcome) ? outcome : outcome.functions, instructions };
    });
  }

  run(
    program: Program,
    call: SandboxCall,
    store: SandboxStore,
    onLog?: LogListener,
  ): Metered<{ readonly output: string }> {
    return this.withInterpreter(program, (interpreter) => {
      // A call is not charged for loading, because the caches of members differ.
      const { outcome } = this.load(interpreter, program);
      invariant(!isFailure(outcome), 'a deployed module must load again');
      return interpreter.run(outcome.image, call, store, onLog);
    });
  }

  retain(deployed: readonly Program[]): void {
    const keys = new Set(deployed.map(keyOf));
    const others = [...this.modules.keys()].filter((key) => !keys.has(key));
    // One place stays free for the next module.
    for (const key of others.slice(0, 1 - SPARE_MODULES)) this.modules.delete(key);
  }

  private load(interpreter: Interpreter, program: Program, onLog?: LogListener): Metered<LoadedModule> {
    const key = keyOf(program);
    const loaded = this.modules.get(key) ?? interpreter.load(program.code, onLog);
    if (isFailure(loaded.outcome)) return loaded;
    this.modules.delete(key);
    this.modules.set(key, loaded);
    const [oldest = ''] = this.modules.keys();
    if (this.modules.size > APP_BOUNDS.applications + SPARE_MODULES) this.modules.delete(oldest);
    return loaded;
  }

  /** Wraps each failure of the host, because callers take a RangeError for invalid input. */
  private withInterpreter<Result>({ sandbox = 1 }: Program, action: (interpreter: Interpreter) => Result): Result {
    try {
      return action((this.interpreters[sandbox] ??= this.createInterpreter(sandbox)));
    } catch (cause) {
      throw new Error(`this process cannot run an application: ${String(cause)}`, { cause });
    }
  }
}

/** The sandbox of this process. */
export const quickJsSandbox: Sandbox = new QuickJsSandbox(
  (version) => new (version === 1 ? Interpreter : Interpreter2)(readEngineFile()),
);
