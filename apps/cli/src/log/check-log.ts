import { type LogHead, parseLogName } from '@concordat/audit-log';
import { type AcrossEpochs, type DecisionRefusal, type LogFile, type LogProof, verifyLogFile } from '@concordat/client';
import { type Genesis } from '@concordat/protocol';
import { primitivesOf, renderFields } from '@concordat/tooling';
import { type WitnessedHeads } from './witnesses';

/** The data against which a log is verified. None of it comes from the logger. */
export interface LogTrust {
  readonly genesis: Genesis;
  readonly across: AcrossEpochs;
  readonly witnessed?: WitnessedHeads | undefined;
  /** The head of an earlier export. */
  readonly earlier?: LogHead | undefined;
}

/** A valid log, with the numbers of entries that the members and an earlier export confirm. */
export interface CheckedLog extends LogProof {
  readonly witnessed?: number;
  readonly earlier?: number;
}

const invalid = (reason: string): DecisionRefusal => ({ holds: false, reason });

/** Verifies a log. With `mayBeOld`, the members may have witnessed later entries than the log contains. */
export function checkLog(log: LogFile, trust: LogTrust, mayBeOld = false): CheckedLog | DecisionRefusal {
  const { genesis, across, witnessed, earlier } = trust;
  const { log: name, size } = log.header.head.value;
  const { restores } = parseLogName(name);
  const heads = witnessed?.(name) ?? [];
  const own = heads.filter((head) => head.log === name && (!mayBeOld || head.size <= size));
  const verdict = verifyLogFile(log, genesis, primitivesOf(genesis), earlier ? [...own, earlier] : own, across);
  if (!verdict.holds) return verdict;
  const successor = heads[restores + 1];
  if (successor !== undefined && !mayBeOld)
    return invalid(`it is out of date: the members witnessed that it was restored as ${successor.log}`);
  if (witnessed !== undefined && restores > 0 && heads[restores] === undefined && !mayBeOld)
    return invalid(`it claims a restore that the members have not witnessed. If ${name} has just started, try again`);
  const pruned = [...own, earlier].find((head) => head !== undefined && head.size < verdict.oldest);
  if (pruned !== undefined)
    return invalid(
      `it cannot be compared with the known head of ${pruned.size} entries, because it begins at entry ${verdict.oldest}`,
    );
  // The members' heads replace the logger's record of them, so that the logger cannot understate a gap.
  const gaps = verdict.gaps?.map((gap) => ({ ...gap, ...heads.find((head) => head.log === gap.log) }));
  return {
    ...verdict,
    ...(gaps && { gaps }),
    ...(witnessed && { witnessed: own[0]?.size ?? 0 }),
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

/** Describes a valid log for people. */
export function describeLog(checked: CheckedLog): string {
  const { log, oldest, size, root, restores, archived } = checked;
  const headline =
    restores === undefined
      ? 'The log is valid.'
      : `The log is valid, but incomplete: it was restored with ${restores === 1 ? 'a gap' : `${restores} gaps`}.`;
  return `${headline}\n${renderFields([
    ['log', log],
    ['entries', `${oldest} to ${size - 1}`],
    ...(archived === undefined ? [] : [['archive', `${archived} earlier entries, each with a valid proof`] as const]),
    ['root', root],
    ['witnessed', describeWitnessed(checked)],
    ...gapFields(checked),
  ])}`;
}
