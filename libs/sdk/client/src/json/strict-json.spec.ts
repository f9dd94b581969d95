import { JsonText } from '@concordat/protocol';
import { StateLink } from '../testing/state-link';
import { proposedText } from './value-texts';

const link = new StateLink();
const swarm = link.client();
afterAll(() => swarm.close());

class Money {
  readonly #cents = 1999;
  get cents(): number {
    return this.#cents;
  }
}
const circle: Record<string, unknown> = {};
circle['self'] = circle;

it.each<[string, unknown, string]>([
  ['NaN', NaN, "NaN at 'a.b[1]'"],
  ['an infinity', -Infinity, "-Infinity at 'a.b[1]'"],
  ['a Map', new Map([[1, 2]]), "Map at 'a.b[1]'"],
  ['a Set', new Set([1]), "Set at 'a.b[1]'"],
  ['a BigInt', 1n, "BigInt at 'a.b[1]'"],
  ['undefined in an array', undefined, "Undefined at 'a.b[1]'"],
  ['a function', { run: () => 1 }, "Function at 'a.b[1].run'"],
  ['a symbol', Symbol('s'), "Symbol at 'a.b[1]'"],
  ['an error', new Error('hunter2'), "Error at 'a.b[1]'"],
  ['bytes', Uint8Array.of(1), "Uint8Array at 'a.b[1]'"],
  ['a promise', Promise.resolve(1), "Promise at 'a.b[1]'"],
  ['an invalid Date', new Date(NaN), "an invalid Date at 'a.b[1]'"],
  ['an object with getters', new Money(), "with getters at 'a.b[1]'"],
  ['a cycle', circle, "a circular reference at 'a.b[1].self'"],
  ['an unpaired surrogate in a JsonText', new JsonText('"\ud800"'), "in a JsonText at 'a.b[1]'"],
])('rejects %s, and names its path', (_, value, problem) => {
  expect(() => proposedText({ before: { x: [] }, a: { b: [{}, value] } })).toThrow(problem);
});

it('writes what JSON can hold, with `toJSON`, and without undefined properties', () => {
  const shared = { n: 1 };
  const value = {
    at: new Date(0),
    absent: undefined,
    twice: [shared, shared],
    half: '\ud800',
    big: new JsonText('1e999'),
  };
  expect(proposedText(value)).toBe(
    '{"at":"1970-01-01T00:00:00.000Z","twice":[{"n":1},{"n":1}],"half":"\\ud800","big":1e999}',
  );
});

it.each<[string, (value: never) => Promise<unknown>]>([
  ['decide', (value) => swarm.decide(value)],
  ['propose', (value) => swarm.propose(value)],
  ['metadata', (value) => swarm.decide(1, { metadata: value })],
  ['call', (value) => swarm.call('propose', { value })],
  ['a ballot', (value) => swarm.ballots.open(value)],
  ['a share, in which null restores the default', (value) => swarm.clients.setShare('node-0', value)],
  ["an application's input", (value) => swarm.app('a').call('add', value)],
  ["a ticket's arguments", (value) => swarm.tickets.request({ kind: 'pay', key: 'a', arguments: value })],
])('NaN is an error in %s', async (_, call) => {
  await expect(call({ keys: NaN } as never)).rejects.toThrow(/NaN at '(value\.)?keys'|arguments\.keys: /);
  expect(link.executed).toEqual([]);
});
