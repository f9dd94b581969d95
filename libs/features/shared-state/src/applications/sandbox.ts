import type { Failure } from '../results';
import type { SandboxVersion } from './types';

/** The code of an application. A sandbox may cache the evaluated module under its hash and version. */
export interface Program {
  readonly sha256: string;
  readonly code: string;
  /** Default: 1. */
  readonly sandbox?: SandboxVersion;
}

/** Returns the version of the sandbox for a deployment that names none. `before` is the application that it replaces. */
export function defaultSandbox(before: Pick<Program, 'sandbox'> | undefined, hasVersions: boolean): SandboxVersion {
  if (before !== undefined) return before.sandbox ?? 1;
  return hasVersions ? 2 : 1;
}

/** Receives the output of `console` in version 2. `level` is the name of the method, such as `log`. */
export type LogListener = (level: string, text: string) => void;

/** One run of an exported function. */
export interface SandboxCall {
  readonly kind: 'calls' | 'queries';
  readonly name: string;
  /** Valid JSON text. */
  readonly input: string;
  /** A client id, or null for a caller without a key. */
  readonly caller: string | null;
  /** The log time. Absent for a query. */
  readonly time?: number;
}

/** The data of one application during one call. Values are JSON text. Each method may throw a StoreRefusal. */
export interface SandboxStore {
  get(key: string): string | undefined;
  put(key: string, json: string): void;
  /** Returns true if the key existed. */
  delete(key: string): boolean;
  /** Returns the entries with the prefix that follow the key `after`, sorted by their UTF-8 bytes. */
  list(prefix: string, after?: string, limit?: number): (readonly [key: string, json: string])[];
}

/** Ends a call with a failure that the application cannot catch. */
export class StoreRefusal extends Error {
  constructor(readonly failure: Failure) {
    super(failure.reason);
  }
}

/** The outcome of a run, and the number of WebAssembly instructions that it is charged. */
export interface Metered<Outcome> {
  readonly outcome: Outcome | Failure;
  readonly instructions: number;
}

/**
 * Runs the code of applications (Spec §19.4). A result depends only on the arguments, and never on earlier runs. The
 * methods throw if the host fails, because other members may not fail in the same way.
 */
export interface Sandbox {
  /** Evaluates a module, and returns the names of its functions. */
  inspect(
    program: Program,
    onLog?: LogListener,
  ): Metered<{ readonly calls: readonly string[]; readonly queries: readonly string[] }>;
  /** Frees cached modules other than these, so that the next `inspect` evicts none of these. */
  retain?(deployed: readonly Program[]): void;
  /** Runs a function that `inspect` has listed. `output` is JSON text. */
  run(
    program: Program,
    call: SandboxCall,
    store: SandboxStore,
    onLog?: LogListener,
  ): Metered<{ readonly output: string }>;
}
