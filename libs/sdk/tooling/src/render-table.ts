import stringWidth from 'string-width';
import { cellText } from './table';

/** Returns the number of terminal columns that a line takes. Measuring is slow, and printable ASCII does not need it. */
const widthOf = (line: string): number => (/^[ -~]*$/.test(line) ? line.length : stringWidth(line));

/** Splits a row into the lines of its cells. */
function linesOf(row: readonly string[]): string[][] {
  const cells = row.map((cell) => cell.split('\n'));
  const height = Math.max(...cells.map((lines) => lines.length));
  return Array.from({ length: height }, (_, index) => cells.map((lines) => lines[index] ?? ''));
}

/** Renders a text table without colours, in time that is linear in the number of rows. */
export function renderTable(head: readonly string[], rows: readonly (readonly unknown[])[]): string {
  const body = rows.flatMap((row) => linesOf(row.map((cell) => cellText(cell))));
  const widths = head.map((title, column) =>
    body.reduce((width, cells) => Math.max(width, widthOf(cells[column] ?? '')), widthOf(title)),
  );
  const border = (left: string, middle: string, right: string): string =>
    left + widths.map((width) => '─'.repeat(width + 2)).join(middle) + right;
  const padded = (width: number, cell = ''): string => cell + ' '.repeat(width - widthOf(cell));
  const line = (cells: readonly string[]): string =>
    `│ ${widths.map((width, column) => padded(width, cells[column])).join(' │ ')} │`;
  return [
    border('┌', '┬', '┐'),
    line(head),
    ...(body.length === 0 ? [] : [border('├', '┼', '┤')]),
    ...body.map(line),
    border('└', '┴', '┘'),
  ].join('\n');
}
