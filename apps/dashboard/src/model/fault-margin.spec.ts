import { swarm } from '../testing/answers';
import { faultMargin } from './fault-margin';

const down = { state: 'unreachable', total_decisions: null } as const;
const liar = { state: 'byzantine', isolated: true, weight: 0 } as const;

describe('who may fail next', () => {
  it.each([
    { name: 'one of four', status: swarm(4), spare: 1, missing: 0, needed: [] },
    { name: 'two of seven', status: swarm(7), spare: 2, missing: 0, needed: [] },
    { name: 'nobody of one', status: swarm(1), spare: 0, missing: 0, needed: ['node-0'] },
    {
      name: 'nobody, once one of four is down',
      status: swarm(4, { 2: down }),
      ...{ spare: 0, missing: 0, needed: ['node-0', 'node-1', 'node-3'] },
    },
    {
      name: 'nobody, once one of four is isolated',
      status: swarm(4, { 3: liar }),
      ...{ spare: 0, missing: 0, needed: ['node-0', 'node-1', 'node-2'] },
    },
    {
      name: 'one that catches up counts: it votes',
      status: swarm(4, { 1: { state: 'behind' } }),
      ...{ spare: 1, missing: 0, needed: [] },
    },
    {
      name: 'nobody, while the clock of one of four is wrong',
      status: swarm(4, { 1: { state: 'wrong-clock' } }),
      ...{ spare: 0, missing: 0, needed: ['node-0', 'node-2', 'node-3'] },
    },
    {
      name: 'who hears too few says so, though others may decide',
      status: swarm(4, { 1: down, 2: down }, { consensus_possible: true }),
      ...{ spare: 0, missing: 1, needed: ['node-0', 'node-3'] },
    },
    {
      name: 'two down of four: one must come back',
      status: swarm(4, { 1: down, 2: down }),
      ...{ spare: 0, missing: 1, needed: ['node-0', 'node-3'] },
    },
    {
      name: 'three down of four: two must come back',
      status: swarm(4, { 0: down, 1: down, 2: down }),
      ...{ spare: 0, missing: 2, needed: ['node-3'] },
    },
    {
      name: 'where votes are weighted, the heaviest counts',
      status: swarm(4, { 0: { weight: 3 } }, { quorum: 5 }),
      ...{ spare: 0, missing: 0, needed: ['node-0'] },
    },
    {
      name: 'the smaller side of a split does not help the greater one',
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
