import { connect } from '../swarm/connect';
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
])("shares a waiting call's connection only while the local swarm is the same: %j", async (change, connections) => {
  const close = jest.fn();
  jest.mocked(connect).mockResolvedValue({ close } as never);
  jest.mocked(readLocalSwarm).mockReturnValue(SWARM);
  await withApprovalSwarm('local', () => {
    jest.mocked(readLocalSwarm).mockReturnValue({ ...SWARM, ...change });
    return withApprovalSwarm('local', () => Promise.resolve());
  });
  expect(close).toHaveBeenCalledTimes(connections);
});
