import 'reflect-metadata';
import { readFileSync } from 'node:fs';
import { ALL_OPERATIONS } from '@concordat/api';
import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { genesisFromJson, millis, swarmId } from '@concordat/protocol';
import { until } from '@concordat/until';
import { headers, type NatsConnection, nkeyAuthenticator } from '@nats-io/transport-node';
import { type ClientNats, ClientProxyFactory, NatsRecordBuilder, Transport } from '@nestjs/microservices';
import { fromSeed } from 'nkeys.js';
import { firstValueFrom, lastValueFrom, timeout } from 'rxjs';
import { LockedSwarm } from './testing/locked-swarm';
import { SWARM } from './testing/provisioned';
import { GENEROUS_TIMEOUTS, REQUEST_TIMEOUT_MS } from './testing/timeouts';

type Fields = Record<string, unknown>;

const VERBS = [...new Set(ALL_OPERATIONS.flatMap(({ verb }) => verb ?? []))];
const MEMBERS = ['node-0', 'node-1', 'node-2', 'node-3'];

let swarm: LockedSwarm;
let proxy: ClientNats;
let plain: NatsConnection;

beforeAll(async () => {
  swarm = await LockedSwarm.start({ ...GENEROUS_TIMEOUTS, DRAIN_TIMEOUT_MS: '120000' });
  const seed = Buffer.from(readFileSync(swarm.provisioned.file('client', 'nats.nk'), 'utf8').trim());
  const options = {
    servers: swarm.provisioned.natsUrl,
    tls: { caFile: swarm.authority },
    authenticator: nkeyAuthenticator(seed),
    inboxPrefix: `_INBOX.${fromSeed(seed).getPublicKey()}`,
  };
  proxy = ClientProxyFactory.create({ transport: Transport.NATS, options }) as unknown as ClientNats;
  plain = (await proxy.connect()) as NatsConnection;
  for (const member of MEMBERS) await until(`${member} serves`, () => send(`state.get.${member}`, { key: 'k' }));
});
afterAll(async () => {
  await proxy.close();
  await swarm.stop();
});

const subjectOf = (verb: string): string => `bft.${SWARM}.api.${verb}`;
/** `lastValueFrom` also checks that the observable completes. */
const send = (verb: string, data: unknown): Promise<Fields> =>
  lastValueFrom(proxy.send<Fields>(subjectOf(verb), data).pipe(timeout(REQUEST_TIMEOUT_MS)));
const emit = (verb: string, data: unknown): Promise<unknown> =>
  firstValueFrom(proxy.emit(subjectOf(verb), data), { defaultValue: undefined });
const valueOf = async (key: string): Promise<unknown> =>
  ((await send('state.get', { key }))['entry'] as Fields | null)?.['value'];
const processOf = (name: string) => swarm.processes.find((each) => each.name === name)!;

async function emitted(name: string, outcome: string): Promise<number> {
  const { text } = await swarm.ask(name, '/metrics');
  return Number(new RegExp(`^api_emitted_calls_total{outcome="${outcome}"} (\\d+)`, 'm').exec(text)?.[1]);
}

describe("NestJS's ClientProxy.send", () => {
  it.each(VERBS)('gets the same fields or the same error from %s as a plain NATS client', async (verb) => {
    const { example = {}, raw } = ALL_OPERATIONS.find((operation) => operation.verb === verb)!;
    // The swarm's state can change between the two calls, and two members may respond.
    const outcome = await until('equal outcomes', async () => {
      const reply = await plain.request(subjectOf(verb), JSON.stringify(example), { timeout: REQUEST_TIMEOUT_MS });
      const { error } = reply.json<{ error?: Fields }>();
      const status = Number(reply.headers?.get('Nats-Service-Error-Code'));
      // A plain request to `submit` is binary, and Nest's is JSON.
      const code = raw === 'envelope' ? 'INVALID_FIELD' : error?.['code'];
      const received = await send(verb, example).then(
        (response) => ({ fields: Object.keys(response) }),
        (thrown: unknown) => ({ code: (thrown as Fields)['code'], status: (thrown as Fields)['status'] }),
      );
      expect(received).toEqual(error === undefined ? { fields: Object.keys(reply.json<Fields>()) } : { code, status });
      return received;
    });
    expect(outcome).not.toMatchObject({ code: 'INTERNAL' });
  });

  it('fails the observable with the code, status and details of a rejection', async () => {
    await send('state.put', { key: 'taken', value: 'a' });
    await expect(send('state.put', { key: 'taken', value: 'b', if_revision: 0 })).rejects.toMatchObject({
      code: 'CONFLICT',
      status: 409,
      message: expect.any(String) as string,
      details: { entry: { value: 'a' } },
    });
  });

  it("decides a value that looks like Nest's own messages unchanged", async () => {
    const value = { pattern: 'p', data: { err: 'e', response: 1, isDisposed: true }, id: '7' };
    expect(await send('propose', { value, wait: true })).toMatchObject({ status: 'decided', decided_value: value });
  });

  it('submits a signed envelope in base64url', async () => {
    const genesis = genesisFromJson(JSON.parse(readFileSync(swarm.provisioned.file('client', 'genesis.json'), 'utf8')));
    const suite = signatureSuite('ed25519');
    const { privateKey } = suite.generate();
    const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: swarmId(nativeHash, genesis) });
    const request = { category: 'general', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
    const requests = [{ ...request, expiresAt: millis(Date.now() + 60_000), value: Buffer.from('7') }];
    const envelope = Buffer.from(signer.signEnvelope({ firstNonce: 1n, requests }).bytes).toString('base64url');
    expect(await send('submit', { envelope, wait: true })).toMatchObject({ status: 'decided' });
  });

  it("passes a record's headers", async () => {
    const given = headers();
    given.set('Idempotency-Key', 'a,b');
    const record = new NatsRecordBuilder({ app: 'a', function: 'f' }).setHeaders(given).build();
    await expect(send('state.app-call.node-0', record)).rejects.toMatchObject({
      details: [{ field: 'Idempotency-Key' }],
    });
  });

  it.each([
    ['state.txn', 'if-match', '"1"', {}],
    ['state.put', 'IF-MATCH', '', { key: 'a', value: '' }],
    ['propose', 'idempotency-key', 'k', { value: 1 }],
  ])('rejects %s with the header %s: %p', async (endpoint, name, value, request) => {
    const given = headers();
    given.set(name, value);
    await expect(send(endpoint, new NatsRecordBuilder(request).setHeaders(given).build())).rejects.toMatchObject({
      details: [{ field: expect.stringMatching(new RegExp(`^${name}$`, 'i')) as string }],
    });
  });

  it('answers 1,000 concurrent calls, each of which needs a subscription', async () => {
    const calls = Array.from({ length: 1_000 }, () => send('health', {}).catch((thrown: unknown) => thrown as Fields));
    // A busy member may refuse a call, but no response may be lost.
    const lost = (await Promise.all(calls)).filter((each) => !('node_id' in each) && each['code'] !== 'OVERLOADED');
    expect(lost).toEqual([]);
  });
});

describe("NestJS's ClientProxy.emit", () => {
  it('executes a write once, and a plain message without a reply subject is still ignored', async () => {
    const before = await emitted('node-1', 'executed');
    plain.publish(subjectOf('state.put.node-1'), JSON.stringify({ key: 'published', value: 'a' }));
    await emit('state.put.node-1', { key: 'emitted', value: 'a' });
    await until('the emitted call', async () => (await emitted('node-1', 'executed')) === before + 1);
    expect([await valueOf('emitted'), await valueOf('published')]).toEqual(['a', undefined]);
  });

  it.each([
    ['an invalid write', 'node-2', 'state.put', { key: 'k', value: 'hunter2', hunter2: 1 }, 'INVALID_FIELD'],
    ['a read', 'node-3', 'state.get', { key: 'hunter2' }, 'NOT_SUPPORTED'],
    ['an invalid call of a guard', 'orchestrator', 'protection.override', { hunter2: 1 }, 'an emitted call failed'],
  ])('counts and logs the failure of %s, without its content', async (_, name, verb, data, logged) => {
    await emit(`${verb}.${name}`, data);
    await until('the failure', async () => (await emitted(name, 'failed')) === 1);
    await until('the log line', () => processOf(name).log().includes(logged));
    expect(processOf(name).log()).not.toContain('hunter2');
  });

  it('executes a burst although its member is stopped gracefully', async () => {
    const keyCount = async (): Promise<number> =>
      ((await send('state.usage.node-0', {}))['usage'] as Fields)['keys'] as number;
    const before = await keyCount();
    const keys = Array.from({ length: 3_000 }, (_, index) => `burst/${index}`);
    await Promise.all(keys.map((key) => emit('state.put.node-3', { key, value: 'a' })));
    await send('health.node-3', {});
    await processOf('node-3').end('SIGTERM');
    await send('state.put.node-0', { key: 'emitted', value: 'b' });
    expect(await keyCount()).toBe(before + keys.length);
  });
});
