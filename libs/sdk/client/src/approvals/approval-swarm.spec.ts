import { connect } from '../swarm/connect';
import { SwarmError } from '../swarm/errors';
import { withApprovalSwarm } from './approval-swarm';
import { readLocalSwarm } from './local-swarm';

jest.mock('../swarm/connect', () => ({ connect: jest.fn() }));
jest.mock('./local-swarm', () => ({ readLocalSwarm: jest.fn() }));
jest.mock('./local-setup', () => ({ localIdentity: () => ({}) }));

const SWARM = { folder: 'local', genesis: 'first', servers: ['member:1'] };

it.each([
  [{}, 1],
  [{ servers: ['member:2'] }, 2],
  [{ genesis: 'second' }, 2],
])(
  "two approval requests share a connection only if the local cluster's addresses and genesis are unchanged (changed fields: %j)",
  async (change, connections) => {
    const close = jest.fn();
    jest.mocked(connect).mockResolvedValue({ close } as never);
    jest.mocked(readLocalSwarm).mockReturnValue(SWARM);
    await withApprovalSwarm('local', () => {
      jest.mocked(readLocalSwarm).mockReturnValue({ ...SWARM, ...change });
      return withApprovalSwarm('local', () => Promise.resolve());
    });
    expect(close).toHaveBeenCalledTimes(connections);
  },
);

describe('a call that waits for approval from a cluster (swarm) on the local machine', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  const stopped = () => {
    throw new SwarmError('not running');
  };

  it.each([
    ['continues if the swarm stops', stopped, false],
    ['continues if a member is added', () => ({ ...SWARM, servers: ['member:1', 'member:2'] }), false],
    ['is aborted if all member addresses change', () => ({ ...SWARM, servers: ['member:2'] }), true],
    ['is aborted if the swarm is replaced', () => ({ ...SWARM, genesis: 'second' }), true],
  ])('%s', async (_, read, isEnded) => {
    jest.mocked(connect).mockResolvedValue({ close: jest.fn() } as never);
    jest.mocked(readLocalSwarm).mockImplementation(read).mockReturnValueOnce(SWARM);
    const aborted = await withApprovalSwarm('local', async ({ gone }) => {
      await jest.advanceTimersByTimeAsync(5_000);
      return gone?.aborted;
    });
    expect([aborted, jest.getTimerCount()]).toEqual([isEnded, 0]);
  });
});
