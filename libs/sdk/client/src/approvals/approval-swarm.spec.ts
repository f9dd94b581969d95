import { genesisToJson } from '@concordat/protocol';
import { contextOptions } from '../contexts/context-options';
import { localContext, resolveContext } from '../contexts/resolve-context';
import { connect } from '../swarm/connect';
import { SwarmError } from '../swarm/errors';
import { HISTORY } from '../testing/state-link';
import { withApprovalSwarm } from './approval-swarm';

jest.mock('../swarm/connect', () => ({ connect: jest.fn() }));
jest.mock('../contexts/resolve-context');
jest.mock('../contexts/context-options');
jest.mock('./local-setup', () => ({
  localIdentity: ({ folder }: { folder: string }) => ({ keyFile: `${folder}/key.json`, storeFolder: folder }),
}));

const REMOTE = { name: 'prod', file: '/prod.json', swarmId: 'first', genesis: 'genesis.json', servers: ['member:1'] };
const SWARM = { ...REMOTE, localFolder: 'local' };

beforeEach(() => {
  jest.mocked(contextOptions).mockImplementation(({ swarmId, servers }) => ({ genesis: swarmId, servers }));
});
afterEach(() => jest.restoreAllMocks());

it.each([
  ["the context's key", '/agent.json', /^\/agent.json$/],
  ['its own key if the context has none', undefined, /^\/state\/concordat\/[0-9a-f]{16}\/key.json$/],
])(
  "with a context, a protected function uses the user's store, creates no policy, and signs with %s",
  async (_, key, keyFile) => {
    jest.replaceProperty(process, 'env', { XDG_STATE_HOME: '/state' });
    jest.mocked(connect).mockResolvedValue({ close: jest.fn() } as never);
    jest.mocked(resolveContext).mockReturnValue({ ...REMOTE, key });
    jest.mocked(contextOptions).mockReturnValue({ genesis: genesisToJson(HISTORY.genesis) });
    const { storeFolder, ensurePolicy } = await withApprovalSwarm({}, (swarm) => Promise.resolve(swarm));
    expect([storeFolder(), ensurePolicy]).toEqual(['/state/concordat/tickets', undefined]);
    expect(jest.mocked(connect).mock.lastCall?.[0]?.keyFile).toMatch(keyFile);
  },
);

it.each([
  [{}, 1],
  [{ servers: ['member:2'] }, 2],
  [{ swarmId: 'second' }, 2],
])(
  "two approval requests share a connection only if the local cluster's addresses and genesis are unchanged (changed fields: %j)",
  async (change, connections) => {
    const close = jest.fn();
    jest.mocked(connect).mockResolvedValue({ close } as never);
    jest.mocked(localContext).mockReturnValue(SWARM);
    await withApprovalSwarm({ swarm: 'local' }, () => {
      jest.mocked(localContext).mockReturnValue({ ...SWARM, ...change });
      return withApprovalSwarm({ swarm: 'local' }, () => Promise.resolve());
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
    ['is aborted if the swarm is replaced', () => ({ ...SWARM, swarmId: 'second' }), true],
  ])('%s', async (_, read, isEnded) => {
    jest.mocked(connect).mockResolvedValue({ close: jest.fn() } as never);
    jest.mocked(localContext).mockImplementation(read).mockReturnValueOnce(SWARM);
    const aborted = await withApprovalSwarm({ swarm: 'local' }, async ({ gone }) => {
      await jest.advanceTimersByTimeAsync(5_000);
      return gone?.aborted;
    });
    expect([aborted, jest.getTimerCount()]).toEqual([isEnded, 0]);
  });
});
