import { utf8Bytes } from '@concordat/protocol';
import {
  fail,
  isFailure,
  type Failure,
  type LogListener,
  type Metered,
  type SandboxCall,
  type SandboxStore,
} from '@concordat/shared-state';
import { CHARGES, crash, limitReached, SANDBOX_LIMITS, type Limits } from './limits';
import {
  callOutcome,
  decodeMessage,
  MODULE_NAME,
  moduleOutcome,
  respond,
  type Functions,
  type Message,
} from './messages';
import { PRELUDE } from './prelude';
import { DATA_END, functionsOf, importsOf, type Host, type QuickJs } from './quickjs-build';
import { BASE_IMAGE, PAGE_BYTES, type Image } from './wasm/guest-memory';
import { Machine } from './wasm/machine';

const SOURCE_TYPE = { script: 0, module: 1 } as const;
const PROMISE_PENDING = 0;

const ignore = (): void => undefined;
/** A module has no store while it is evaluated. */
const NO_STORE: SandboxStore = { get: crash, put: crash, delete: crash, list: crash };

/** A version of the sandbox. Its prelude returns `load`, `run`, `describe`, and `extraEntries` more values. */
interface Version {
  readonly prelude: string;
  readonly extraEntries: number;
  readonly limits: Limits;
}

const VERSION_1: Version = { prelude: PRELUDE, extraEntries: 0, limits: SANDBOX_LIMITS };

/** A module after its evaluation. */
export interface LoadedModule {
  readonly functions: Functions;
  readonly image: Image;
  /** True if the evaluation wrote to `console`. */
  readonly hasLogged: boolean;
}

/**
 * QuickJS with the prelude (Spec §19.4). Values are rarely freed, because the next run restores the memory. The order
 * of the calls into the engine determines the instruction counts, and is part of the protocol. This class is version 1,
 * and version 2 overrides its protected methods.
 */
export class Interpreter {
  readonly machine: Machine;
  protected readonly runtime: number;
  protected readonly extraEntries: readonly number[];
  protected onLog: LogListener = ignore;
  private readonly quickJs: QuickJs;
  private readonly context: number;
  private readonly prelude: Readonly<Record<'load' | 'run' | 'describe', number>>;
  /** The store of the current call. Undefined whenever the engine must not call the host. */
  private store: SandboxStore | undefined;

  constructor(
    instrumented: Uint8Array,
    private readonly version = VERSION_1,
  ) {
    const host: Host = {
      onCall: (argument) => this.onCall(argument),
      write: (address, bytes) => this.write(address, bytes),
    };
    this.machine = new Machine(instrumented, (memory) => importsOf(memory, host), version.limits);
    const quickJs = functionsOf(this.machine.exports);
    this.quickJs = quickJs;
    quickJs.initialize();
    this.runtime = quickJs.newRuntime();
    // Zero disables the engine's own stack limit, whose error an application could catch.
    quickJs.setMaxStackSize(this.runtime, 0);
    quickJs.enableModuleLoader(this.runtime, 0);
    this.context = quickJs.newContext(this.runtime, 0);
    const hostFunction = quickJs.newFunction(this.context, this.allocate(utf8Bytes('host')), 1, 0, 1);
    const entries = this.invoke(this.evaluate(version.prelude, 'prelude', SOURCE_TYPE.script), hostFunction);
    const entry = (index: number): number => quickJs.getElement(this.context, entries, index);
    this.prelude = { load: entry(0), run: entry(1), describe: entry(2) };
    this.extraEntries = Array.from({ length: version.extraEntries }, (_, index) => entry(3 + index));
    this.machine.memory.captureBase(DATA_END);
  }

  load(code: string, onLog?: LogListener): Metered<LoadedModule> {
    const { limits } = this.version;
    let hasLogged = false;
    this.store = this.version === VERSION_1 ? undefined : NO_STORE;
    this.onLog = (level, text) => {
      hasLogged = true;
      onLog?.(level, text);
    };
    return this.machine.run<LoadedModule>(BASE_IMAGE, 'module_instructions', () => {
      const exported = this.evaluate(code, MODULE_NAME, SOURCE_TYPE.module);
      if (this.quickJs.promiseState(this.context, exported) === PROMISE_PENDING)
        return fail('APP_ERROR', 'app_not_synchronous');
      const message = this.exceptionOf(exported) ?? this.ask(this.prelude.load, exported);
      const functions = this.conclude(moduleOutcome(message), message);
      if (isFailure(functions)) return functions;
      this.afterEvaluation?.();
      const image = this.machine.memory.capture();
      if (image.size * PAGE_BYTES > limits.module_bytes) throw limitReached('module_bytes', limits);
      return { functions, image, hasLogged };
    });
  }

  run(
    image: Image,
    call: SandboxCall,
    store: SandboxStore,
    onLog: LogListener = ignore,
  ): Metered<{ readonly output: string }> {
    // The input of an unordered query may contain an unpaired surrogate, which has no UTF-8 encoding.
    const input = call.input.replace(/\p{Cs}/gu, (unit) => JSON.stringify(unit).slice(1, -1));
    const request = `["${call.kind}.${call.name}",${JSON.stringify(call.caller)},${call.time ?? 'null'},${input}]`;
    this.store = store;
    this.onLog = onLog;
    try {
      return this.machine.run(image, 'instructions', () => {
        const refusal = this.checkInput?.(input);
        if (refusal !== undefined) return refusal;
        const message = this.ask(this.prelude.run, this.newString(request));
        return this.conclude(callOutcome(message), message);
      });
    } finally {
      this.store = undefined;
    }
  }

  protected afterEvaluation?(): void;
  protected checkInput?(input: string): Failure | undefined;

  /** Executes a request of the prelude. `values` is the address of the host function's arguments. */
  protected respond(values: number, store: SandboxStore): string | undefined {
    return respond(this.messageOf(values), store);
  }

  /** Promise jobs never run. Without this failure, the code after an `await` would be skipped silently. */
  protected conclude<Outcome extends object>(outcome: Outcome, _message: Message): Outcome | Failure {
    if (isFailure(outcome) || this.quickJs.isJobPending(this.runtime) === 0) return outcome;
    return fail('APP_ERROR', 'app_not_synchronous');
  }

  private onCall(argument: number): number {
    const store = this.store ?? crash();
    // The stack limit does not count the host's frames, so a corrupted engine must not recurse through the host.
    this.store = undefined;
    const response = this.respond(argument, store);
    const value = response === undefined ? 0 : this.newString(response);
    this.store = store;
    return value;
  }

  /** Calls a function of the prelude, and returns its message or that of its exception. */
  protected ask(entry: number, argument: number): Message {
    const result = this.invoke(entry, argument);
    return this.exceptionOf(result) ?? this.messageOf(result);
  }

  private exceptionOf(result: number): Message | undefined {
    const error = this.quickJs.resolveException(this.context, result);
    return error === 0 ? undefined : this.messageOf(this.invoke(this.prelude.describe, error));
  }

  private invoke(callee: number, argument: number): number {
    const list = this.allocate(Uint8Array.of(argument, argument >> 8, argument >> 16, argument >> 24));
    return this.quickJs.call(this.context, callee, this.quickJs.getUndefined(), 1, list);
  }

  private evaluate(code: string, name: string, type: number): number {
    const bytes = utf8Bytes(code);
    return this.quickJs.evaluate(
      this.context,
      this.allocate(bytes),
      bytes.length,
      this.allocate(utf8Bytes(name)),
      0,
      type,
    );
  }

  protected messageOf(value: number): Message {
    const address = this.quickJs.getString(this.context, value);
    const bytes = this.machine.memory.read(address);
    this.chargeFor(bytes);
    const message = decodeMessage(bytes);
    this.quickJs.freeCString(this.context, address);
    return message;
  }

  /** JSON text contains no NUL, which would end the string. */
  private newString(json: string): number {
    const address = this.allocate(utf8Bytes(json));
    const value = this.quickJs.newString(this.context, address);
    this.quickJs.free(address);
    return value;
  }

  private allocate(bytes: Uint8Array): number {
    const address = this.quickJs.malloc(bytes.length + 1);
    this.write(address, bytes);
    return address;
  }

  private write(address: number, bytes: Uint8Array): void {
    this.chargeFor(bytes);
    this.machine.memory.write(address, bytes);
  }

  private chargeFor(bytes: Uint8Array): void {
    this.machine.charge(CHARGES.text + bytes.length * CHARGES.textByte);
  }
}
