import { portableHash } from '@concordat/protocol';
import { validateRequest } from '../read-request';
import { ASK } from '../testing/ticket-bench';
import { argumentsDigest, canonicalArguments, type ActionFields } from './arguments';
import { areCanonical } from './canonical-form';

const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

describe('the arguments of the action that a ticket approves', () => {
  it('are encoded as canonical JSON', () => {
    const given = { b: [1.5, -0, null], a: { é: true, gone: undefined }, ...(JSON.parse('{"__proto__":1}') as object) };
    expect(canonicalArguments(given)).toBe('{"__proto__":1,"a":{"é":true},"b":[1.5,0,null]}');
  });

  class Line {
    cents = 5;
    note = undefined;
  }
  class Payment extends Line {
    lines = [new Line()];
  }
  class Secret {
    readonly #cents = 5;
    get cents(): number {
      return this.#cents;
    }
  }

  it('may be instances of classes that have only fields', () => {
    expect(canonicalArguments(new Payment())).toBe('{"cents":5,"lines":[{"cents":5}]}');
  });

  const circle: unknown[] = [];
  circle.push(circle);
  it.each<[string, unknown]>([
    ['an unsafe integer', 2 ** 53],
    ['NaN', NaN],
    ['a bigint', 1n],
    ['a date', new Date(0)],
    ['a map', new Map()],
    ['an error', new Error('hidden')],
    ['an instance with a getter', new Secret()],
    ['an instance that inherits a getter', new (class extends Secret {})()],
    ['an inherited field', Object.create({ cents: 5 })],
    ['a function', () => 1],
    ['undefined in a list', [undefined]],
    ['a lone surrogate', '\ud800'],
    ['a lone surrogate in a field name', { '\ud800': 1 }],
    ['a circular reference', circle],
  ])('cannot be encoded if they contain %s', (_, value) =>
    expect(() => canonicalArguments({ a: value })).toThrow(/^arguments\.a/),
  );

  it.each([
    ['non-canonical spaces', '{"a": 1}'],
    ['a duplicate field', '{"a":1,"a":2}'],
    ['unsorted fields', '{"b":1,"a":2}'],
    ['an unsafe integer', '9007199254740992'],
    ['a number that overflows', '1e999'],
    ['a lone surrogate', '"\\ud800"'],
    ['invalid JSON', '{'],
    ['33 levels of nesting', nested(33)],
    ['8,000 levels of nesting', nested(8000)],
    ['more than 16 KiB', JSON.stringify('x'.repeat(16 * 1024 - 1))],
  ])('are rejected if they contain %s', (_, text) => {
    expect(validateRequest({ ...ASK, arguments: text })?.params?.['field']).toBe('arguments');
  });

  it('count as canonical JSON if and only if parsing and re-encoding them gives the same text', () => {
    const isUnchanged = (text: string): boolean => {
      try {
        return canonicalArguments(JSON.parse(text)) === text;
      } catch {
        return false;
      }
    };
    const valid = canonicalArguments({
      '': [0, -1.5, 1e-7, true, null, [], {}],
      '\n': '"\\/\u001f',
      10: 0,
      9: 0,
      '😀': 0,
      '\uffff': 0,
    });
    const edits = ['', ...Array.from('[]{},:"\\ \n019-+.eEF\ud800')];
    const texts = Array.from({ length: valid.length + 1 }, (_, at) =>
      edits.flatMap((edit) => [at, at + 1, valid.length].map((rest) => valid.slice(0, at) + edit + valid.slice(rest))),
    ).flat();
    expect(texts.filter((text) => areCanonical(text) !== isUnchanged(text))).toEqual([]);
  });

  it('are accepted with 32 levels of nesting', () =>
    expect(validateRequest({ ...ASK, arguments: nested(32) })).toBeUndefined());

  it("are hashed together with the action's kind, resource and salt, so changing any of the four changes the hash", () => {
    const action: ActionFields = { kind: 'pay', resource: 'a', salt: 'b', arguments: '1' };
    const others = [
      {},
      { kind: 'x' },
      { resource: 'x' },
      { salt: 'x' },
      { arguments: '2' },
      { resource: 'ab', salt: '' },
    ];
    expect(new Set(others.map((other) => argumentsDigest(portableHash, { ...action, ...other }))).size).toBe(6);
  });
});

it("the arguments of a ticket cannot have a private field of a class's instance", () => {
  class Account {
    readonly _id = 1;
  }
  expect(() => canonicalArguments({ to: new Account() })).toThrow('arguments.to: has the private field _id');
  expect(canonicalArguments({ _id: 1 })).toBe('{"_id":1}');
});
