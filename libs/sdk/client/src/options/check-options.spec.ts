import { connect } from '../swarm/connect';
import { UnreachableError } from '../swarm/errors';
import type { SwarmClient } from '../swarm/swarm-client';
import { StateLink } from '../testing/state-link';
import { checkOptions } from './check-options';

let link: StateLink;
let client: SwarmClient;
beforeEach(() => {
  link = new StateLink();
  client = link.client();
});
afterEach(() => client.close());

describe('put with ifRevision', () => {
  it('writes only at the given revision, also with a lease', async () => {
    const { state } = client;
    const lease = await state.grant(60_000);
    const first = await state.put('k', 'first', { ifRevision: 0 });
    const second = await state.put('k', 'second', { ifRevision: first, lease });
    for (const ifRevision of [0, first, second + 1])
      await expect(state.put('k', 'stale', { ifRevision })).rejects.toMatchObject({
        code: 'CONFLICT',
        entry: { value: 'second', revision: second, lease },
      });
    await expect(state.put('absent', '', { ifRevision: first })).rejects.toMatchObject({ code: 'CONFLICT' });
  });

  it('reports no conflict with its own write after a lost response', async () => {
    link.all(async ({ honest }) => {
      link.all((asked) => asked.honest());
      await honest();
      throw new UnreachableError('the response was lost');
    });
    const revision = await client.state.put('k', 'mine', { ifRevision: 0 });
    expect((await client.state.get('k')).entry).toMatchObject({ revision, version: 1 });
  });

  it.each([null, NaN, '', '1', -1])('rejects the revision %p instead of writing', async (ifRevision) => {
    await expect(client.state.put('k', '', { ifRevision } as never)).rejects.toMatchObject({ code: 'INVALID_FIELD' });
    expect(link.asked).toEqual([]);
  });
});

describe('an unknown option', () => {
  it.each<[string, string, string, (options: object) => Promise<unknown>]>([
    ['put', 'if_revision', 'ifRevision', (options) => client.state.put('k', '', options)],
    ['put', 'revision', 'ifRevision', (options) => client.state.put('k', '', options)],
    ['delete', 'if_revision', 'ifRevision', (options) => client.state.delete('k', options)],
    ['put', 'ttl', 'state.lease', (options) => client.state.put('k', '', options)],
    ['deletePrefix', 'ifRevision', '`txn`', (options) => client.state.deletePrefix('k', options)],
    ['txn', 'ifRevision', '`if`', (options) => client.state.txn({}, options)],
    ['connect', 'server', 'servers', (options) => connect(options)],
  ])('rejects %s with %s before it sends a request', async (_, name, advice, call) => {
    await expect(call({ [name]: 0 })).rejects.toThrow(new RegExp(`^${name}: unknown option; .*${advice}`));
    expect(link.asked).toEqual([]);
  });

  it('is also rejected if the options inherit it', async () => {
    const options = Object.create({ if_revision: 1 }) as object;
    await expect(client.state.put('k', '', options)).rejects.toThrow(/^if_revision: /);
  });

  it('is skipped if it is undefined, like a surplus argument', async () => {
    await client.state.put('k', 'written', { ttl: undefined } as object, ...([undefined] as unknown as []));
    expect((await client.state.get('k')).entry?.value).toBe('written');
  });

  it('does not compile if the type has it and the table does not', () => {
    // @ts-expect-error The table lacks `retries`.
    expect(() => checkOptions('isHealthy', { timeoutMs: 1, retries: 1 })).toThrow('retries: unknown option');
    // @ts-expect-error The type lacks `signal`.
    checkOptions('state.txn', { timeoutMs: 1 });
  });
});

describe('an option that is a getter of a class', () => {
  it('is read by connect, which would otherwise select the local swarm', async () => {
    class Settings {
      readonly unverified = true;
      get servers(): string {
        return 'http://127.0.0.1:1';
      }
    }
    const connected = await connect(new Settings());
    expect(connected.state.id).toBeUndefined();
    await connected.close();
  });

  it('is read by elect', async () => {
    class Settings {
      get waitMs(): number {
        return 0;
      }
    }
    await client.state.elect('leader', 'a');
    await expect(client.state.elect('leader', 'b', new Settings())).rejects.toMatchObject({ code: 'LOCK_TIMEOUT' });
  });
});

it.each(
  [17, 'text', true, null, [], new Map(), new URL('http://127.0.0.1:1'), AbortSignal.abort(), Promise.resolve({})].map(
    (each) => [each],
  ),
)('rejects %p in place of the options', async (options) => {
  await expect(client.state.delete('k', options as never)).rejects.toThrow('options: must be an object');
  expect(link.asked).toEqual([]);
});

it('rejects options after the last parameter, which would make a write unconditional', async () => {
  const surplus = [{ ifRevision: 7 }] as unknown as [];
  await expect(client.state.put('k', '', undefined, ...surplus)).rejects.toThrow('state.put: too many arguments');
  expect(link.asked).toEqual([]);
});

it('rejects a text in place of a flag, which would otherwise confirm an open vote', async () => {
  await expect(client.ballots.vote('b', 'yes', { open: 'false' } as never)).rejects.toThrow('open: must be true or');
});
