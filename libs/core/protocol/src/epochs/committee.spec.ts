import { checkCommitCertificate } from '../certificates/certificates';
import { Committee } from './committee';
import { decodeEpochTable, encodeEpochTable } from './epoch-table-codec';
import { portableHash } from '../portable-hash';
import { memberIndex, view, type MemberIndex } from '../ids';
import { leaderSchedule } from './leader-schedule';
import { createSwarm, someDigest } from '../testing/swarm';
import { LayoutError } from '../wire';

const membersOf = (...indexes: number[]): MemberIndex[] => indexes.map(memberIndex);
const swarm = createSwarm({ n: 7, epoch: 2, baseSequence: 16 });
const { table } = swarm.committee;
const withMembers = (change: (index: number) => object): Committee =>
  new Committee(
    { ...table, members: table.members.map((member, index) => ({ ...member, ...change(index) })) },
    portableHash,
  );

describe('a member that is excluded from voting as proven Byzantine', () => {
  const committee = withMembers((index) => ({ isolated: index === 1 }));

  it('has no voting weight, and does not lower the quorum', () => {
    expect(committee.quorumWeight).toBe(5);
    expect(committee.isQuorum(membersOf(0, 1, 2, 3, 4))).toBe(false);
    expect(committee.isQuorum(membersOf(0, 2, 3, 4, 5))).toBe(true);
  });

  it('does not count towards a threshold of f + 1 members', () => {
    expect(committee.hasHonest(membersOf(0, 1, 2))).toBe(false);
    expect(committee.hasHonest(membersOf(0, 2, 3))).toBe(true);
  });

  it('is never the leader', () => {
    const leaders = Array.from({ length: 14 }, (_, at) => committee.leaderOf(view(at)));
    expect(new Set(leaders)).toEqual(new Set(membersOf(0, 2, 3, 4, 5, 6)));
  });

  it('makes the cluster configuration invalid if f other members are already excluded', () => {
    expect(() => withMembers((index) => ({ isolated: index < 3 }))).toThrow(/3 are isolated, at most f = 2/);
  });
});

describe('leader rotation', () => {
  const leadersOf = (options: Parameters<typeof createSwarm>[0], count: number): number[] => {
    const { committee } = createSwarm({ engine: 'hotstuff', ...options });
    return Array.from({ length: count }, (_, at) => committee.leaderOf(view(at)));
  };

  it('gives each HotStuff leader two consecutive views, and skips members excluded as Byzantine', () => {
    expect(leadersOf({}, 10)).toEqual([0, 0, 1, 1, 2, 2, 3, 3, 0, 0]);
    expect(leadersOf({ isolated: [1] }, 8)).toEqual([0, 0, 2, 2, 3, 3, 0, 0]);
  });

  it('gives each HotStuff leader 4,096 consecutive views from protocol 6 on', () => {
    const leaders = leadersOf({ table: { protocol: 6 } }, 16_385);
    expect([1, 4_095, 4_096, 8_191, 8_192, 16_383, 16_384].map((at) => leaders[at])).toEqual([0, 0, 1, 1, 2, 3, 0]);
    expect(leadersOf({ table: { protocol: 5 } }, 4)).toEqual([0, 0, 1, 1]);
  });

  it('selects a valid leader even for the largest possible view number', () =>
    expect([0, 1, 2, 3]).toContain(
      createSwarm({ engine: 'hotstuff' }).committee.leaderOf(view(Number.MAX_SAFE_INTEGER)),
    ));

  it('gives each PBFT leader one view', () =>
    expect(Array.from({ length: 5 }, (_, at) => createSwarm().committee.leaderOf(view(at)))).toEqual([0, 1, 2, 3, 0]));
});

describe("the leader rotation weighted by members' reputation scores", () => {
  const reputations = [1_000_000, 0, 333_334, 1_000_000];
  const byReputation = {
    ...createSwarm().committee.table,
    leaderElection: 'reputation' as const,
    members: createSwarm().committee.table.members.map((member, index) => ({
      ...member,
      reputation: reputations[index] ?? 0,
    })),
  };

  it('gives more turns for a higher reputation, and at least one to each member', () => {
    const schedule = leaderSchedule(byReputation);
    const turns = [0, 1, 2, 3].map((member) => schedule.filter((leader) => leader === member).length);
    expect(turns).toEqual([4, 1, 2, 4]);
  });

  it('produces one fixed order of leaders for a given set of scores', () => {
    expect(leaderSchedule(byReputation)).toEqual([0, 3, 2, 0, 3, 1, 0, 3, 2, 0, 3]);
  });
});

describe('a quorum certificate', () => {
  it('is rejected for a sequence before the start of the epoch', () => {
    const old = { view: view(0), sequence: 16 as never, digest: someDigest('d'), signatures: [] };
    const refused = checkCommitCertificate(swarm.committee, portableHash, old, swarm.context);
    expect(refused).toMatchObject({
      code: 'bad_certificate',
      reason: expect.stringContaining('the epoch begins after sequence') as string,
    });
  });
});

describe("decoding of an epoch's membership table", () => {
  const full = {
    ...table,
    members: table.members.map((member) => ({ ...member, capabilities: ['gpu', 'edge'] })),
    operators: [new Uint8Array(32).fill(3)],
  };

  it('returns the member table that was encoded', () => expect(decodeEpochTable(encodeEpochTable(full))).toEqual(full));

  it('rejects truncated input and trailing bytes', () => {
    const bytes = encodeEpochTable(full);
    for (let length = 0; length < bytes.length; length++)
      expect(() => decodeEpochTable(bytes.slice(0, length))).toThrow(LayoutError);
    expect(() => decodeEpochTable(new Uint8Array([...bytes, 0]))).toThrow(LayoutError);
  });

  it('rejects a table whose f is too high for its member count', () => {
    const bytes = encodeEpochTable({ ...full, f: 3 });
    expect(() => decodeEpochTable(bytes)).toThrow(/epoch table: f:/);
  });
});
