import { cellText, EXIT, type ExitCode, sha256 } from '@concordat/tooling';
import { type Output } from '../output/output';

/** Removes what editors on Windows add to every file. Neither changes the meaning of JavaScript. */
const withoutEditorMarks = (code: string): string => code.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n');

/** JavaScript also ends a `//` comment at these three characters, so the code after them gets its own line. */
const visible = (code: string): string => code.replace(/[\r\u2028\u2029]/g, '$&\n').replace(/[^\n\t]+/g, cellText);

/** Returns a warning if a terminal or an editor could show the code differently from how it runs. */
export function codeWarnings(code: string): string[] {
  const lines = withoutEditorMarks(code).split('\n');
  const first = lines.findIndex((line) => visible(line) !== line);
  if (first < 0) return [];
  return [
    `the code has control, invisible or right-to-left characters, first in line ${first + 1}. They can hide what it does, so --code escapes them on a terminal.`,
  ];
}

/** Prints code: the exact bytes to a pipe or a file, and with every character visible to a terminal. */
export function printCode(code: string, output: Output): ExitCode {
  const { surroundings } = output;
  if (output.json) output.result({ sha256: sha256(code), code }, String);
  else if (surroundings.outIsTerminal !== true) surroundings.out(code);
  else surroundings.out(visible(withoutEditorMarks(code)).replace(/(?<!\n)$/, '\n'));
  for (const warning of codeWarnings(code)) output.warning(warning);
  return EXIT.done;
}
