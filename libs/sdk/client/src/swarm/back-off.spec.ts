import { RefusedRequest } from '../ask-members';
import { settled } from '../testing/fake-time';
import { UnknownOutcomeError } from './errors';
import { SwarmClient } from './swarm-client';

const OVERLOADED = new RefusedRequest(429, 'OVERLOADED', 'overloaded');
const ask = jest.fn<Promise<unknown>, unknown[]>();
beforeEach(() => {
  jest.useFakeTimers();
  ask.mockReset().mockResolvedValue({ proposal_id: 'n1:0:1' });
});
afterEach(() => jest.useRealTimers());

describe.each<[string, (client: SwarmClient) => Promise<unknown>]>([
  ['an unsigned proposal', (client) => client.propose(1, { timeoutMs: 10_000 })],
  ['a call by name', (client) => client.call('get_history', {}, { timeoutMs: 10_000 })],
])('%s', (_, call) => {
  const send = () => call(new SwarmClient({ link: { ask, close: () => Promise.resolve() } }));

  it('is repeated a second after a member has refused it as overloaded', async () => {
    ask.mockRejectedValueOnce(OVERLOADED);
    const sending = send();
    await jest.advanceTimersByTimeAsync(999);
    expect(ask).toHaveBeenCalledTimes(1);
    await settled(sending);
    expect(ask).toHaveBeenCalledTimes(2);
  });

  it('fails if the overload lasts until its timeout', async () => {
    ask.mockRejectedValue(OVERLOADED);
    await expect(settled(send())).rejects.toBe(OVERLOADED);
  });

  it('is not repeated if a member may have executed it', async () => {
    ask.mockRejectedValueOnce(new UnknownOutcomeError([OVERLOADED]));
    await expect(settled(send())).rejects.toBeInstanceOf(UnknownOutcomeError);
  });
});
