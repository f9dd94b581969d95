import { type Ask } from '../ask-members';
import { getSwarmSecurityStatus } from './security-status';

describe('the function getSwarmSecurityStatus', () => {
  it('sends its request with the result of askMembers, as in earlier releases', async () => {
    const ask: Ask = (endpoint) => Promise.resolve({ endpoint });
    expect(await getSwarmSecurityStatus(ask)).toEqual({ endpoint: 'protection.status' });
  });

  it.each([undefined, null, {}, 'http://127.0.0.1:8100'])('says how to call it when it is given %p', async (source) => {
    await expect(getSwarmSecurityStatus(source as Ask)).rejects.toThrow('(await connect()).getSwarmSecurityStatus()');
  });
});
