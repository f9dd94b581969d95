import { JsonText } from '@concordat/protocol';
import Table from 'cli-table3';
import { escaped, inSignedOrder, withoutControls } from './displayed-text';

/** A table for people: `head` over `rows`, without colours. */
export function renderTable(head: readonly string[], rows: readonly (readonly unknown[])[]): string {
  const table = new Table({ head: [...head], style: { head: [], border: [], compact: true } });
  table.push(...rows.map((row) => row.map((cell) => cellText(cell))));
  return table.toString();
}

/** Names and values below each other, the values in one column. */
export function renderFields(fields: readonly (readonly [name: string, value: unknown])[]): string {
  const shown = fields.filter(([, value]) => value !== undefined);
  const width = Math.max(...shown.map(([name]) => name.length));
  return shown.map(([name, value]) => `${name.padEnd(width)}  ${cellText(value)}`).join('\n');
}

/** A value as people read it: text as it is, everything else as JSON. What somebody proposed as JSON is shown as it was written. */
export function cellText(value: unknown): string {
  if (value instanceof JsonText) return proposedText(value);
  if (typeof value === 'string') return printable(value);
  if (Array.isArray(value) && value.every((item) => typeof item === 'string')) {
    return value.length === 0 ? 'none' : printable(value.join(', '));
  }
  return value === undefined || value === null ? '-' : printable(JSON.stringify(value));
}

function proposedText(told: JsonText): string {
  const value = told.parse();
  // Quotes are left out where they are all that is.
  if (typeof value === 'string' && JSON.stringify(value) === told.text) return printable(value);
  // A line that begins anew over another one hides it.
  return inSignedOrder(told.text.replace(/\r(?!\n)|(?![\n\r\t])\p{Cc}/gu, escaped));
}

/** What comes from others may hold sequences that steer a terminal, or characters that reorder a line. */
const printable = (text: string): string => inSignedOrder(withoutControls(text));

/** A text in one line. Each run of white space is looked at once, however long somebody made it. */
export const oneLine = (text: string): string => text.replace(/\s+/g, (space) => (/[\r\n]/.test(space) ? ' ' : space));

/** `text` in at most `length` characters. */
export const shortened = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, length - 1)}…`;
