import {
  validateGrowth,
  validateHead,
  readGrowth,
  type HeadBasis,
  type LogHead,
  logName,
  parseLogName,
} from '@concordat/audit-log';
import { refuse, type Refusal } from '@concordat/protocol';
import {
  isId,
  LayoutError,
  type Digest,
  type Millis,
  type Reader,
  type Sequence,
  type Signer,
  type Writer,
} from '@concordat/protocol';

/** The latest head of an audit log that the members have verified and ordered. */
export interface WitnessedHead extends LogHead {
  /** The sequence at which the members ordered this head. */
  readonly sequence: Sequence;
}

/** A request of category `log_head` that is being executed. */
export interface HeadExecution {
  readonly signer: Signer;
  readonly value: Uint8Array;
  /** The log time at execution. */
  readonly time: Millis;
  readonly sequence: Sequence;
}

/** A read-only view of the audit log heads that the members have ordered. */
export interface LogHeadsView {
  /** All heads, sorted by log name. */
  readonly all: readonly WitnessedHead[];
  /**
   * Returns the reason why the request would be rejected if it were executed now, or undefined if it would be accepted.
   */
  refusalOf(execution: HeadExecution): Refusal | undefined;
}

/**
 * The maximum number of audit logs. A log is never removed from the state, because its history could then be rewritten
 * without detection. Only loggers that an operator appoints can add a log.
 */
export const LOGS_MAX = 256;
const HEAD_BYTES_MIN = 1 + 1 + 8 + 32 + 8;

/**
 * The replicated state that stores the latest head of each audit log (Spec §12.6). A new head must extend the stored
 * head. Members therefore never accept a log whose history was changed, even by an attacker who has the logger's
 * signing key.
 */
export class LogHeads implements LogHeadsView {
  private readonly byLog: Map<string, WitnessedHead>;

  /**
   * `basis` contains the epoch's operators and guards. `known` are the heads carried over from the
   * previous epoch.
   */
  constructor(
    private readonly basis: HeadBasis & { readonly hasTableGuards: boolean },
    known: readonly WitnessedHead[] = [],
  ) {
    this.byLog = new Map(known.map((head) => [head.log, head]));
  }

  get all(): readonly WitnessedHead[] {
    return [...this.byLog.values()].sort((a, b) => (a.log < b.log ? -1 : 1));
  }

  /** Executes one request of category `log_head`. Returns a refusal, or undefined if the request is accepted. */
  execute(execution: HeadExecution): Refusal | undefined {
    const head = this.validate(execution);
    if ('refused' in head) return head;
    this.byLog.set(head.log, head);
    return undefined;
  }

  refusalOf(execution: HeadExecution): Refusal | undefined {
    const head = this.validate(execution);
    return 'refused' in head ? head : undefined;
  }

  /** Appends the canonical encoding of all heads. */
  write(writer: Writer): void {
    writer.u16(this.byLog.size);
    for (const { log, size, root, sequence } of this.all)
      writer
        .text(log)
        .u64(size)
        .digest(root as Digest)
        .u64(sequence);
  }

  /**
   * Restores the output of `write` into a new instance. Throws a LayoutError on malformed input; the caller must then
   * discard the instance.
   */
  read(reader: Reader): void {
    for (let left = reader.count(LOGS_MAX, HEAD_BYTES_MIN); left > 0; left--) {
      const log = reader.text(63);
      if (!isId(log) || this.byLog.has(log)) throw new LayoutError(`invalid or duplicate log name: ${log}`);
      this.byLog.set(log, { log, size: reader.u64(), root: reader.digest(), sequence: reader.u64() as Sequence });
    }
  }

  /** Readers find a logger's restores by counting its logs, so the logs must be consecutive, and only the last grows. */
  private validateRestores(log: string): string | undefined {
    if (this.basis.hasRestoredLogs !== true) return undefined;
    const { logger, restores } = parseLogName(log);
    const next = logName({ logger, restores: restores + 1 });
    if (this.byLog.has(next)) return `the log ${log} has ended: it was restored as ${next}`;
    if (restores === 0) return undefined;
    const previous = logName({ logger, restores: restores - 1 });
    return this.byLog.has(previous) ? undefined : `the log ${log} cannot begin: no head of ${previous} is witnessed`;
  }

  private validate({ signer, value, time, sequence }: HeadExecution): WitnessedHead | Refusal {
    // Only gateways may submit log heads, because a gateway verifies a head before submitting it. If clients could
    // submit heads, any client could make all members waste time on invalid signatures.
    if (signer.kind !== 'gateway') return refuse('only gateways may submit log heads');
    const growth = readGrowth(value, !this.basis.hasTableGuards);
    if (typeof growth === 'string') return refuse(growth);
    const { head, appointment, proof } = growth;
    const last = this.byLog.get(head.value.log);
    if (last === undefined && this.byLog.size >= LOGS_MAX)
      return refuse(`the limit of ${String(LOGS_MAX)} audit logs is reached`);
    if (last?.size === head.value.size) return refuse('the log has no new entries since the last witnessed head');
    const error =
      this.validateRestores(head.value.log) ??
      (last && validateGrowth(this.basis.hash, last, head.value, proof)) ??
      validateHead(head, appointment, this.basis, time);
    return error === undefined ? { ...head.value, sequence } : refuse(error);
  }
}
