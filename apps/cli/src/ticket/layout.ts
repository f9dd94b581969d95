import { markOf } from '@concordat/shared-state/text-blocks';
import { cellText, inSignedOrder } from '@concordat/tooling';

// A terminal continues a long line in its first column, where padded text could look like another field. These
// functions therefore break long lines themselves, and begin each continuation with a bar.

/** Leaves room for some text on a very narrow terminal. */
const WIDTH_MIN = 8;

/** Splits a line into pieces of at most `width` columns. Terminals differ, so any non-ASCII character counts as two. */
function folded(line: string, width: number): string[] {
  const pieces: string[] = [];
  let piece = '';
  let used = 0;
  for (const character of line) {
    const columns = character <= '~' ? 1 : 2;
    if (used + columns > Math.max(width, WIDTH_MIN)) {
      pieces.push(piece);
      piece = '';
      used = 0;
    }
    piece += character;
    used += columns;
  }
  return [...pieces, piece];
}

/** Formats a field in two columns. */
export function fieldLines(name: string, value: unknown, indent: number, columns: number): string {
  const text = cellText(value);
  const pieces = folded(text, columns - indent);
  return `${name.padEnd(indent)}${pieces.join(`\n${'┆ '.padStart(indent)}`)}`;
}

/** Formats the result of `markedText` under a title, with a bar before each line. */
export function blockLines(title: string, text: string, columns: number): string {
  const ordered = text.replace(/\P{ASCII}/gu, (each) => (inSignedOrder(each) === each ? each : markOf(each)));
  const lines = ordered.split('\n').map((line) => `  │ ${folded(line, columns - 5).join('\n  ┆ ')}`);
  return `${title}:\n${lines.join('\n')}`;
}
