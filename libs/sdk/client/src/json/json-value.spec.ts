import { isShallowJson, JSON_DEPTH_MAX } from '@concordat/protocol';
import { presentJson, readJson, sameJson } from './json-value';

const utf8 = new TextEncoder();
const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

describe('JSON value parsing and comparison', () => {
  it.each(['1', '"a"', 'null', 'true', '[]', '{"a":[1,{"b":null}]}', ' 1 ', '"\\u0000"', nested(JSON_DEPTH_MAX)])(
    'parses %s',
    (text) => {
      expect(readJson(utf8.encode(text))).toEqual({ ok: true, value: JSON.parse(text) as unknown });
    },
  );

  it.each([
    ['empty input', utf8.encode('')],
    ['a truncated object', utf8.encode('{"a":')],
    ['invalid UTF-8', Uint8Array.of(0x22, 0xff, 0x22)],
    ['a byte order mark', Uint8Array.of(0xef, 0xbb, 0xbf, 0x31)],
    ['nesting one level above the limit', utf8.encode(nested(JSON_DEPTH_MAX + 1))],
    ['60,000 levels of nesting', utf8.encode('['.repeat(60_000))],
  ])('rejects %s', (_, bytes) => {
    expect(readJson(bytes).ok).toBe(false);
    expect(Object.keys(presentJson(bytes) as object)).toEqual(['$base64url']);
  });

  it('ignores brackets inside strings when it measures the nesting depth', () => {
    expect(isShallowJson(utf8.encode(JSON.stringify('[{"\\'.repeat(100))), 0)).toBe(true);
    expect(isShallowJson(utf8.encode('["\\\\",[1]]'), 1)).toBe(false);
  });

  it('compares values by structure, ignoring key order', () => {
    expect(sameJson({ a: 1, b: [{}] }, { b: [{}], a: 1 })).toBe(true);
    for (const [a, b] of [
      [1, 2],
      [1, '1'],
      [null, {}],
      [[], {}],
      [[1], [1, 2]],
      [{ a: 1 }, { b: 1 }],
      [{}, { a: undefined }],
    ])
      expect(sameJson(a, b)).toBe(false);
  });
});
