import { memberIndex } from '@concordat/protocol';
import { viewConnectivity, type Connectivity } from './connectivity';
import { committeeOf, membersOf } from './testing/members';

/**
 * Returns the connectivity as member 0 sees it. `heard` maps each reachable peer to the members that this peer cannot
 * reach.
 */
function picture(weights: readonly number[], heard: Readonly<Record<number, readonly number[]>>, idle = [9]) {
  return viewConnectivity({
    committee: committeeOf(weights),
    self: memberIndex(0),
    peers: Object.entries(heard).map(([member, silent]) => ({
      member: memberIndex(Number(member)),
      unheard: membersOf(...silent),
    })),
    idle: new Set(membersOf(...idle)),
  });
}
const told = (seen: Connectivity) => ({
  inReach: seen.inReach.join(),
  down: seen.down.map(({ from, to }) => `${String(from)}>${String(to)}`).join(' '),
  oneWay: seen.oneWay.map(({ from, to }) => `${String(from)}>${String(to)}`).join(' '),
  groups: seen.groups.map(({ members, weight }) => `${members.join()}=${String(weight)}`).join(' '),
  silent: seen.silent.join(),
  able: seen.able.join(),
  others: seen.othersMayDecide,
  lose: seen.canLoseOneMore,
});
const four = [1, 1, 1, 1];
const well = {
  inReach: '0,1,2,3',
  down: '',
  oneWay: '',
  groups: '0,1,2,3=4',
  silent: '',
  able: '0,1,2,3',
  others: false,
  lose: false,
};

describe('analysis of the network connectivity between members', () => {
  const rows: readonly [string, Readonly<Record<number, readonly number[]>>, Partial<ReturnType<typeof told>>][] = [
    ['all links work', { 1: [], 2: [], 3: [] }, { lose: true }],
    [
      'one member is down',
      { 1: [3], 2: [3] },
      { inReach: '0,1,2', down: '3>1 3>2 3>0', groups: '0,1,2=3', silent: '3', able: '0,1,2' },
    ],
    [
      'one member can send but not receive',
      { 1: [], 2: [], 3: [0, 1, 2] },
      { inReach: '0,1,2', down: '0>3 1>3 2>3', oneWay: '0>3 1>3 2>3', groups: '0,1,2=3 3=1', able: '0,1,2' },
    ],
    [
      'the swarm is split in half',
      { 1: [2, 3] },
      { inReach: '0,1', down: '2>1 3>1 2>0 3>0', groups: '0,1=2', silent: '2,3', able: '' },
    ],
    [
      'the local member receives no messages',
      {},
      { inReach: '0', down: '1>0 2>0 3>0', groups: '0=1', silent: '1,2,3', able: '', others: true },
    ],
    [
      "no member receives the local member's messages",
      { 1: [0], 2: [0], 3: [0] },
      { inReach: '0', down: '0>1 0>2 0>3', oneWay: '0>1 0>2 0>3', groups: '0=1 1,2,3=3', able: '1,2,3', others: true },
    ],
    [
      'the local member reaches only one peer, which reaches all others',
      { 1: [] },
      { inReach: '0,1', down: '2>0 3>0', oneWay: '', groups: '0,1,2,3=4', able: '1,2,3' },
    ],
    ['a link between two peers is down in one direction', { 1: [], 2: [], 3: [2] }, { down: '2>3', oneWay: '2>3' }],
    [
      'one-way link failures leave no connected quorum',
      { 1: [2], 2: [3], 3: [1] },
      { down: '2>1 3>2 1>3', oneWay: '2>1 3>2 1>3', able: '' },
    ],
  ];
  it.each(rows)('reports any broken links and the groups of connected members when %s', (_, heard, expected) => {
    expect(told(picture(four, heard))).toEqual({ ...well, ...expected });
  });

  it('reports that one more failure is tolerable only if a quorum would stay connected whichever member fails', () => {
    const seven = [1, 1, 1, 1, 1, 1, 1];
    const all = { 1: [], 2: [], 3: [], 4: [], 5: [], 6: [] };
    expect(picture(seven, all).canLoseOneMore).toBe(true);
    expect(picture(seven, { ...all, 3: [2] }).canLoseOneMore).toBe(true);
    expect(picture(seven, { ...all, 3: [2, 4], 5: [2, 4], 1: [2, 4] }).canLoseOneMore).toBe(false);
    // The total weight is 10, and a quorum needs weight 7. Losing one of the two members with weight 3 still leaves a
    // quorum.
    expect(picture([1, 1, 1, 1, 3, 3], { 1: [], 2: [], 3: [], 4: [], 5: [] }).canLoseOneMore).toBe(true);
    expect(picture([1, 1, 1, 1, 3, 3], { 2: [1], 3: [1], 4: [1], 5: [1] }).canLoseOneMore).toBe(false);
  });

  it('reports that the unreachable members may form their own quorum if their combined voting weight is large enough', () => {
    // The total weight is 10 and the faulty weight is at most 3, so a quorum needs weight 7.
    const seen = told(picture([1, 1, 1, 1, 3, 3], { 1: [2, 3, 4, 5] }));
    expect(seen).toMatchObject({ inReach: '0,1', groups: '0,1=2', others: true, able: '' });
  });

  it('does not count a proven Byzantine member towards a quorum', () => {
    expect(told(picture(four, { 1: [], 2: [], 3: [] }, [3])).able).toBe('0,1,2');
    expect(told(picture(four, { 1: [], 3: [] }, [2])).able).toBe('0,1,3');
    expect(told(picture(four, { 1: [], 2: [] }, [2])).able).toBe('');
  });

  it('run on a non-voting node lists the members that the node reaches, without counting the node among the connected members', () => {
    const seen = viewConnectivity({
      committee: committeeOf(four),
      self: memberIndex(0xffff),
      peers: membersOf(0, 1, 2, 3).map((member) => ({ member, unheard: [] })),
      idle: new Set(),
    });
    expect(told(seen)).toMatchObject({ down: '', groups: '0,1,2,3=4', able: '0,1,2,3' });
    expect(seen.inReach.slice(0, 4)).toEqual(membersOf(0, 1, 2, 3));
  });
});
