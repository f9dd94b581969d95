import * as fc from 'fast-check';
import { findJsonSyntaxError, notJsonMessage } from './json-syntax';

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

describe('the location of a JSON syntax error', () => {
  it.each([
    [
      'a trailing comma in an object',
      '{\n  "a": 1,\n}',
      'expected a property name in double quotes at line 3, column 1',
    ],
    ['a trailing comma in a list', '[1,\n ]', 'expected a value at line 2, column 2'],
    ['a missing comma, with CRLF', '{\r\n  "a": 1\r\n  "b": 2\r\n}', "expected ',' or '}' at line 3, column 3"],
    ['a missing colon, with CR', '{\r"a" 1}', "expected ':' at line 2, column 5"],
    ['a comment', '{\n  // why\n}', 'expected a property name in double quotes at line 2, column 3'],
    ['typographic quotes', '{"a": “b”}', 'expected a value at line 1, column 7'],
    ['a Windows path', '{"a": "C:\\data"}', 'invalid escape sequence at line 1, column 10'],
    ['an open string', '{"a": "b\n}', 'expected the closing quote of a string at line 1, column 9'],
    ['a tab in a string', '"a\tb"', 'unescaped control character at line 1, column 3'],
    ['a truncated file', '{"a": [1', "expected ',' or ']' at line 1, column 9"],
    ['two documents', '{}\n{}', 'expected the end of the text at line 2, column 1'],
    ['an error after an emoji', '["🐝" x]', "expected ',' or ']' at line 1, column 6"],
    ['deep nesting', '['.repeat(200_000), 'expected a value at line 1, column 200001'],
  ])('is found for %s', (_, text, message) => {
    expect(notJsonMessage(text)).toBe(`not JSON: ${message}`);
  });

  it('is found for exactly the texts that JSON.parse rejects', async () => {
    const inserted = fc.constantFrom('', ...Array.from('{}[],:"\\ \n\t0-1.eEu/tx\u00a0'));
    const edited = fc
      .tuple(fc.json({ maxDepth: 3 }), fc.nat(), fc.nat(2), inserted)
      .map(([text, place, removed, added]) => {
        const at = place % (text.length + 1);
        return text.slice(0, at) + added + text.slice(at + removed);
      });
    const agrees = fc.property(edited, (text) => {
      expect(findJsonSyntaxError(text) === undefined).toBe(isJson(text));
    });
    await fc.assert(agrees, { seed: 1, numRuns: 3_000 });
  });
});
