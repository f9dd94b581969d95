import { RefusedRequest } from '../ask-members';
import { UnreachableError } from '../swarm/errors';
import { SwarmClient } from '../swarm/swarm-client';
import { settled } from '../testing/fake-time';
import { type MemberBehavior, StateLink } from '../testing/state-link';

describe("a client's handling of revisions and log positions that members say are in the future", () => {
  let link: StateLink;
  let client: SwarmClient;
  beforeEach(() => {
    jest.useFakeTimers();
    link = new StateLink();
    client = link.client();
    for (const key of ['k1', 'k2']) link.run({ op: 'put', key, value: '' });
  });
  afterEach(() => jest.useRealTimers());

  const refusing =
    (status: number, code: string): MemberBehavior =>
    ({ question, honest }) =>
      'envelope' in question ? honest() : Promise.reject(new RefusedRequest(status, code, code));
  const calls: [string, (revision: number) => Promise<unknown>][] = [
    ['a watch', (after) => client.state.watch('k', { after }).next()],
    ['a request for the history of key changes', (after) => client.state.changes('k', after)],
    ['a read from one member', (atLeast) => client.state.get('k1', { read: 'any', atLeast })],
    ['a read with a Merkle proof', (atLeast) => client.state.get('k1', { read: 'proven', atLeast })],
    ['a linearizable read', (atLeast) => client.state.get('k1', { read: 'latest', atLeast })],
    ['a linearizable list', (atLeast) => client.state.list('k', { read: 'latest', atLeast })],
  ];
  const withTickets: typeof calls = [...calls, ['a ticket feed', (after) => client.tickets.watch({ after }).next()]];

  it.each(withTickets)('%s fails with FUTURE_REVISION', async (_, call) => {
    link.all(refusing(400, 'FUTURE_REVISION'));
    await expect(settled(call(3))).rejects.toMatchObject({
      name: 'StateError',
      code: 'FUTURE_REVISION',
      message: expect.stringMatching(/revision 3.* revision 2/) as string,
    });
  });

  it.each(withTickets)('%s fails with FUTURE_REVISION if lagging members respond with BEHIND', async (_, call) => {
    link.all(refusing(503, 'BEHIND'));
    await expect(settled(call(3))).rejects.toMatchObject({ code: 'FUTURE_REVISION' });
  });

  it.each(calls)('%s succeeds if one member falsely responds with FUTURE_REVISION', async (_, call) => {
    link.conduct[0] = refusing(400, 'FUTURE_REVISION');
    link.conduct[1] = refusing(503, 'BEHIND');
    await expect(settled(call(1))).resolves.toBeDefined();
  });

  it('a watch keeps retrying while all members falsely claim that its start revision does not exist yet', async () => {
    link.all(refusing(400, 'FUTURE_REVISION'));
    const next = client.state.watch('k', { after: 1 }).next();
    await jest.advanceTimersByTimeAsync(5_000);
    link.all(undefined);
    expect(await settled(next)).toMatchObject({ value: { key: 'k2' } });
  });

  it('an unverified watch of decisions fails only after three consecutive responses say that its start position does not exist yet', async () => {
    const future = (): Promise<never> => Promise.reject(new RefusedRequest(400, 'FUTURE_CURSOR', 'not reached'));
    const away = (): Promise<never> => Promise.reject(new UnreachableError('no answer'));
    const batch = (): Promise<object> => Promise.resolve({ executed: 8, batches: [{ cursor: 8, decisions: [] }] });
    const answers = [future, future, away, future, batch, future, future, future];
    link.all(() => (answers.shift() ?? batch)());
    const batches = new SwarmClient({ link }).watch({ after: 7 });
    expect(await settled(batches.next())).toMatchObject({ value: { cursor: 8 } });
    await expect(settled(batches.next())).rejects.toMatchObject({ code: 'FUTURE_CURSOR' });
    expect(answers).toEqual([]);
  });
});
