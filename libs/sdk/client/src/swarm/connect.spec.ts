import { genesisToJson } from '@concordat/protocol';
import { DecidingLink } from '../testing/deciding-link';
import { connect, type ConnectOptions } from './connect';
import { connect as connectInBrowser } from './connect-browser';

const servers = 'http://127.0.0.1:1';
const genesis = genesisToJson(DecidingLink.genesis);

describe.each([
  ['connect', connect],
  ["the browser's connect", (options: object) => Promise.try(() => connectInBrowser({ servers, ...options }))],
])('%s', (_, open) => {
  it.each<[string, object, RegExp]>([
    ['only addresses', {}, /^genesis: is missing.*`unverified: true`$/],
    ['an undefined genesis', { genesis: undefined }, /^genesis: is missing/],
    ['a null genesis', { genesis: null, unverified: false }, /^genesis: is missing/],
    ['`unverified` as a text', { unverified: 'false' }, /^unverified: must be true or false/],
    ['`unverified` with a genesis', { genesis, unverified: true }, /^unverified: cannot be combined/],
    ['`unverified` with a key', { privateKey: new Uint8Array(32), unverified: true }, /^privateKey: requires/],
    ['`unverified` with a pin', { pin: { epoch: 1 }, unverified: true }, /^pin: requires/],
  ])('rejects %s', async (_, options, error) => {
    await expect(open({ servers, ...options })).rejects.toThrow(error);
  });

  it('creates a client without an identity if the caller passes `unverified`', async () => {
    const client = await open({ servers, unverified: true });
    expect(client.publicKey).toBeUndefined();
    await client.close();
  });
});

it.each<ConnectOptions>([{}, { context: './planner' }])(
  'rejects `unverified` without addresses: %j',
  async (options) => {
    await expect(connect({ ...options, unverified: true })).rejects.toThrow(/^unverified: requires `servers`/);
  },
);
