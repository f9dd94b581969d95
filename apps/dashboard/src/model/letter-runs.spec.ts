import { RUNS_MAX, runsOf, tooltipText } from './letter-runs';

describe('sequences of right-to-left letters in dashboard text', () => {
  it.each([
    ['spaces and digits', '\u05d0\u05d1 9\u05d2', ['\u05d0\u05d1', '\u05d2']],
    ['Arabic digits and punctuation', '\u0627\u0661\u06f2\u0628\u060c\u062a', ['\u0627', '\u0628', '\u062a']],
    ['Latin letters', '\u05d0é\u05d1', ['\u05d0', '\u05d1']],
    ['a vowel mark inside a word', '\u05d3\u05b8\u05df', ['\u05d3\u05b8\u05df']],
    ['digits outside the Basic Multilingual Plane', '\u{1e900}\u{1e951}\u{1e901}', ['\u{1e900}', '\u{1e901}']],
  ])('are detected in text with %s', (_, text, words) => {
    const runs = runsOf(text);
    expect(runs.filter((run) => run.isRightToLeft).map((run) => run.text)).toEqual(words);
    expect(runs.map((run) => run.text).join('')).toBe(text);
  });

  it('are displayed as letters up to a maximum number per text, and as Unicode escapes after that', () => {
    const runs = runsOf(`${'\u05d0 '.repeat(RUNS_MAX)}\u05d1\u05d2 9`);
    expect(runs.filter((run) => run.isRightToLeft)).toHaveLength(RUNS_MAX);
    expect(runs.at(-1)).toEqual({ text: ' \\u{5d1}\\u{5d2} 9', isRightToLeft: false });
  });

  it('are wrapped in Unicode bidi isolates in a tooltip', () => {
    expect(tooltipText('\u05d0\u05d1 9000 10')).toBe('\u202d\u2067\u05d0\u05d1\u2069 9000 10\u202c');
  });
});
