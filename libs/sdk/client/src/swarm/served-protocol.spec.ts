import { RefusedRequest } from '../ask-members';
import { EpochHistory } from '../testing/epoch-history';
import { settled } from '../testing/fake-time';
import { type MemberBehavior, OPERATOR, requestsIn, StateLink } from '../testing/state-link';
import type { SwarmClient } from './swarm-client';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** Returns a link to a swarm on an old protocol, which `upgrade` migrates. */
const oldSwarm = (protocol: number): StateLink => new StateLink(protocol, new EpochHistory('a', protocol, 6));
const refusing =
  (status: number, code: string): MemberBehavior =>
  () =>
    Promise.reject(new RefusedRequest(status, code, code));
const executedOperations = (link: StateLink): string[] =>
  link.executed
    .flatMap(({ bytes }) => requestsIn({ envelope: Buffer.from(bytes).toString('base64url') }))
    .map(({ op }) => op);
const tooOld = (protocol: number): object => ({
  code: 'NOT_SUPPORTED',
  message: expect.stringMatching(`uses protocol ${protocol}, .* upgrade the members`) as unknown,
});

describe('a swarm whose current protocol is not served', () => {
  it.each<[string, (client: SwarmClient) => Promise<unknown>]>([
    ['a write', ({ state }) => state.put('a', '1')],
    ['a read', ({ state }) => state.get('a')],
    ['a read with a proof', ({ state }) => state.get('a', { read: 'proven' })],
    ['a lock', ({ state }) => state.lock('a')],
    ['a watch', ({ state }) => state.watch('a', { after: 0 }).next()],
    ['a request for a ticket', ({ tickets }) => tickets.request({ kind: 'pay', key: 'k', arguments: {}, costMax: 0 })],
    ['a proposal', (client) => client.decide(1)],
  ])('makes %s fail before the client sends a write', async (_, call) => {
    const link = oldSwarm(5);
    await expect(settled(call(link.client(OPERATOR.privateKey)))).rejects.toMatchObject(tooOld(5));
    expect(executedOperations(link)).toEqual(['get']);
  });

  it('is named as such if it has no shared state', async () => {
    const link = oldSwarm(1);
    link.all(refusing(400, 'NOT_SUPPORTED'));
    await expect(settled(link.client().state.put('a', '1'))).rejects.toMatchObject(tooOld(1));
  });

  it('works for the same client after its migration, while the confirmation of the old epoch is still valid', async () => {
    const link = oldSwarm(5);
    const { state } = link.client();
    await expect(settled(state.put('a', '1'))).rejects.toMatchObject(tooOld(5));
    link.upgrade();
    await settled(state.put('a', '2'));
    expect(link.state.get('a')).toMatchObject({ value: '2', version: 1 });
  });
});

describe('a swarm with an old genesis', () => {
  it('gets only the requests of the calls, in their order, once it is migrated', async () => {
    const link = oldSwarm(2);
    link.upgrade();
    const { state } = link.client();
    await settled(Promise.all([state.put('a', '1'), state.delete('a')]));
    expect(executedOperations(link)).toEqual(['put', 'delete']);
  });

  it('works for a client that has cached an epoch from before the migration', async () => {
    const link = new StateLink(6, new EpochHistory('a', 2, 6, 3));
    const records = new Map<string, string>();
    link.epochStore = { read: (name) => records.get(name), write: (name, text) => void records.set(name, text) };
    link.epoch = 2;
    await expect(settled(link.client().state.get('a'))).rejects.toMatchObject(tooOld(2));
    expect(records.size).toBe(1);
    link.epoch = 3;
    await settled(link.client().state.put('a', '1'));
    expect(link.state.get('a')).toMatchObject({ value: '1' });
  });

  it('makes a call wait while the members migrate it, although they confirm the old epoch', async () => {
    const link = oldSwarm(2);
    link.all(refusing(503, 'NO_QUORUM'));
    setTimeout(() => {
      link.upgrade();
      link.all(undefined);
    }, 5_000);
    await settled(link.client().state.put('a', '1'));
    expect(link.state.get('a')).toMatchObject({ value: '1', version: 1 });
  });

  it("fails a write with the members' error, and a known outcome, if the migration outlasts the timeout", async () => {
    const link = oldSwarm(2);
    link.all(refusing(503, 'NO_QUORUM'));
    await expect(settled(link.client().state.put('a', '1'))).rejects.toMatchObject({ status: 503, code: 'NO_QUORUM' });
  });
});
