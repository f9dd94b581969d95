import { RUNS_MAX } from '../../model/letter-runs';
import { layOutArguments, shownText, VALUES_MAX } from './shown-value';

const layOut = (value: unknown): ReturnType<typeof layOutArguments> => layOutArguments(JSON.stringify(value));

describe("arguments on the approvers' page", () => {
  it('shows different values differently', () => {
    const values = [5, '5', '', ' ', '‹space›', null, 'No value', true, 'Yes', false, [], {}, [5], { 1: 5 }, [[]]];
    expect(new Set(values.map((value) => JSON.stringify(layOut(value)))).size).toBe(values.length);
  });

  it('marks invisible characters in names and values', () => {
    expect(layOut({ 'to\u202e': ' a\u200b ' }).value).toMatchObject({
      rows: [{ name: { text: 'to‹U+202E›' }, value: { shown: { text: '‹space›a‹U+200B›‹space›' } } }],
    });
  });

  it('distinguishes a line break from a wrapped line', () => {
    expect(shownText('# a↵\nrm').text).toBe('# a‹U+21B5›↵\nrm');
  });

  it('keeps every field in the signed order', () => {
    const rows = ['', '10', '9', '__proto__'].map((text) => ({ name: { text } }));
    expect(layOutArguments('{"":0,"10":0,"9":0,"__proto__":0}').value).toMatchObject({ rows });
  });

  it('shows a long text in full after the other fields', () => {
    const content = 'x'.repeat(1_000);
    expect(layOut({ content, path: 'a' })).toMatchObject({
      value: { rows: [{ value: { word: 'Long text 1, shown below' } }, { value: { type: 'text' } }] },
      longTexts: [{ shown: { text: content } }],
    });
  });

  it('omits nothing if there are too many values for rows', () => {
    const numbers = Array.from({ length: VALUES_MAX }, (_, index) => index);
    expect(layOut(numbers.slice(1)).value.type).toBe('list');
    expect(layOut(numbers).longTexts).toMatchObject([{ shown: { text: JSON.stringify(numbers) } }]);
  });

  it('shares the limit of right-to-left words among all texts', () => {
    const text = 'א '.repeat(RUNS_MAX - 1);
    expect(layOut([text, text, text]).longTexts.map(({ shown }) => shown.runsMax)).toEqual([RUNS_MAX - 1, 1, 0]);
  });
});
