import { shortened, withoutControls } from '@concordat/tooling';

/** Excel reads a file as UTF-8 only if it starts with a byte order mark. */
export const CSV_START = '\ufeff';

/** Excel continues a cell of more than 32,767 characters in the next row, where the rest could be a formula. */
const CELL_LENGTH_MAX = 32_000;
/** Spreadsheets round longer numbers, such as the ticket ids of a successor swarm. */
const DIGITS_MAX = 15;

/** Text that a spreadsheet could turn into a formula, number, date or truth value, and text that starts with the mark. */
const CONVERTED = /^(?:[^\p{L}{[]|(?:true|false)\s*$|(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\W*\d)/iu;
/** Where the list separator is a semicolon, a spreadsheet starts a cell after each one, even between quotes. */
const BEFORE_FORMULA = /;(?=[\s"]*[=+\-@＝＋－＠])/gu;

/** The value of a cell. Null leaves it empty. */
export type Cell = string | number | Date | null;

function cellOf(value: Cell): string {
  if (value === null || value === '') return '';
  if (value instanceof Date) return value.toISOString();
  if (typeof value === 'number' && String(value).length <= DIGITS_MAX) return String(value);
  const text = shortened(withoutControls(String(value)).replace(BEFORE_FORMULA, ";'"), CELL_LENGTH_MAX);
  return `"${CONVERTED.test(text) ? "'" : ''}${text.replaceAll('"', '""')}"`;
}

/** Formats one row (RFC 4180). An apostrophe marks text that a spreadsheet would otherwise evaluate or convert. */
export const csvRow = (cells: readonly Cell[]): string => `${cells.map(cellOf).join(',')}\r\n`;
