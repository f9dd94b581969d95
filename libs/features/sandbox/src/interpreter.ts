import { utf8Bytes } from '@concordat/protocol';
import {
  fail,
  isFailure,
  type Failure,
  type Metered,
  type SandboxCall,
  type SandboxStore,
} from '@concordat/shared-state';
import { CHARGES, crash, limitReached, SANDBOX_LIMITS } from './limits';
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

/** A module after its evaluation. */
export interface LoadedModule {
  readonly functions: Functions;
  readonly image: Image;
}

/**
 * QuickJS with the prelude (Spec §19.4). Values are rarely freed, because the next run restores the memory. The order
 * of the calls into the engine determines the instruction counts, and is part of the protocol.
 */
export class Interpreter {
  readonly machine: Machine;
  private readonly quickJs: QuickJs;
  private readonly runtime: number;
  private readonly context: number;
  private readonly prelude: Readonly<Record<'load' | 'run' | 'describe', number>>;
  /** The store of the current call. Undefined whenever the engine must not call the host. */
  private store: SandboxStore | undefined;

  constructor(instrumented: Uint8Array) {
    const host: Host = {
      onCall: (argument) => this.onCall(argument),
      write: (address, bytes) => this.write(address, bytes),
    };
    this.machine = new Machine(instrumented, (memory) => importsOf(memory, host));
    const quickJs = functionsOf(this.machine.exports);
    this.quickJs = quickJs;
    quickJs.initialize();
    this.runtime = quickJs.newRuntime();
    // Zero disables the engine's own stack limit, whose error an application could catch.
    quickJs.setMaxStackSize(this.runtime, 0);
    quickJs.enableModuleLoader(this.runtime, 0);
    this.context = quickJs.newContext(this.runtime, 0);
    const hostFunction = quickJs.newFunction(this.context, this.allocate(utf8Bytes('host')), 1, 0, 1);
    const entries = this.invoke(this.evaluate(PRELUDE, 'prelude', SOURCE_TYPE.script), hostFunction);
    const entry = (index: number): number => quickJs.getElement(this.context, entries, index);
    this.prelude = { load: entry(0), run: entry(1), describe: entry(2) };
    this.machine.memory.captureBase(DATA_END);
  }

  load(code: string): Metered<LoadedModule> {
    return this.machine.run<LoadedModule>(BASE_IMAGE, 'module_instructions', () => {
      const exported = this.evaluate(code, MODULE_NAME, SOURCE_TYPE.module);
      if (this.quickJs.promiseState(this.context, exported) === PROMISE_PENDING)
        return fail('APP_ERROR', 'app_not_synchronous');
      const message = this.exceptionOf(exported) ?? this.ask(this.prelude.load, exported);
      const functions = this.unlessPending(moduleOutcome(message));
      if (isFailure(functions)) return functions;
      const image = this.machine.memory.capture();
      if (image.size * PAGE_BYTES > SANDBOX_LIMITS.module_bytes) throw limitReached('module_bytes');
      return { functions, image };
    });
  }

  run(image: Image, call: SandboxCall, store: SandboxStore): Metered<{ readonly output: string }> {
    // The input of an unordered query may contain an unpaired surrogate, which has no UTF-8 encoding.
    const input = call.input.replace(/\p{Cs}/gu, (unit) => JSON.stringify(unit).slice(1, -1));
    const request = `["${call.kind}.${call.name}",${JSON.stringify(call.caller)},${call.time ?? 'null'},${input}]`;
    this.store = store;
    try {
      return this.machine.run(image, 'instructions', () =>
        this.unlessPending(callOutcome(this.ask(this.prelude.run, this.newString(request)))),
      );
    } finally {
      this.store = undefined;
    }
  }

  /** Promise jobs never run. Without this failure, the code after an `await` would be skipped silently. */
  private unlessPending<Outcome extends object>(outcome: Outcome): Outcome | Failure {
    if (isFailure(outcome) || this.quickJs.isJobPending(this.runtime) === 0) return outcome;
    return fail('APP_ERROR', 'app_not_synchronous');
  }

  private onCall(argument: number): number {
    const store = this.store ?? crash();
    // The stack limit does not count the host's frames, so a corrupted engine must not recurse through the host.
    this.store = undefined;
    const response = respond(this.messageOf(argument), store);
    const value = response === undefined ? 0 : this.newString(response);
    this.store = store;
    return value;
  }

  /** Calls a function of the prelude, and returns its message or that of its exception. */
  private ask(entry: number, argument: number): Message {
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

  private messageOf(value: number): Message {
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
