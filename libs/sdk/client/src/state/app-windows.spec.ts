import { FIRST_CALLS } from '@concordat/shared-state';
import type { SwarmClient } from '../swarm/swarm-client';
import { pause } from '../swarm/waiting';
import { linkWithApp } from '../testing/app-scene';
import { settled } from '../testing/fake-time';
import { envelopeIn, requestsIn, type StateLink } from '../testing/state-link';
import type { CallOptions } from './types';

/** A batch executes three calls of one client with this input. */
const COSTLY = 35_000;
const CODE = `
  export const calls = {
    add(rounds, { store }) {
      for (let round = 0; round < rounds; round++);
      store.put('n', (store.get('n') ?? 0) + 1);
      return store.get('n');
    },
  };
  export const queries = { total: (_, { store }) => store.get('n') };`;

let link: StateLink;
let client: SwarmClient;

const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);
const burst = (count: number, rounds = 0, options: CallOptions = {}): Promise<unknown>[] =>
  upTo(count).map(() => client.app('test').call('add', rounds, options));
const envelopeSizes = (): number[] => link.executed.map(({ requests }) => requests.length);
const codesOf = (calls: Promise<unknown>[]): Promise<unknown[]> =>
  settled(Promise.all(calls.map((call) => call.catch((thrown: unknown) => (thrown as { code: unknown }).code))));

function advise(calls: unknown, delayMs = 0): void {
  link.all(async ({ honest, question }) => {
    await pause(delayMs, undefined);
    return { ...(await honest()), parallel_calls: requestsIn(question).map(() => calls) };
  });
}

beforeEach(() => {
  jest.useFakeTimers();
  link = linkWithApp(CODE);
  client = link.client();
});
afterEach(async () => {
  await settled(client.close());
  jest.useRealTimers();
});

describe('a burst of calls', () => {
  it('is sent in parts of the advised size, with the refused calls first', async () => {
    advise(3);
    expect(await settled(Promise.all(burst(12, COSTLY)))).toEqual(upTo(12));
    expect(envelopeSizes()).toEqual([FIRST_CALLS, 3, 3, 3]);
  });

  it.each([undefined, -1, 0.5, 'many', null])('ignores the advice %j', async (advice) => {
    advise(advice);
    await settled(Promise.all(burst(3 * FIRST_CALLS)));
    expect(envelopeSizes()).toEqual([FIRST_CALLS, FIRST_CALLS, FIRST_CALLS]);
  });

  it('does not use the advice for an earlier burst', async () => {
    advise(1000);
    for (let count = 0; count < 2; count++) {
      await settled(Promise.all(burst(FIRST_CALLS + 4)));
      await jest.advanceTimersByTimeAsync(1);
    }
    expect(envelopeSizes()).toEqual([FIRST_CALLS, 4, FIRST_CALLS, 4]);
  });

  it('is visible to the later queries of its turn, and delays no other write', async () => {
    advise(2);
    const calls = Promise.all(burst(20));
    const others = [client.app('test').query('total'), client.state.put('a', '1')];
    expect(await settled(Promise.all(others))).toMatchObject([20, expect.any(Number)]);
    expect(envelopeSizes()[0]).toBe(FIRST_CALLS + 1);
    await calls;
  });

  it('sends no call that has too little time left, and reports that it was not executed', async () => {
    advise(1, 300);
    const outcomes = await codesOf(burst(30, 0, { timeoutMs: 3_000 }));
    const total = Number(link.state.get('~app/test/n')?.value);
    expect(total).toBe(FIRST_CALLS + 6);
    expect(outcomes).toEqual([...upTo(total), ...upTo(30 - total).map(() => 'ENVELOPE_FULL')]);
    expect(await settled(Promise.all(burst(1)))).toEqual([total + 1]);
  });

  it('lets a waiting call time out or be aborted while the earlier calls have no response', async () => {
    advise(10, 2_000);
    const first = Promise.all(burst(FIRST_CALLS));
    const abort = new AbortController();
    setTimeout(() => abort.abort({ code: 'aborted' }), 100);
    const waiting = [...burst(1, 0, { timeoutMs: 500 }), ...burst(1, 0, { signal: abort.signal })];
    expect(await codesOf(waiting)).toEqual(['ENVELOPE_FULL', 'aborted']);
    expect(link.executed).toEqual([]);
    await settled(first);
    expect(await settled(Promise.all(burst(1)))).toEqual([FIRST_CALLS + 1]);
  });

  it('ends when the client is closed', async () => {
    link.all(({ silence }) => silence());
    const calls = Promise.allSettled(burst(50));
    await jest.advanceTimersByTimeAsync(10);
    const startMs = Date.now();
    await settled(client.close());
    expect((await settled(calls)).filter(({ status }) => status === 'rejected')).toHaveLength(50);
    expect(Date.now() - startMs).toBeLessThan(1_000);
  });
});

it('a write whose every attempt has a signed refusal has a known outcome', async () => {
  const endMs = Date.now() + 3_000;
  link.all(async ({ question, silence, honest }) => {
    if (question['envelope'] === undefined) return honest();
    if (Date.now() + 400 > endMs) return silence();
    await pause(400, undefined);
    const results = requestsIn(question).map(() => ({ revision: 1, error: 'ENVELOPE_FULL', message: '' }));
    return { results, epoch: 0, attestations: link.attest({ envelope: envelopeIn(question).id }, results) };
  });
  const options = { timeoutMs: 3_000 };
  const writes = [...burst(1, 0, options), client.state.put('a', '1', options)];
  expect(await codesOf(writes)).toEqual(['ENVELOPE_FULL', 'ENVELOPE_FULL']);
});
