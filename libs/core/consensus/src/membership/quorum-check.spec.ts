import { type EpochTable, isRefusal, type Member, type TableChange } from '@concordat/protocol';
import { isolateOf, joinOf, keyOf, leaveOf, releaseOf, rotateOf, scoreOf } from '@concordat/protocol/testing';
import { tableOf } from '../testing/membership';
import { affectsVoters, checkQuorumAfter, type NodeReport, quorumWarning, tableAfterChange } from './quorum-check';

type Reports = Readonly<Record<string, NodeReport>>;
type Outcome = 'stops' | 'has no margin' | 'has a margin';

const running = (keys: readonly string[], protocol = 2): NodeReport => ({
  protocol,
  publicKeys: keys.map(keyOf),
});
const DOWN: NodeReport = { unavailable: 'does not respond' };
const withMembers = (table: EpochTable, fieldsOf: (index: number) => Partial<Member>): EpochTable => ({
  ...table,
  members: table.members.map((member, index) => ({ ...member, ...fieldsOf(index) })),
});

const FOUR = tableOf(4);
/** Only n0 has not recorded protocol 2. */
const ALMOST_UPGRADED = withMembers(FOUR, (index) => ({ protocol: index === 0 ? 1 : 2 }));
/** n3 and n4 are light, so the others are a quorum by themselves. */
const WEIGHTED = withMembers(tableOf(5, { weightedVoting: true }), (index) => ({ weight: index < 3 ? 10 : 1 }));
const ONE_ISOLATED = withMembers(FOUR, (index) => ({ isolated: index === 3 }));
const upgradeOf = (node: string): TableChange => ({ kind: 'upgrade', node_id: node, protocol: 2 });
const replacing = (node: string): TableChange => ({ kind: 'together', changes: [joinOf(1, 'n4'), leaveOf(1, node)] });
const ROTATION = rotateOf(1, 'n2', 'next');

function check(table: EpochTable, change: TableChange, reports: Reports) {
  const after = tableAfterChange(table, change);
  if (isRefusal(after)) throw new Error(after.refused);
  const usual = table.members.map(({ nodeId }) => [nodeId, running([nodeId])] as const);
  return checkQuorumAfter(after, new Map([...usual, ...Object.entries(reports)]));
}

it.each<[string, Outcome, EpochTable, TableChange, Reports]>([
  ['adding a member that runs', 'has a margin', FOUR, joinOf(1, 'n4'), { n4: running(['n4']) }],
  ['adding a member that starts afterwards', 'has no margin', FOUR, joinOf(1, 'n4'), {}],
  [
    'adding one that runs while another is down',
    'has no margin',
    FOUR,
    joinOf(1, 'n4'),
    { n3: DOWN, n4: running(['n4']) },
  ],
  ['adding one that is not started while another is down', 'stops', FOUR, joinOf(1, 'n4'), { n3: DOWN }],
  [
    'adding one with another key while another is down',
    'stops',
    FOUR,
    joinOf(1, 'n4'),
    { n3: DOWN, n4: running(['x']) },
  ],
  ['adding a second member that is not started', 'stops', tableOf(1), joinOf(1, 'n1'), {}],
  ['removing the member that is down', 'has a margin', tableOf(5), leaveOf(1, 'n3'), { n3: DOWN }],
  ['removing a running member while another is down', 'has no margin', FOUR, leaveOf(1, 'n2', 0), { n3: DOWN }],
  [
    'removing a running member of six while two are down',
    'stops',
    tableOf(6),
    leaveOf(1, 'n0'),
    { n3: DOWN, n4: DOWN },
  ],
  ['replacing the member that is down', 'has no margin', FOUR, replacing('n3'), { n3: DOWN }],
  ['replacing a running member while another is down', 'stops', FOUR, replacing('n2'), { n3: DOWN }],
  ['rotating to a key that the member has', 'has a margin', FOUR, ROTATION, { n2: running(['n2', 'next']) }],
  ['rotating to a key that the member lacks', 'has no margin', FOUR, ROTATION, {}],
  [
    'rotating to a key that it has while another is down',
    'has no margin',
    FOUR,
    ROTATION,
    { n2: running(['n2', 'next']), n3: DOWN },
  ],
  ['rotating to a key that it lacks while another is down', 'stops', FOUR, ROTATION, { n3: DOWN }],
  ['rotating the key of the member that is down', 'has no margin', FOUR, ROTATION, { n2: DOWN }],
  ['rotating a key while another member is isolated', 'stops', ONE_ISOLATED, ROTATION, {}],
  [
    'a score that gives weight to members that are down',
    'stops',
    WEIGHTED,
    scoreOf(1, 'n0', 1),
    { n3: DOWN, n4: DOWN },
  ],
  ['isolating a member', 'has no margin', FOUR, isolateOf(1, 'n2'), {}],
  ['isolating a member while another is down', 'stops', FOUR, isolateOf(1, 'n2'), { n3: DOWN }],
  ['releasing a member', 'has a margin', ONE_ISOLATED, releaseOf(1, 'n3'), {}],
  ['the last upgrade', 'has a margin', ALMOST_UPGRADED, upgradeOf('n0'), {}],
  [
    'the last upgrade with one member rolled back',
    'has no margin',
    ALMOST_UPGRADED,
    upgradeOf('n0'),
    { n1: running(['n1'], 1) },
  ],
  [
    'the last upgrade with one rolled back and one down',
    'stops',
    ALMOST_UPGRADED,
    upgradeOf('n0'),
    { n1: running(['n1'], 1), n3: DOWN },
  ],
  [
    'an upgrade that does not switch the protocol',
    'has a margin',
    FOUR,
    upgradeOf('n0'),
    { n1: running(['n1'], 1), n2: running(['n2'], 1) },
  ],
  [
    'removing the last old member with two rolled back',
    'stops',
    ALMOST_UPGRADED,
    leaveOf(1, 'n0', 0),
    { n1: running(['n1'], 1), n2: running(['n2'], 1) },
  ],
])('after %s, the swarm %s', (_, outcome, table, change, reports) => {
  const { hasQuorum, mayFail } = check(table, change, reports);
  expect({ hasQuorum, hasMargin: mayFail > 0 }).toEqual({
    hasQuorum: outcome !== 'stops',
    hasMargin: outcome === 'has a margin',
  });
});

it.each<NodeReport>([DOWN, running([]), running(['n0', 'n1', 'n2'], 0), running(['n3'], 128)])(
  'a member cannot affect its own removal, isolation or replacement by its report (%#)',
  (report) => {
    for (const change of [leaveOf(1, 'n3', 0), isolateOf(1, 'n3'), replacing('n3'), rotateOf(1, 'n3', 'next')])
      expect(check(FOUR, change, { n3: report })).toMatchObject({ hasQuorum: true, voters: ['n0', 'n1', 'n2'] });
  },
);

it.each<[Reports, string | undefined]>([
  [{ n2: running(['next']) }, undefined],
  [
    {},
    'after this change, the swarm tolerates no further failure (n2 does not have the key that the member table would list)',
  ],
  [
    { n2: running(['n2']), n3: DOWN },
    'this change would stop the swarm: a decision would need 3 votes, but the members that could vote have 2 (n2 does not have the key that the member table would list; n3 does not respond)',
  ],
])('the warning names each member that could not vote, with the reason (%#)', (reports, warning) => {
  expect(quorumWarning(check(FOUR, ROTATION, reports))).toBe(warning);
});

it('a change of only operators and guards affects no voter', () => {
  const dismissal = { kind: 'dismiss', node_id: 'validator' } as const;
  expect(affectsVoters({ kind: 'together', changes: [{ kind: 'operators', threshold: 2 }, dismissal] })).toBe(false);
  expect(affectsVoters({ kind: 'together', changes: [dismissal, leaveOf(1, 'n3')] })).toBe(true);
});
