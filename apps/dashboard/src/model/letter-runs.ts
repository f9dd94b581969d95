/**
 * Matches one letter from the Unicode blocks for right-to-left scripts. It does not match the digits and punctuation in
 * those blocks.
 */
const LETTER = String.raw`(?=\p{L})[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefe\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]`;

const RUN = new RegExp(String.raw`((?:${LETTER}\p{M}*)+)`, 'u');

/**
 * The maximum number of right-to-left runs (unbroken sequences of right-to-left letters) in one text. Each run becomes
 * a DOM element, and a browser needs many seconds to lay out tens of thousands of elements.
 */
export const RUNS_MAX = 2_000;

const escaped = (letters: string): string =>
  letters.replaceAll(/./gu, (letter) => `\\u{${(letter.codePointAt(0) ?? 0).toString(16)}}`);

/** A part of a text: either a sequence of right-to-left letters, or the text between two such sequences. */
export interface Run {
  readonly text: string;
  /** True for an unbroken run of right-to-left letters with their vowel marks. It has no digit, space or punctuation. */
  readonly isRightToLeft: boolean;
}

/**
 * Splits a text into sequences of right-to-left letters and the text between them, keeping the original order. After
 * `runsMax` such sequences, further right-to-left letters are replaced with Unicode escapes.
 */
export function runsOf(text: string, runsMax = RUNS_MAX): Run[] {
  const runs = text.split(RUN).map((part, index) => ({ text: part, isRightToLeft: index % 2 === 1 }));
  const rest = runs.splice(2 * runsMax).map((run) => (run.isRightToLeft ? escaped(run.text) : run.text));
  return [...runs, { text: rest.join(''), isRightToLeft: false }].filter((run) => run.text !== '');
}

/**
 * Prepares text for a tooltip, where CSS cannot control the text direction. It inserts Unicode control characters so
 * that the parts of the text appear from left to right, while right-to-left words keep their own direction.
 */
export function tooltipText(text: string): string {
  const runs = runsOf(text).map((run) => (run.isRightToLeft ? `\u2067${run.text}\u2069` : run.text));
  return `\u202d${runs.join('')}\u202c`;
}
