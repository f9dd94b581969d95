import { answerWith, swarm } from '../testing/answers';
import { situationOf } from './situation';

const down = { state: 'unreachable', total_decisions: null } as const;
const wrongClock = { state: 'wrong-clock', not_voting_because: 'its clock is 3 hours ahead of the others' } as const;
/** Status overrides that mark seven of nine members as unreachable. */
const gone = Object.fromEntries([0, 1, 2, 3, 4, 5, 6].map((index) => [index, down]));
const liar = { state: 'byzantine', isolated: true, weight: 0 } as const;

describe("the dashboard's text summary of the cluster status", () => {
  it.each([
    [
      'four healthy members',
      swarm(4),
      'good',
      'All four members agree',
      'Any one of them can fail or lie, and decisions continue.',
    ],
    ['seven healthy members', swarm(7), 'good', 'All seven members agree', 'Any two of them can fail'],
    ['a single-member swarm', swarm(1), 'care', 'One member decides alone', 'decisions stop if this member fails'],
    [
      'one unreachable member',
      swarm(4, { 0: down }),
      'care',
      'node-0 is down, decisions continue',
      'all three remaining members are needed',
    ],
    [
      'a proven Byzantine member',
      swarm(4, { 3: liar }),
      'care',
      'node-3 was caught lying, decisions continue',
      'Signed messages prove it',
    ],
    [
      'a released Byzantine member',
      swarm(
        4,
        { 3: { state: 'byzantine' } },
        { problems: [{ code: 'byzantine_member', message: 'Run `a command`.' }] },
      ),
      'care',
      'node-3 was caught lying, decisions continue',
      'all three remaining members are needed. Run a command.',
    ],
    [
      'members with different states',
      swarm(4, {}, { consensus_possible: false, problems: [{ code: 'states_differ', message: 'a versus b' }] }),
      'bad',
      'The members report different states',
      'a versus b',
    ],
    [
      'a migration that waits for members',
      swarm(4, { 0: down, 1: down }, { problems: [{ code: 'migrating', message: 'it lacks node-0' }] }),
      'care',
      'The swarm is migrating',
      'it lacks node-0',
    ],
    [
      'a logger that does not log',
      swarm(4, { 1: down }, { problems: [{ code: 'log_not_written', message: 'the logger is frozen' }] }),
      'bad',
      'The audit log is not being written',
      'The logger is frozen. node-1 is down, decisions continue.',
    ],
    [
      'a damaged audit log',
      swarm(4, {}, { problems: [{ code: 'log_damaged', message: 'entry 4 is lost' }] }),
      'bad',
      'The audit log is damaged',
      'Entry 4 is lost. All four members agree.',
    ],
    ['a lagging member', swarm(4, { 1: { state: 'behind' } }), 'good', 'node-1 is catching up', 'Any one of them'],
    [
      'a lost quorum',
      swarm(4, { 1: down, 2: down }),
      'bad',
      'No decisions now',
      'without node-1 and node-2. Decisions resume as soon as one more',
    ],
    [
      'a member with a wrong clock',
      swarm(4, { 3: wrongClock }),
      'care',
      'node-3 cannot vote, decisions continue',
      'node-3: its clock is 3 hours ahead of the others. No further failure can be tolerated: all three',
    ],
    [
      'a member with a wrong clock while another is down',
      swarm(4, { 2: down, 3: wrongClock }, { consensus_possible: false }),
      'bad',
      'No decisions now',
      'node-3: its clock is 3 hours ahead of the others',
    ],
    [
      'a swarm in which only two of nine members are reachable',
      swarm(9, gone, { consensus_possible: true }),
      'bad',
      'Only node-7 and node-8 are reachable',
      'too few for a quorum',
    ],
    [
      'a member that reaches no other member',
      swarm(4, { 0: down, 1: down, 2: down }),
      'bad',
      'node-3 reaches no other member',
      'they continue without it',
    ],
  ] as const)('describes %s', (_, status, tone, headline, detail) => {
    const situation = situationOf(answerWith(status), 'connected');
    expect(situation).toMatchObject({ tone, headline });
    expect(situation.detail).toContain(detail);
  });

  it('reports a network partition between running members', () => {
    const sides = [
      ['node-0', 'node-1'],
      ['node-2', 'node-3'],
    ].map((members) => ({ members, weight: 2, quorum: false }));
    const status = swarm(
      4,
      {},
      { consensus_possible: false, connectivity: { groups: sides, links_down: [], one_way: [] } },
    );
    expect(situationOf(answerWith(status), 'connected').detail).toContain('The members cannot reach each other');
  });

  it('reports connection and access problems instead of a healthy status', () => {
    const answer = answerWith(swarm(4));
    expect(situationOf(undefined, 'connecting')).toMatchObject({ tone: 'unknown', headline: 'Connecting' });
    expect(situationOf(answer, 'lost')).toMatchObject({ tone: 'unknown', headline: 'node-0 does not respond' });
    expect(situationOf(answer, 'locked')).toMatchObject({ tone: 'unknown', headline: 'Access token required' });
    expect(situationOf(answerWith(null), 'connected')).toMatchObject({ headline: 'No member responds' });
    const others = { ...answer, elsewhere: ['http://127.0.0.1:1'] };
    expect(situationOf(others, 'lost').detail).toContain('looks for another member');
  });
});
