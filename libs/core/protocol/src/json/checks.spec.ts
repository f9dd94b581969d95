import {
  bytes,
  canonicalInteger,
  exactly,
  flag,
  hexDigest,
  id,
  integer,
  list,
  object,
  ratio,
  record,
  ShapeError,
  string,
  validated,
  variants,
} from './checks';

describe('a validated value', () => {
  const shape = record(
    { step: variants('kind', { wait: { ms: canonicalInteger(0, 9) }, stop: {} }) },
    { format: exactly('v1'), ids: list(2, id), note: string(2), hash: hexDigest, key: bytes, score: ratio, over: flag },
  );
  const step = { kind: 'stop' };

  it('is returned if it is valid', () => {
    const value = { step, format: 'v1', ids: ['a', 'b'], note: '😀', hash: 'a'.repeat(64), key: 'AA', score: 1 };
    expect(validated(shape, value)).toBe(value);
  });

  it.each([
    [[], 'it must be an object'],
    [{}, 'step is missing'],
    [{ over: 1, constructor: 1 }, 'constructor is not a known field'],
    [{ over: 1 }, 'step is missing'],
    [{ step, ['x'.repeat(81)]: 1 }, `${'x'.repeat(80)} is not a known field`],
    [{ step: { kind: 'toString' } }, 'step.kind must be one of wait, stop'],
    [{ step: { kind: 'stop', ms: 1 } }, 'step.ms is not a known field'],
    [{ step: { kind: 'wait', ms: 10 } }, 'step.ms must be an integer from 0 to 9'],
    [{ step: { kind: 'wait', ms: -0 } }, 'step.ms must be an integer from 0 to 9'],
    [{ step, format: 'v2' }, 'format must be v1'],
    [{ step, ids: ['a', 'b', 'c'] }, 'ids must be a list of at most 2 items'],
    [{ step, ids: ['a', ''] }, 'ids[1] must match [A-Za-z0-9_-]{1,63}'],
    [{ step, note: 'abc' }, 'note must be text of at most 2 characters'],
    [{ step, hash: 'A'.repeat(64) }, 'hash must be 64 lower-case hex characters'],
    [{ step, key: '' }, 'key must be base64url text of at least one byte'],
    [{ step, key: 'AB' }, 'key must be base64url text of at least one byte'],
    [{ step, score: 1.1 }, 'score must be a number from 0 to 1'],
    [{ step, over: null }, 'over must be true or false'],
  ])('is rejected if it is %j', (value, message) =>
    expect(() => validated(shape, value)).toThrow(new ShapeError(message)),
  );

  it('is named by its path', () => expect(() => validated(shape, {}, 'plan')).toThrow('plan.step is missing'));
});

describe('the problem that members sign for a request', () => {
  const check = object({ key: flag, items: list(1, object({ n: integer(0, 9) })) });

  it.each([
    [{ items: [{ n: 10 }], other: 1 }, 'not_integer', { min: 0, max: 9, field: '.items[0].n' }],
    [{ other: 1, items: 1 }, 'unknown_field', { field: '.other' }],
    [{ 'a b': 1 }, 'unknown_field', { field: '.a field' }],
    [{ items: [{ n: -0 }] }, 'required_field', { field: '.key' }],
  ])('is the first in the order of the fields of %j', (value, reason, params) =>
    expect(check(value)).toEqual({ reason, params }),
  );
});
