import { type Genesis } from '@concordat/protocol';
import { FakeServer } from '@concordat/tooling/testing';
import { FakeWait } from '../testing/fake-wait';
import { decideFirst } from './first-decision';

const refusal = (status: number, code: string) => ({ status, body: { error: { code, message: 'no' } } });
const undecided = (status: string) => ({ body: { proposal_id: 'p', status } });

describe('the first proposal', () => {
  /** The member gives `response` twice, and then ends the attempts with a full disk. Resolves with their number. */
  async function attemptsAfter(response: { readonly body: object }, stallsAfter = Infinity): Promise<number> {
    const server: FakeServer = await FakeServer.listen({
      'POST /api/v1/propose': () => {
        if (server.requests.length === stallsAfter) release();
        return server.requests.length <= 2 || stallsAfter < Infinity ? response : refusal(507, 'DISK_FULL');
      },
    });
    let release = (): void => undefined;
    // The fake time stands still until the first poll returns.
    const polled = new Promise<[]>((resolve) => (release = () => resolve([])));
    const options = { genesis: {} as Genesis, token: undefined, folder: 'here', poll: () => polled };
    try {
      await decideFirst([server], { ...options, wait: new FakeWait().wait });
      return server.requests.length;
    } finally {
      await server.close();
    }
  }

  it.each([
    ['is still active', undecided('active')],
    ['has expired', undecided('expired')],
    ['finds no quorum', refusal(503, 'NO_QUORUM')],
    ['is refused as overload', refusal(429, 'OVERLOADED')],
  ])('is repeated if it %s', async (_, response) => {
    expect(await attemptsAfter(response)).toBe(3);
  });

  it('is not repeated if it is rejected', async () => {
    await expect(attemptsAfter(undecided('rejected'))).rejects.toThrow('is rejected, not decided');
  });

  it('fails with the last error when the start times out, and says that the data is unchanged', async () => {
    await expect(attemptsAfter(undecided('expired'), 2)).rejects.toMatchObject({
      code: 'NOT_DECIDED',
      message: expect.stringMatching(/not finished within \d+ s.*p is expired.*in here are unchanged/s) as string,
    });
  });
});
