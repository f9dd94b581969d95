import { cellText } from '@concordat/tooling';
import { type Booking } from './ledger';

/** The result of one step on one side (with or without tickets). */
export interface Column {
  /** Human-readable lines that describe what happened. */
  readonly lines: readonly string[];
  /** The entries in this side's ledger for the step's invoice. Null if the step makes no payment on this side. */
  readonly bookings: readonly Booking[] | null;
}

/** The result of one step of the demo. */
export interface StepReport {
  readonly title: string;
  readonly invoice: number;
  readonly without: Column;
  readonly with: Column;
  /** Machine-readable observations other than the ledgers. */
  readonly seen: Readonly<Record<string, unknown>>;
  /** True if the step had the expected result. */
  readonly holds: boolean;
}

const INDENT = '   ';
/** The column widths. With the indent and the separator, a row is 100 characters wide. */
const WIDTHS = { without: 42, with: 52 };

export const money = (cents: number): string => (cents / 100).toLocaleString('en-US', { minimumFractionDigits: 2 });

function ledgerText(invoice: number, bookings: readonly Booking[]): string {
  if (bookings.length === 0) return `invoice ${invoice} not paid`;
  const times = ['once', 'twice'][bookings.length - 1] ?? `${bookings.length} times`;
  return `invoice ${invoice} paid ${times} (${bookings.map(({ amount }) => money(amount)).join(' + ')})`;
}

function wrapped(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of cellText(text).split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(last === undefined ? word : `  ${word}`);
  }
  return lines;
}

const row = (left: string, right: string): string => `${INDENT}${left.padEnd(WIDTHS.without)} | ${right}`.trimEnd();

/** The header row of the two columns. */
export const HEAD = row('WITHOUT TICKETS', 'WITH TICKETS');

/** Formats a step in two columns, with the two ledgers in the last row. */
export function describeStep(step: StepReport, number: number): string {
  const linesOf = (side: keyof typeof WIDTHS): string[] =>
    step[side].lines.flatMap((line) => wrapped(line, WIDTHS[side]));
  const ledgerOf = ({ bookings }: Column): string =>
    bookings === null ? '' : `=> ${ledgerText(step.invoice, bookings)}`;
  const [left, right] = [linesOf('without'), linesOf('with')];
  return [
    `${number}. ${step.title}`,
    ...Array.from({ length: Math.max(left.length, right.length) }, (_, at) => row(left[at] ?? '', right[at] ?? '')),
    ...(step.with.bookings === null ? [] : [row(ledgerOf(step.without), ledgerOf(step.with))]),
    ...(step.holds ? [] : [`${INDENT}THIS STEP FAILED.`]),
  ].join('\n');
}
