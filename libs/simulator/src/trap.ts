import type { Append } from './append';
import { stepOfAppend, type ProtocolStep } from './protocol-steps';
import type { CrashPoint } from './schedule';

/** A crash, or a write that fails, waiting for its moment. */
export interface Trap {
  readonly point: Exclude<CrashPoint, 'now'> | 'write-error';
  /** It waits for something of that step. */
  readonly step: ProtocolStep | undefined;
  /** Ends the process. */
  readonly spring: () => void;
}

/** Thrown from a port of a process that has just crashed: its host goes no further than that call. */
export class ProcessEnded extends Error {
  override readonly name = 'ProcessEnded';
}

/** A failed write. A host that halts for it ends its process by `spring`. */
export class WriteError extends Error {
  constructor(readonly spring: () => void) {
    super('the write failed');
  }
}

/** The trap that is set at one member, if any. */
export class Traps {
  set: Trap | undefined;

  /** True when the disk is about to write, or the network has carried, what the trap waits for. */
  waitsFor(point: Trap['point'], what: readonly Append[] | ProtocolStep): boolean {
    if (this.set?.point !== point) return false;
    const { step } = this.set;
    if (step === undefined) return true;
    return typeof what === 'string' ? what === step : what.some((append) => stepOfAppend(append) === step);
  }

  /** Throws a ProcessEnded when the trap springs here. */
  pass(point: Trap['point'], what: readonly Append[] | ProtocolStep): void {
    if (!this.waitsFor(point, what)) return;
    this.set?.spring();
    throw new ProcessEnded();
  }

  /** The error that a write ends with, once; undefined where it succeeds. */
  failureOf(written: readonly Append[]): WriteError | undefined {
    const trap = this.set;
    if (trap === undefined || !this.waitsFor('write-error', written)) return undefined;
    this.set = undefined;
    return new WriteError(trap.spring);
  }
}
