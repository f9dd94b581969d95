import { ConcordatHealthIndicator, ConcordatModule } from '../nestjs';
import { connect } from '../swarm/connect';
import { connect as connectInBrowser } from '../swarm/connect-browser';
import { UnreachableError } from '../swarm/errors';
import type { SwarmClient } from '../swarm/swarm-client';
import { linkOfProtocol, type StateLink } from '../testing/state-link';
import { MemoryTable, PAYMENT, TicketScene } from '../testing/ticket-scene';
import { transactionStore } from '../tickets/transaction-store';
import { withTicket } from '../tickets/with-ticket';
import { checkOptions } from './check-options';
import { type Call, OPTIONS, STRICT_CALLS } from './option-table';

const PARTS = ['state', 'tickets', 'ballots', 'changes', 'clients', 'apps'] as const;
type Part = (typeof PARTS)[number];
type MethodsOf<Name extends string, T> = {
  [Key in keyof T & string]: T[Key] extends (...args: never) => unknown ? `${Name}.${Key}` : never;
}[keyof T & string];
type Method = MethodsOf<'swarm', SwarmClient> | { [Name in Part]: MethodsOf<Name, SwarmClient[Name]> }[Part];

// A new method does not compile until it has a row in the table, or a reason here.
export const WITHOUT_ROW = {
  'swarm.app': 'no options',
  'swarm.close': 'no options',
  'swarm.vote': 'alias',
  'state.close': 'no options',
  'tickets.ask': 'alias',
  'changes.of': 'no options',
  'clients.proveKey': 'no options',
  'apps.sendPage': 'not public',
} satisfies Record<Exclude<Method, Call>, string>;

let link: StateLink;
let client: SwarmClient;
let warnings: string[];
beforeEach(() => {
  link = linkOfProtocol(5);
  client = link.client();
  warnings = [];
  jest.spyOn(process, 'emitWarning').mockImplementation((message) => void warnings.push(String(message)));
});
afterEach(async () => {
  jest.restoreAllMocks();
  await client.close();
});

const callsWarnedAbout = (name: string): string[] =>
  warnings.filter((text) => text.includes(`"${name}"`)).map((text) => text.split(' ignores ')[0] ?? '');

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
    expect(warnings).toEqual([]);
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

describe('an option that would change the result', () => {
  it.each<[string, string, string, (options: object) => Promise<unknown>]>([
    ['put', 'if_revision', 'ifRevision', (options) => client.state.put('k', '', options)],
    ['delete', 'if_revision', 'ifRevision', (options) => client.state.delete('k', options)],
    ['put', 'ttl', 'lease', (options) => client.state.put('k', '', options)],
    ['create', 'ttlMs', 'lease', (options) => client.state.create('k', '', options)],
    ['update', 'ttl', 'lease', (options) => client.state.update('k', '', 1, options)],
    ['deletePrefix', 'if_revision', 'txn', (options) => client.state.deletePrefix('k', options)],
    ['txn', 'if_revision', 'if', (options) => client.state.txn({}, options)],
    ['txn', 'ttlMs', 'lease', (options) => client.state.txn({}, options)],
    ['connect', 'url', 'servers', (options) => connect(options)],
  ])('rejects %s with %s before it sends a request', async (_, name, real, call) => {
    await expect(call({ [name]: 0, [real]: undefined })).rejects.toThrow(new RegExp(`^${name}: .*\`${real}\``));
    expect(link.asked).toEqual([]);
  });

  it('is also rejected if the options inherit it', async () => {
    const options = Object.create({ if_revision: 1 }) as object;
    await expect(client.state.put('k', '', options)).rejects.toThrow(/^if_revision: /);
  });

  it('only warns beside the real option', async () => {
    await client.state.put('k', '', { if_revision: 5, ifRevision: 0 } as object);
    expect(callsWarnedAbout('if_revision')).toEqual(['state.put']);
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

describe('any other unknown option', () => {
  it('warns once per call and name, without its value, unless it is undefined', async () => {
    const options = { password: 'hunter2', absent: undefined, ttl: undefined } as object;
    for (const key of ['a', 'b']) await client.state.put(key, 'written', options);
    expect((await client.state.get('b', options)).entry?.value).toBe('written');
    expect(warnings).toEqual([
      'state.put ignores the unknown option "password"; its options are timeoutMs, signal, lease, ifRevision',
      'state.get ignores the unknown option "password"; its options are timeoutMs, signal, read, atLeast',
    ]);
  });

  it('warns of a URL in place of the options, although it has no fields of its own', async () => {
    await client.state.get('a', new URL('http://127.0.0.1:1') as object);
    expect(warnings).toEqual([expect.stringContaining('state.get ignores its options, which must be an object')]);
  });

  const methods = (Object.keys(OPTIONS) as Call[]).filter((call) =>
    ['swarm', 'app', ...PARTS].some((owner) => call.startsWith(`${owner}.`)),
  );
  it.each(methods)('is reported by %s', async (call) => {
    const [owner, method] = call.split('.') as [Part | 'swarm' | 'app', string];
    const target = owner === 'swarm' ? client : owner === 'app' ? client.app('a') : client[owner];
    const options = { surplus: 1, signal: AbortSignal.abort() };
    const run = async (): Promise<unknown> => {
      // The options are in every position, so most calls then reject their other arguments.
      const result: unknown = Reflect.apply(
        Reflect.get(target, method) as () => unknown,
        target,
        Array(4).fill(options),
      );
      return Symbol.asyncIterator in Object(result) ? await (result as AsyncGenerator).next() : result;
    };
    const failure = String(
      await run()
        .catch((thrown: unknown) => thrown)
        .then((end) => end instanceof Error && end),
    );
    if (STRICT_CALLS.includes(call)) expect(failure).toContain('surplus: unknown option');
    else expect(callsWarnedAbout('surplus').filter((each) => !each.startsWith('the '))).toEqual([call]);
  });

  it('is reported only by the function that the program called', async () => {
    const extra = { extra: 1 } as object;
    const scene = new TicketScene();
    const request = { kind: 'pay', key: 'a', arguments: PAYMENT, ...extra };
    const ticket = await scene.agent.tickets.awaitApproval(request, { waitMs: 9_000, ...extra });
    const config = { kind: 'pay', store: transactionStore(new MemoryTable()), ...extra };
    await withTicket(scene.payer, config, () => 'paid')(ticket, PAYMENT, { waitMs: 9_000, ...extra });
    await (await client.state.lock('a', extra)).release(extra);
    await (await client.state.lease(9_000)).revoke(extra);
    await new ConcordatHealthIndicator(client).isHealthy('swarm', extra);
    ConcordatModule.forRootAsync({ useFactory: () => ({}), ...extra });
    await (await connect({ servers: 'http://127.0.0.1:1', unverified: true, brokerFiles: extra, ...extra })).close();
    await connectInBrowser({ servers: 'http://127.0.0.1:1', unverified: true, ...extra }).close();
    expect(callsWarnedAbout('extra')).toEqual([
      ...['tickets.awaitApproval', 'the request for a ticket', 'withTicket', 'a function of withTicket'],
      ...['state.lock', 'lock.release', 'lease.revoke', 'isHealthy', 'ConcordatModule.forRootAsync'],
      ...['connect', 'connect.brokerFiles', 'browser connect'],
    ]);
    expect(warnings).toHaveLength(callsWarnedAbout('extra').length);
  });

  it('does not compile if the type has it and the table does not', () => {
    // @ts-expect-error The table lacks `retries`.
    checkOptions('isHealthy', { timeoutMs: 1, retries: 1 });
    // @ts-expect-error The type lacks `signal`.
    checkOptions('state.txn', { timeoutMs: 1 });
    expect(callsWarnedAbout('retries')).toEqual(['isHealthy']);
  });
});
