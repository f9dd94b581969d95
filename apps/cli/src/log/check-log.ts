import { describeRange, type LogHead } from '@concordat/audit-log';
import { type LogHeader, type LogItem, LogVerifier, verdictOf } from '@concordat/client/internal';
import { type AcrossEpochs, CertificateError, type DecisionRefusal, type LogProof } from '@concordat/client/verify';
import { type Genesis } from '@concordat/protocol';
import { primitivesOf, renderFields } from '@concordat/tooling';
import { type OpenLog } from './open-log';
import { type WitnessedHeads } from './witnesses';

/** The data against which a log is verified. None of it comes from the logger. */
export interface LogTrust {
  readonly genesis: Genesis;
  readonly across: AcrossEpochs;
  readonly witnessed?: WitnessedHeads | undefined;
  /** Asks the same members for their current heads. */
  readonly askAgain?: (() => Promise<WitnessedHeads>) | undefined;
  /** The head of an earlier export. */
  readonly earlier?: LogHead | undefined;
}

/** A valid log, with the numbers of entries that the members and an earlier export confirm. */
export interface CheckedLog extends LogProof {
  readonly witnessed?: number;
  readonly earlier?: number;
}

/** Returns a verifier for one log. */
export const verifierFor = ({ genesis, across }: LogTrust): LogVerifier =>
  new LogVerifier(genesis, primitivesOf(genesis), across);

/** Converts the CertificateError of an invalid log into a verdict, and throws any other error again. */
export const refusalFor = (thrown: unknown): DecisionRefusal =>
  verdictOf(() => {
    throw thrown;
  });

/** Returns the members' head of a log, if it has one that covers at most `sizeMax` entries. */
export const witnessedHead = (name: string, { witnessed }: LogTrust, sizeMax = Infinity): LogHead | undefined =>
  witnessed?.(name).find(({ log, size }) => log === name && size <= sizeMax);

/** Returns the trusted heads that the entries of a log must match. */
export const knownHeads = (name: string, trust: LogTrust, sizeMax?: number): LogHead[] =>
  [witnessedHead(name, trust, sizeMax), trust.earlier].filter((head) => head !== undefined);

/**
 * The verification of an exported log. With `mayBeOld`, the members may have witnessed later entries than the log
 * contains. The constructor and the methods throw a CertificateError if the log is invalid.
 */
export class FileCheck {
  private readonly verifier: LogVerifier;

  constructor(
    private readonly header: LogHeader,
    private readonly trust: LogTrust,
    private readonly mayBeOld = false,
  ) {
    const { log, size } = header.head.value;
    this.verifier = verifierFor(trust);
    this.verifier.addHeader(header, knownHeads(log, trust, mayBeOld ? size : Infinity));
  }

  add(item: LogItem): void {
    this.verifier.add(item);
  }

  /** Passes the items on. The iteration ends without an error only if the whole log is valid. */
  *verified(items: Iterable<LogItem>): Generator<LogItem> {
    for (const item of items) {
      this.add(item);
      yield item;
    }
    this.finish();
  }

  finish(): CheckedLog {
    return confirmLog(this.verifier.finish(this.header), this.trust, this.mayBeOld);
  }
}

/** Performs a FileCheck, and returns the verdict. */
export const checkLog = ({ header, items }: OpenLog, trust: LogTrust, mayBeOld = false): CheckedLog | DecisionRefusal =>
  verdictOf(() => {
    const check = new FileCheck(header, trust, mayBeOld);
    for (const item of items) check.add(item);
    return check.finish();
  });

/** Completes the verification of a log whose entries match its `knownHeads`. Throws a CertificateError. */
export function confirmLog(verdict: LogProof, trust: LogTrust, mayBeOld = false): CheckedLog {
  const { witnessed, earlier } = trust;
  const { log: name, restores = 0 } = verdict;
  const heads = witnessed?.(name) ?? [];
  const own = witnessedHead(name, trust, mayBeOld ? verdict.size : Infinity);
  const successor = heads[restores + 1];
  if (successor !== undefined && !mayBeOld)
    throw new CertificateError(`it is out of date: the members witnessed that it was restored as ${successor.log}`);
  if (witnessed !== undefined && restores > 0 && heads[restores] === undefined && !mayBeOld)
    throw new CertificateError(
      `it claims a restore that the members have not witnessed. If ${name} has just started, try again`,
    );
  const pruned = [own, earlier].find((head) => head !== undefined && head.size < verdict.oldest);
  if (pruned !== undefined)
    throw new CertificateError(
      `it cannot be compared with the known head of ${pruned.size} entries, because it begins at entry ${verdict.oldest}`,
    );
  // The members' heads replace the logger's record of them, so that the logger cannot understate a gap.
  const gaps = verdict.gaps?.map((gap) => ({ ...gap, ...heads.find((head) => head.log === gap.log) }));
  return {
    ...verdict,
    ...(gaps && { gaps }),
    ...(witnessed && { witnessed: own?.size ?? 0 }),
    ...(earlier && { earlier: earlier.size }),
  };
}

function describeWitnessed({ witnessed }: CheckedLog): string {
  if (witnessed === undefined) return 'not checked: specify members with --witness';
  return witnessed === 0
    ? 'no: the members have no head of this log'
    : 'it matches the log head that the members witnessed';
}

function gapFields({ gaps = [], earlier = 0, oldest }: CheckedLog): [string, string][] {
  const fields = gaps.map(({ index, log, size }): [string, string] => [
    'gap',
    `at entry ${index}: the members had witnessed ${size} entries of ${log}, and those after the restored export are lost`,
  ]);
  const from = Math.max(oldest, earlier);
  const end = gaps.at(-1)?.index ?? 0;
  if (from < end)
    fields.push([
      'unconfirmed',
      `the members cannot confirm that entries ${from} to ${end - 1} are unchanged: pass your own copy of the export with --earlier`,
    ]);
  return fields;
}

function flawsOf({ restores, damaged_ranges: damaged = [] }: CheckedLog): string[] {
  return [
    ...(restores === undefined ? [] : [`it was restored with ${restores === 1 ? 'a gap' : `${restores} gaps`}`]),
    ...(damaged.length === 0 ? [] : ['damaged entries leave a gap']),
  ];
}

/** Returns the reasons why a valid log lacks entries. */
export const logOmissions = (checked: CheckedLog): string[] =>
  flawsOf(checked).map((flaw) => `the log is incomplete: ${flaw}.`);

/** Describes a valid log for people. */
export function describeLog(checked: CheckedLog): string {
  const { log, oldest, size, root, archived, damaged_ranges: damaged = [] } = checked;
  const flaws = flawsOf(checked);
  const headline =
    flaws.length === 0 ? 'The log is valid.' : `The log is valid, but incomplete: ${flaws.join(', and ')}.`;
  return `${headline}\n${renderFields([
    ['log', log],
    ['entries', `${oldest} to ${size - 1}`],
    ...(archived === undefined ? [] : [['archive', `${archived} earlier entries, each with a valid proof`] as const]),
    ['root', root],
    ['witnessed', describeWitnessed(checked)],
    ...gapFields(checked),
    ...damaged.map((range) => ['damaged', describeRange(range)] as const),
  ])}`;
}
