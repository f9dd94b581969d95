import { genesisToJson } from '@concordat/protocol';
import { DecidingLink } from '../testing/deciding-link';
import { settled } from '../testing/fake-time';
import { connect } from './connect';
import { connect as connectInBrowser } from './connect-browser';
import { UnreachableError } from './errors';
import { HttpLink } from './links/http-link';
import type { SwarmClient } from './swarm-client';

const servers = 'http://127.0.0.1:1';
const genesis = genesisToJson(DecidingLink.genesis);
/** It exceeds the default, so that a call which ignores it ends too early. */
const TIMEOUT_MS = 50_000;

const CALLS: [string, (client: SwarmClient, options?: object) => Promise<unknown>][] = [
  ['state.put', ({ state }, options) => state.put('a', '1', options)],
  ['state.get', ({ state }, options) => state.get('a', options)],
  ['state.get of any member', ({ state }, options) => state.get('a', { ...options, read: 'any' })],
  ['state.lease', ({ state }, options) => state.lease(10_000, options)],
  [
    'tickets.request',
    ({ tickets }, options) => tickets.request({ kind: 'a', key: 'b', arguments: 1, costMax: 0 }, options),
  ],
  ['decide', (client, options) => client.decide(1, options)],
];

beforeEach(() => {
  jest.useFakeTimers();
  jest.spyOn(HttpLink.prototype, 'ask').mockRejectedValue(new UnreachableError('no member responds'));
});
afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

async function failingMs(call: Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await expect(settled(call)).rejects.toThrow();
  return performance.now() - startMs;
}

describe.each([
  ['connect', connect],
  ["the browser's connect", (options: object) => Promise.try(() => connectInBrowser({ servers, ...options }))],
])('the option `timeoutMs` of %s', (_, open) => {
  it.each(CALLS)('is the timeout of %s, unless that call has its own', async (_name, call) => {
    const client = await open({ servers, genesis, timeoutMs: TIMEOUT_MS });
    expect(await failingMs(call(client))).toBeGreaterThan(TIMEOUT_MS - 5_000);
    expect(await failingMs(call(client, { timeoutMs: 2_000 }))).toBeLessThan(10_000);
    await settled(client.close());
  });

  it('must be a number of milliseconds', async () => {
    await expect(open({ servers, genesis, timeoutMs: -1 })).rejects.toThrow('timeoutMs must be');
  });
});
