/** One shell line of a Markdown page. */
export interface ShellLine {
  /** The line without its comment. */
  readonly text: string;
  /** The position of its code block or code span in the page. The lines of one block share a shell's variables. */
  readonly block: number;
}

/**
 * Returns every line of every code block, and every code span of several words, in the order of the page. It knows no
 * program names, so that it cannot overlook a line with a new program.
 */
export const shellLinesIn = (markdown: string): ShellLine[] =>
  [...markdown.matchAll(/```.*\n([^]*?)```|`([^`]+)`/g)].flatMap(({ 1: fenced, 2: span = '', index: block }) => {
    const lines =
      fenced?.replace(/\s*\\\n\s*/g, ' ').split('\n') ?? (/\s/.test(span) ? [span.replaceAll('\\|', '|')] : []);
    return lines.flatMap((line) => {
      const text = line.replace(/(^|\s)#( .*|$)/, '').trim();
      return text === '' ? [] : { text, block };
    });
  });
