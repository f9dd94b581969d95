import { fileJson, fileText } from './json-file';

const TEXT = '{\r\n  "city": "Zürich 🏔",\r\n  "n": 1\r\n}\r\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

describe('a JSON file', () => {
  it.each([
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a BOM', Buffer.from(`\uFEFF${TEXT}`)],
    ['UTF-16LE with a BOM', utf16(`\uFEFF${TEXT}`)],
    ['UTF-16BE with a BOM', utf16(`\uFEFF${TEXT}`).swap16()],
  ])('is parsed correctly if it is encoded as %s', (_, bytes) => {
    expect(fileText(bytes)).toBe(TEXT);
    expect(fileJson(bytes)).toEqual({ city: 'Zürich 🏔', n: 1 });
  });

  it.each([
    ['only white space', Buffer.from('\r\n'), 'is empty'],
    ['invalid JSON', Buffer.from('{\n  "key": secret\n}'), 'is not JSON: expected a value at line 2, column 10'],
    ['Latin 1', Buffer.from('{"city": "Zürich"}', 'latin1'), 'is not UTF-8 or UTF-16 text'],
    ['UTF-16 without a BOM', utf16('{}'), 'is not JSON: .* at line 1, column 2'],
    ['misaligned UTF-16', utf16(`\uFEFF${TEXT}`).swap16().subarray(1), 'is not UTF-8 or UTF-16 text'],
    ['truncated UTF-16', utf16(`\uFEFF${TEXT}`).swap16().subarray(0, 7), 'is not UTF-8 or UTF-16 text'],
  ])("is rejected if it contains %s, with an error that does not quote the file's content", (_, bytes, says) => {
    expect(() => fileJson(bytes)).toThrow(new RegExp(`^${says}$`));
  });
});
