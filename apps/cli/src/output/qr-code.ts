import { correction, generate } from 'lean-qr';

/** The light border that the standard requires, in modules. */
const QUIET_ZONE = 4;
/** Many scanners cannot read an inverted code. Themes redefine only the first 16 of the 256 colours. */
const BLACK_ON_WHITE = '\u001B[38;5;16;48;5;231m';
const RESET = '\u001B[0m';
/** By the two modules of a character: 1 if the upper one is dark, plus 2 if the lower one is. */
const BLOCKS = ' ▀▄█';

/** Returns the lines of a QR code for a terminal, or undefined if it is wider than `columns`. */
export function qrCodeLines(text: string, columns: number): string[] | undefined {
  const code = generate(text, { minCorrectionLevel: correction.L });
  const width = code.size + 2 * QUIET_ZONE;
  if (width > columns) return undefined;
  const dark = (x: number, y: number): number => Number(code.get(x - QUIET_ZONE, y - QUIET_ZONE));
  return Array.from({ length: Math.ceil(width / 2) }, (_, line) => {
    const blocks = Array.from({ length: width }, (_, x) => BLOCKS[dark(x, 2 * line) + 2 * dark(x, 2 * line + 1)]);
    return `${BLACK_ON_WHITE}${blocks.join('')}${RESET}`;
  });
}
