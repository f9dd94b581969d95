import { codeText, INDENTED_DEPTH_MAX, indentedJson, wholeValueText } from './value-text';

const nested = (depth: number): string => `${'['.repeat(depth)}1${']'.repeat(depth)}`;

describe('the indentation of a JSON value', () => {
  it('is that of JSON.stringify', () => {
    const value = { a: [1, null, { b: 'x,:{["\\ ]' }], c: {}, d: [], e: true };
    expect(indentedJson(JSON.stringify(value))).toBe(JSON.stringify(value, null, 2));
    expect(indentedJson(JSON.stringify(value, null, '\t'))).toBe(JSON.stringify(value, null, 2));
  });

  it('keeps large numbers, escapes, repeated fields and their order', () => {
    expect(indentedJson('{"b":3544790567247868102,"1":1.10,"b":"\\u0041"}')).toBe(
      '{\n  "b": 3544790567247868102,\n  "1": 1.10,\n  "b": "\\u0041"\n}',
    );
  });

  it.each(['', '7', '"a"', 'null', '{"a":1} x', '{a:1}'])('does not apply to %j', (text) => {
    expect(indentedJson(text)).toBeUndefined();
  });

  it('applies only up to the maximum depth', () => {
    expect(indentedJson(nested(INDENTED_DEPTH_MAX))?.split('\n')).toHaveLength(2 * INDENTED_DEPTH_MAX + 1);
    expect(indentedJson(nested(INDENTED_DEPTH_MAX + 1))).toBeUndefined();
    expect(indentedJson(nested(30_000))).toBeUndefined();
  });
});

it.each([
  ['a\nb', 'a\nb'],
  ['a\n', 'a‹U+000A›'],
  ['a \n\tb ', 'a‹space›\n‹tab›b‹space›'],
  ['\0\u202e\u200b', '‹U+0000›‹U+202E›‹U+200B›'],
  ['‹tab›', '‹U+2039›tab›'],
])('shows the value %j as %j', (value, shown) => expect(wholeValueText(value)).toBe(shown));

it.each([
  ['\tif (a) \r\n  b();\n', '\tif (a) \n  b();\n'],
  ['// note\u2028pay();', '// note‹U+2028›\npay();'],
  ['// note\rpay();', '// note‹CR›\npay();'],
  ["'\u202e'", "'‹U+202E›'"],
])('shows the code %j as %j', (code, shown) => expect(codeText(code)).toBe(shown));
