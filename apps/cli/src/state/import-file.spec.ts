import { groupsOf, readImport } from './import-file';

const [A, B] = ['{"key":"a","value":"1\\r\\n"}', '{"key":"b/ä","value":"","revision":7,"lease":null}'];
const PAIRS = [
  { key: 'a', value: '1\r\n' },
  { key: 'b/ä', value: '' },
];

describe('a key-value import file', () => {
  it.each([
    ['as export writes it', `${A}\n${B}\n`],
    ['without a last line break', `${A}\n${B}`],
    ['with CRLF line endings', `${A}\r\n${B}\r\n`],
    ['with carriage returns alone', `${A}\r${B}`],
    ['with empty lines and spaces', `\n  ${A} \n\t\n${B}\n\n`],
    ['with a byte order mark in the middle', `${A}\n\uFEFF${B}\n`],
    ['with a duplicate line', `${A}\n${B}\n${A}`],
    ['as one JSON array', `[\n  ${A},\n  ${B}\n]\n`],
  ])('is parsed %s', (_, text) => {
    expect(readImport(text, 'f')).toEqual({ pairs: PAIRS, leased: 0 });
  });

  it.each([
    ['  {"key":"c","value":', /f, line 3 is invalid \(not JSON: expected a value at column 22\)/],
    ['{"key":"c","key":"d","value":""}', /f, line 3 is invalid/],
    ['"c"', /line 3: must be an object/],
    ['{"key":"c"}', /line 3: value: must be text/],
    ['{"key":"c","value":1}', /line 3: value: must be text/],
    ['{"key":"","value":""}', /line 3: key: must not be empty/],
    ['{"key":"c","value":"\\ud800"}', /line 3: the text contains an unpaired UTF-16 surrogate/],
    ['{"key":"c","value":"","ttl":5}', /line 3: unknown field "ttl"/],
    ['{"key":"a","value":"2"}', /line 3: the key a appeared earlier with a different value/],
  ])('is rejected with the line number if it contains %s', (line, says) => {
    expect(() => readImport(`${A}\n\n${line}\n${B}`, 'f')).toThrow(says);
  });

  it('is filtered by key prefix, and leased keys are skipped', () => {
    const text = `${A}\n${B}\n{"key":"b/alive","value":"","lease":3}`;
    expect(readImport(text, 'f', 'b/')).toEqual({ pairs: [PAIRS[1]], leased: 1 });
  });

  it.each([
    { bytes: 1, sizes: [16, 16, 1] },
    { bytes: 30_000, sizes: [2, 1] },
    { bytes: 65_536, sizes: [1, 1] },
  ])(
    'is split into transactions limited by key count and size (bytes per value: $bytes, keys per transaction: $sizes)',
    ({ bytes, sizes }) => {
      const length = sizes.reduce((sum, size) => sum + size);
      const pairs = Array.from({ length }, (_, at) => ({ key: `k${at}`, value: 'x'.repeat(bytes) }));
      expect([...groupsOf(pairs)].map((group) => group.length)).toEqual(sizes);
    },
  );
});
