import { READ_BOUNDS, type StateOperation } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import type { SwarmClient } from '../swarm/swarm-client';
import { settled } from '../testing/fake-time';
import { type MemberBehavior, requestsIn, StateLink } from '../testing/state-link';
import { QUESTIONS_IN_FLIGHT_MAX, ReadQueue } from './read-queue';
import type { SwarmState } from './swarm-state';

let link: StateLink;
let client: SwarmClient;
let state: SwarmState;
beforeEach(() => {
  jest.useFakeTimers();
  link = new StateLink();
  link.answersUnordered = true;
  link.run({ op: 'put', key: 'a', value: 'old' });
  client = link.client();
  ({ state } = client);
});
afterEach(() => jest.useRealTimers());

const value = async () => (await state.get('a')).entry?.value;
const sent = () =>
  link.asked
    .filter(({ verb }) => verb.startsWith('state.'))
    .map(({ question, member }) => `${'nonce' in question ? 'unordered' : 'ordered'} ${member}`);
const sizes = () => link.asked.map(({ question }) => requestsIn(question).length);
const onUnordered = (conduct: MemberBehavior) =>
  link.all((asked) => ('nonce' in asked.question ? conduct(asked) : asked.honest()));
const refusing = (status: number, code: string) => () => Promise.reject(new RefusedRequest(status, code, code));

describe("a client's reads that a quorum of members signs without running consensus", () => {
  it('share one request when concurrent, and bypass consensus', async () => {
    const calls = [value(), state.list(''), state.holders('a'), client.tickets.get(9)];
    expect(await settled(Promise.allSettled(calls))).toMatchObject([
      { value: 'old' },
      { value: { revision: 1, entries: [{ key: 'a' }] } },
      { value: { held: 0 } },
      { reason: { name: 'StateError', code: 'UNKNOWN_TICKET' } },
    ]);
    expect(sent()).toEqual(['unordered 0']);
  });

  it('are split into several requests if they exceed the maximum number of reads per request', async () => {
    await settled(Promise.all(Array.from({ length: READ_BOUNDS.reads + 1 }, value)));
    expect(sizes()).toEqual([READ_BOUNDS.reads, 1]);
  });

  it('are sent again if their results did not fit in the response to a batch of reads', async () => {
    link.run({ op: 'put', key: 'a', value: 'x'.repeat(65_536) });
    await settled(Promise.all(Array.from({ length: 5 }, value)));
    expect(sizes()).toEqual([5, 3, 1]);
    expect(link.executed).toHaveLength(0);
  });

  it('keep their call order relative to a concurrent write of the same key', async () => {
    const calls = [value(), state.get('b'), state.put('a', 'new'), value(), state.list('a'), state.list('b')];
    expect(await settled(Promise.all(calls))).toMatchObject(['old', {}, 2, 'new', { revision: 2 }, {}]);
    expect(link.executed.map(({ requests }) => requests.length)).toEqual([4]);
    await settled(value());
    expect(link.executed).toHaveLength(1);
  });

  it.each(['revoke', 'cancel_lock', 'approve_change'])(
    'are ordered after a concurrent %s, which can change any key',
    async (op) => {
      const paths = { unordered: jest.fn(), ordered: () => Promise.resolve({ revision: 7 }) };
      const queue = new ReadQueue(paths);
      queue.onWrite({ op } as StateOperation);
      const limits = { startMs: performance.now(), timeoutMs: 1000, signal: undefined };
      expect(await settled(queue.read({ op: 'get', key: 'a' }, limits))).toEqual({ revision: 7 });
      expect(paths.unordered).not.toHaveBeenCalled();
    },
  );

  it.each<[string, MemberBehavior, number]>([
    ['no quorum agrees', refusing(409, 'NO_READ_QUORUM'), 0],
    ['only f + 1 members sign', ({ question }) => Promise.resolve(link.read(question, 0, [0, 1])), 1],
    ['the results are changed', async ({ honest }) => ({ ...(await honest()), results: [{ entry: null }] }), 1],
    ['the revision is changed', async ({ honest }) => ({ ...(await honest()), revision: 2 }), 1],
    ['another key was read', ({ honest }) => honest({ reads: [{ op: 'get', key: 'b' }] }), 1],
    ['the response is not an object', () => Promise.resolve(null), 1],
  ])('fall back to consensus if %s', async (_, conduct, member) => {
    onUnordered(conduct);
    expect(await settled(state.get('a'))).toMatchObject({ revision: 1, entry: { value: 'old' } });
    expect(sent()).toEqual(['unordered 0', `ordered ${member}`]);
  });

  it.each<[string, MemberBehavior]>([
    ['is overloaded', refusing(429, 'OVERLOADED')],
    ['limits the rate', refusing(429, 'RATE_LIMITED')],
    ['is silent', ({ silence }) => silence()],
    ['always responds with 404', refusing(404, '')],
  ])('move to the next member without being ordered if one member %s', async (_, conduct) => {
    Object.assign(link, { size: 4 });
    link.conduct[0] = conduct;
    expect([await settled(value()), await settled(value())]).toEqual(['old', 'old']);
    expect(sent()).toEqual(['unordered 0', 'unordered 1', 'unordered 1']);
  });

  it('back off and are never ordered while members are overloaded, even if one address responds with 404', async () => {
    Object.assign(link, { size: 4 });
    onUnordered(refusing(429, 'OVERLOADED'));
    link.conduct[1] = refusing(404, '');
    const reading = Promise.allSettled([value()]);
    await jest.advanceTimersByTimeAsync(900);
    expect(sent()).toEqual(['unordered 0']);
    expect(await settled(reading)).toMatchObject([{ status: 'rejected' }]);
    expect(sent().filter((each) => each.startsWith('ordered'))).toEqual([]);
  });

  it('report an overload, and are not ordered, if the last attempt ends with 404', async () => {
    Object.assign(link, { size: 4 });
    onUnordered(refusing(404, ''));
    link.conduct[0] = refusing(429, 'OVERLOADED');
    await expect(settled(value())).rejects.toMatchObject({ code: 'OVERLOADED' });
    expect(sent()).toEqual(['unordered 0', 'unordered 1', 'unordered 2', 'unordered 3']);
  });

  it('each keep their own timeout during an overload', async () => {
    onUnordered(refusing(429, 'OVERLOADED'));
    setTimeout(() => link.all(undefined), 5_000);
    const calls = Promise.allSettled([state.get('a', { timeoutMs: 2_000 }), value()]);
    expect(await settled(calls)).toMatchObject([{ reason: { code: 'OVERLOADED' } }, { value: 'old' }]);
  });

  it('are not repeated after their callers have aborted', async () => {
    onUnordered(refusing(429, 'OVERLOADED'));
    const abort = new AbortController();
    setTimeout(() => abort.abort('stop'), 500);
    await expect(settled(state.get('a', { signal: abort.signal }))).rejects.toBe('stop');
    await jest.advanceTimersByTimeAsync(10_000);
    expect(sent()).toEqual(['unordered 0']);
  });

  it('reject a replayed response to an earlier request', async () => {
    let first: Promise<unknown> | undefined;
    onUnordered(({ honest }) => (first ??= honest()));
    await settled(value());
    link.run({ op: 'put', key: 'a', value: 'new' });
    expect(await settled(value())).toBe('new');
  });

  it('still bypass consensus after an epoch change', async () => {
    await settled(value());
    link.epoch = 2;
    await settled(value());
    expect(sent()).toEqual(['unordered 0', 'unordered 0']);
  });

  it('fall back to consensus if the response was signed in an old membership epoch and a member proves a newer one', async () => {
    link.epoch = 2;
    onUnordered(({ question }) => Promise.resolve(link.read(question, 0)));
    for (const member of [0, 1, 2, 3])
      link.surveyConduct[member] = ({ honest }) => new Promise((resolve) => setTimeout(() => resolve(honest()), 100));
    await settled(link.client().state.get('a'));
    expect(sent()).toEqual(['unordered 0', 'ordered 1']);
  });

  it('are not sent until the client has verified its configured minimum membership epoch', async () => {
    const reading = link.client(undefined, { epoch: 1 }).state.get('a', { timeoutMs: 1_000 });
    await expect(settled(reading)).rejects.toThrow('the pinned epoch 1 cannot be verified');
    expect(sent()).toHaveLength(0);
  });

  it.each([400, 404])('fall back to consensus if f + 2 members reject them with status %i', async (status) => {
    Object.assign(link, { size: 4 });
    onUnordered(refusing(status, ''));
    expect(await settled(value())).toBe('old');
    expect(sent()).toEqual(['unordered 0', 'unordered 1', 'unordered 2', 'ordered 2']);
  });

  it('can each be aborted without affecting concurrent reads', async () => {
    const abort = new AbortController();
    link.all(({ honest }) => (abort.abort('stop'), honest()));
    const calls = [state.get('a', { signal: abort.signal }), value()];
    expect(await settled(Promise.allSettled(calls))).toMatchObject([{ reason: 'stop' }, { value: 'old' }]);
  });
});

describe("the client's read queue", () => {
  it('delays a read, and does not order it, when too many questions are in flight', async () => {
    const unordered = jest.fn(
      () => new Promise<[{ revision: number }]>((resolve) => setTimeout(resolve, 1_000, [{ revision: 1 }])),
    );
    const queue = new ReadQueue({
      unordered,
      ordered: () => Promise.resolve({ revision: 2 }),
    });
    const read = async () =>
      (await queue.read({ op: 'list_halts' }, { startMs: 0, timeoutMs: 1e9, signal: undefined })).revision;
    const reads = [];
    while (reads.length <= QUESTIONS_IN_FLIGHT_MAX) {
      reads.push(read());
      await jest.advanceTimersByTimeAsync(1);
    }
    expect(unordered).toHaveBeenCalledTimes(QUESTIONS_IN_FLIGHT_MAX);
    expect(await settled(Promise.all(reads))).not.toContain(2);
  });
});
