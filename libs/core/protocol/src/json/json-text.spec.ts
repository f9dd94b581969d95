import { compactJson, isExactJson, jsonMeaning } from './json-meaning';
import { memberTexts } from './json-scan';
import { JsonText, writeJson } from './json-text';

describe('a pre-serialized JSON fragment inside a larger value', () => {
  const texts = ['1700000000000000003', '{ "a": 1,\n "a": 2 }', '1e999', '"\\ud83d"', '-0', '[1.0, 1E2]'];

  it.each(texts)("is copied verbatim into the serializer's output: %s", (text) => {
    const value = new JsonText(text);
    expect(writeJson(value)).toBe(text);
    expect(writeJson({ a: [1, { value, b: undefined }], c: value })).toBe(`{"a":[1,{"value":${text}}],"c":${text}}`);
  });

  it("is not substituted for a user's string that happens to equal the serializer's internal marker for fragments", () => {
    const value = new JsonText(texts[0]!);
    let mark = '';
    // Capture the placeholder that `writeJson` uses internally for raw JSON text. The test then passes the placeholder
    // as an ordinary string, as an attacker could.
    const spy = { toJSON: () => (mark = String(value.toJSON())) };
    writeJson([spy]);
    expect(mark).not.toBe('');
    const written = writeJson({ value, mark, when: new Date(0), left: undefined, list: [undefined, mark, value] });
    const said = JSON.stringify(mark);
    expect(written).toBe(
      `{"value":${value.text},"mark":${said},"when":"1970-01-01T00:00:00.000Z","list":[null,${said},${value.text}]}`,
    );
  });

  it('is serialized as its parsed value by plain JSON.stringify', () => {
    expect(JSON.stringify({ value: new JsonText('[1.0, {"a": 2}]') })).toBe('{"value":[1,{"a":2}]}');
    expect(writeJson(undefined)).toBe('null');
  });
});

describe('splitting a JSON object into the source texts of its properties', () => {
  it('returns the exact source text of each JSON property value', () => {
    const text = ' { "a" : {"b": [ "}\\"]" , 1 ]} ,\n"\\u0062":1E2,"c":"\\\\","d": -0.10 , "a":[ ] }\n';
    expect([...memberTexts(text)]).toEqual([
      ['a', '[ ]'],
      ['b', '1E2'],
      ['c', '"\\\\"'],
      ['d', '-0.10'],
    ]);
    expect(memberTexts('{"__proto__": 1}').get('__proto__')).toBe('1');
  });

  it.each(['{}', '[1]', '"{"', '7', ' { } '])(
    'returns nothing for an empty object or a value that is not an object: %s',
    (text) => expect(memberTexts(text).size).toBe(0),
  );

  it('terminates without throwing on truncated JSON', () => {
    for (const text of ['{', '{"a', '{"a":', '{"a":1', '{"a":[', '{"a":"', '{"a":"\\'])
      expect(() => memberTexts(text)).not.toThrow();
  });
});

describe('JSON normalization', () => {
  it.each([
    ['{"b":1,"a":[2]}', ' {\r\n "a" : [ 2.0 ] , "\\u0062" : 1e0 }'],
    ['1500', '1.5E+3'],
    ['0', '-0.000e7'],
    ['0.00001', '1e-5'],
    ['1e400', '10.0e399'],
    ['"é/\\u2028"', '"\\u00e9\\/\u2028"'],
  ])('treats two spellings of the same value as equal: %s and %s', (a, b) =>
    expect(jsonMeaning(a)).toBe(jsonMeaning(b)),
  );

  it.each([
    ['1700000000000000003', '1700000000000000004'],
    ['1e400', '1e401'],
    ['0.1', '0.10000000000000000001'],
    ['{"a":1}', '{"a":1,"a":1}'],
    ['{"a":1,"a":2}', '{"a":2,"a":1}'],
    ['1', '"1"'],
    ['[1,2]', '[2,1]'],
  ])('keeps texts distinct if they carry different data: %s and %s', (a, b) =>
    expect(jsonMeaning(a)).not.toBe(jsonMeaning(b)),
  );

  it.each([
    ['9007199254740993', false],
    ['1e999', false],
    ['1e-999', false],
    ['{"a":1,"a":1}', false],
    ['0.1234567890123456789', false],
    [' {"b": 1.0, "2": 0.1, "1": 1e21} ', true],
    ['"\\ud83d"', true],
    ['-0', true],
  ])('detects whether JSON.parse would lose numeric precision or duplicate keys (input %s, lossless: %s)', (text, is) =>
    expect(isExactJson(text)).toBe(is),
  );

  it('can shorten white space, numbers and escapes without losing data', () => {
    expect(compactJson('{ "b" : [ 1.0, 1e5, 1700000000000000003, 0.10 ], "a": "\\u00e9\\/", "b": null }')).toBe(
      '{"b":[1,1e5,1700000000000000003,0.1],"a":"é/","b":null}',
    );
  });
});
