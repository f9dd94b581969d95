import { simpleCopy } from './simple-copy';

describe('simpleCopy', () => {
  it.each([
    { op: 'put', key: 'ä\n😀', value: '', lease: 0, if_revision: undefined },
    { op: 'list', keys_only: false, as: { key: 'k', signature: 's', expires_at: undefined } },
  ])('returns what a round trip through JSON returns for %j', (request) => {
    expect(simpleCopy(request)).toStrictEqual(JSON.parse(JSON.stringify(request)));
  });

  it('shares no object with the request', () => {
    const request = { as: { key: 'k' } };
    const copy = simpleCopy(request);
    request.as.key = 'changed';
    expect(copy).toEqual({ as: { key: 'k' } });
  });

  it.each<[string, unknown]>([
    ['an unpaired surrogate', { key: '\ud800' }],
    ['a number that JSON changes', { lease: NaN }],
    ['negative zero', { lease: -0 }],
    ['null', { lease: null }],
    ['a list', { leases: [1] }],
    ['a date', { key: new Date(0) }],
    ['a function', { toJSON: () => ({}) }],
    ['a hidden toJSON', Object.defineProperty({ a: 1 }, 'toJSON', { value: () => ({}) })],
    ['deeper nesting', { a: { b: { c: 1 } } }],
    ['the field __proto__', JSON.parse('{"__proto__":{"op":"get"}}')],
  ])('leaves a request with %s to the caller', (_, request) => {
    expect(simpleCopy(request)).toBeUndefined();
  });
});
