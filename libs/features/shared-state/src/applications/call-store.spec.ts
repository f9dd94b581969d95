import { compareKey } from '@concordat/page-tree';
import { utf8Bytes } from '@concordat/protocol';
import * as fc from 'fast-check';
import { CallStore } from './call-store';
import { StoreRefusal } from './sandbox';
import { APP_BOUNDS } from './types';

const order = (a: string, b: string) => compareKey(utf8Bytes(a), utf8Bytes(b));
const entriesOf = (data: Map<string, string>, prefix: string, after: string) =>
  [...data].filter(([key]) => key.startsWith(prefix) && order(key, after) > 0).sort(([a], [b]) => order(a, b));
const storeOn = (data = new Map<string, string>(), isWritable = true) =>
  new CallStore({ get: (key) => data.get(key), entries: (...range) => entriesOf(data, ...range) }, isWritable);

function failureOf(use: () => unknown) {
  try {
    use();
    return undefined;
  } catch (error) {
    if (error instanceof StoreRefusal) return error.failure;
    throw error;
  }
}

describe('the store of one call', () => {
  it('reads and lists its own writes like a sorted map', async () => {
    // UTF-16 sorts the last two characters in the other order.
    const key = fc.string({ unit: fc.constantFrom('a', 'b', '\uff21', '\u{1f600}'), minLength: 1, maxLength: 2 });
    const bound = fc.oneof(fc.constant(''), key);
    const step = fc.tuple(key, fc.boolean(), bound, bound, fc.nat(8));
    await fc.assert(
      fc.property(fc.array(key), fc.array(step), (keys, steps) => {
        const model = new Map(keys.map((each) => [each, '0']));
        const store = storeOn(new Map(model));
        for (const [index, [name, isPut, prefix, after, limit]] of steps.entries()) {
          const existed = model.delete(name);
          if (isPut) {
            model.set(name, `${index + 1}`);
            store.put(name, `${index + 1}`);
          }
          expect(isPut ? existed : store.delete(name)).toBe(existed);
          expect(store.get(name)).toBe(model.get(name));
          expect(store.list(prefix, after, limit)).toEqual(entriesOf(model, prefix, after).slice(0, limit));
        }
      }),
    );
  });

  const LARGE = '1'.repeat(APP_BOUNDS.jsonBytes - 1);
  it.each<[string, number, (store: CallStore, index: number) => unknown]>([
    ['store_operations', 4096, (store) => store.get('b')],
    ['read_bytes', 16, (store) => store.get('a')],
    ['written_keys', 1000, (store, index) => store.delete(`${index}`)],
    ['written_bytes', 4, (store) => store.put('a', LARGE)],
    ['value_bytes', 2, (store, index) => store.put('a', LARGE + '1'.repeat(index))],
    ['listed_writes', 600, (store, index) => (index < 500 ? store.delete(`${index}`) : store.list('z'))],
  ])('enforces the limit %s after %i operations', (limit, allowed, use) => {
    const store = storeOn(new Map([['a', LARGE]]));
    for (let index = 0; index < allowed; index++) use(store, index);
    expect(failureOf(() => use(store, allowed))).toMatchObject({ error: 'APP_LIMIT', params: { limit } });
  });

  it('fails a list that exceeds the limits instead of shortening it', () => {
    const data = new Map(Array.from({ length: 4096 }, (_, index) => [`${1e4 + index}`, '0']));
    expect(failureOf(() => storeOn(data).list(''))?.error).toBe('APP_LIMIT');
    expect(storeOn(data).list('', '', 4095)).toHaveLength(4095);
  });

  it.each(['', 'a\0', '\n', '\ud800', 'é'.repeat(201)])('rejects the invalid key %#', (key) => {
    expect(failureOf(() => storeOn().put(key, '1'))?.reason).toBe('invalid_app_key');
    expect(failureOf(() => storeOn().get(key))?.reason).toBe('invalid_app_key');
  });
});
