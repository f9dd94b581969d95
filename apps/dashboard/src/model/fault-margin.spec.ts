import { swarm } from '../testing/answers';
import { faultMargin } from './fault-margin';

const down = { state: 'unreachable', total_decisions: null } as const;
const liar = { state: 'byzantine', isolated: true, weight: 0 } as const;

describe("the dashboard's calculation of the cluster's remaining fault tolerance", () => {
  it.each([
    { name: 'tolerates one failure among four members', status: swarm(4), spare: 1, missing: 0, needed: [] },
    { name: 'tolerates two failures among seven members', status: swarm(7), spare: 2, missing: 0, needed: [] },
    { name: 'tolerates no failure with a single member', status: swarm(1), spare: 0, missing: 0, needed: ['node-0'] },
    {
      name: 'tolerates no further failure if one of four members is down',
      status: swarm(4, { 2: down }),
      ...{ spare: 0, missing: 0, needed: ['node-0', 'node-1', 'node-3'] },
    },
    {
      name: 'tolerates no further failure if one of four members is isolated',
      status: swarm(4, { 3: liar }),
      ...{ spare: 0, missing: 0, needed: ['node-0', 'node-1', 'node-2'] },
    },
    {
      name: 'counts a member that is catching up as a voter',
      status: swarm(4, { 1: { state: 'behind' } }),
      ...{ spare: 1, missing: 0, needed: [] },
    },
    {
      name: 'tolerates no further failure if one of four members has a wrong clock',
      status: swarm(4, { 1: { state: 'wrong-clock' } }),
      ...{ spare: 0, missing: 0, needed: ['node-0', 'node-2', 'node-3'] },
    },
    {
      name: 'shows the quorum as one member short if two of four are unreachable, even if the server says that consensus is possible',
      status: swarm(4, { 1: down, 2: down }, { consensus_possible: true }),
      ...{ spare: 0, missing: 1, needed: ['node-0', 'node-3'] },
    },
    {
      name: 'shows the quorum as one member short if two of four are down',
      status: swarm(4, { 1: down, 2: down }),
      ...{ spare: 0, missing: 1, needed: ['node-0', 'node-3'] },
    },
    {
      name: 'shows the quorum as two members short if three of four are down',
      status: swarm(4, { 0: down, 1: down, 2: down }),
      ...{ spare: 0, missing: 2, needed: ['node-3'] },
    },
    {
      name: 'assumes that the member with the highest voting weight fails first',
      status: swarm(4, { 0: { weight: 3 } }, { quorum: 5 }),
      ...{ spare: 0, missing: 0, needed: ['node-0'] },
    },
    {
      name: 'does not count the minority side of a network partition',
      status: swarm(
        7,
        {},
        {
          connectivity: {
            groups: [
              { members: ['node-0', 'node-1', 'node-2', 'node-3', 'node-4'], weight: 5, quorum: true },
              { members: ['node-5', 'node-6'], weight: 2, quorum: false },
            ],
            links_down: [],
            one_way: [],
          },
        },
      ),
      ...{ spare: 0, missing: 0, needed: ['node-0', 'node-1', 'node-2', 'node-3', 'node-4'] },
    },
  ])('$name', ({ status, spare, missing, needed }) => {
    const margin = faultMargin(status);
    expect([margin.spare, margin.missing, [...margin.needed]]).toEqual([spare, missing, needed]);
  });
});
