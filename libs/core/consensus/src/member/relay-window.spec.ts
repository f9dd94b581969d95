import { sequence, type Digest, type Priority } from '@concordat/protocol';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { envelopeOf, testCommittee } from '../testing/fixtures';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { Relay } from './relay';
import { Timeouts } from './timeouts';

/** Two such envelopes fill the first window. */
const LARGE = { count: 3, text: 'x'.repeat(60_000) };

function member() {
  // HotStuff relays to all members, so the pool lists an envelope as soon as it is released.
  const context = contextOfEndingEpoch(new Timeouts(DEFAULT_REPLICA_CONFIG), testCommittee(4, { engine: 'hotstuff' }));
  const setBoundary = (value: number): void =>
    void Object.defineProperty(context, 'boundary', { value, configurable: true });
  const relay = new Relay(context);
  const ids = new Map<string, Digest>();
  const submit = (client: string, number: number, priority: Priority = 'normal'): void => {
    const envelope = envelopeOf(client, { ...LARGE, nonce: BigInt(number * LARGE.count), priority });
    ids.set(`${client}${number}`, envelope.id);
    context.pool.takeOver(envelope, context.self);
    relay.add(envelope);
  };
  /** Returns the envelopes that are not held after the next tick. */
  const released = (): string[] => {
    relay.onTick();
    relay.release();
    const waiting = context.pool.oldestIds(Infinity);
    return [...ids].flatMap(([name, id]) => (waiting.includes(id) ? name : []));
  };
  const remove = (name: string): void => context.pool.remove(ids.get(name) as Digest);
  const pass = (ms: number): void => void Object.assign(context, { at: context.at + ms });
  setBoundary(0);
  for (const number of [1, 2, 3, 4, 5]) submit('a', number);
  return { pool: context.pool, submit, released, remove, pass, setBoundary };
}

describe('a member that admits a burst', () => {
  it('holds the envelopes beyond its window, and puts none of them into a batch', () => {
    const { pool, released } = member();
    expect(released()).toEqual(['a1', 'a2']);
    pool.unproposeAll();
    expect(pool.take(sequence(1), Infinity, Infinity)).toHaveLength(2);
  });

  it('releases one more envelope for each that leaves the pool slowly', () => {
    const { released, remove, pass } = member();
    pass(2_000);
    remove('a1');
    expect(released()).toEqual(['a2', 'a3']);
  });

  it('widens its window if envelopes are executed quickly', () => {
    const { released, remove, pass } = member();
    pass(10);
    remove('a1');
    expect(released()).toEqual(['a2', 'a3', 'a4', 'a5']);
  });

  it('returns to the first window once nothing waits', () => {
    const { submit, released, remove } = member();
    for (const number of [1, 2, 3, 4, 5]) remove(`a${number}`);
    expect(released()).toEqual([]);
    for (const number of [6, 7, 8]) submit('a', number);
    expect(released()).toEqual(['a6', 'a7']);
  });

  it('serves the clients in turn', () => {
    const { submit, released, remove, pass } = member();
    submit('b', 1);
    pass(4_000);
    remove('a1');
    remove('a2');
    expect(released()).toEqual(['a3', 'b1']);
  });

  it('has a separate window for each priority', () => {
    const { submit, released } = member();
    submit('b', 1, 'high');
    expect(released()).toEqual(['a1', 'a2', 'b1']);
  });

  it('holds nothing once the epoch ends', () => {
    const { released, setBoundary } = member();
    setBoundary(8);
    expect(released()).toHaveLength(5);
  });
});
