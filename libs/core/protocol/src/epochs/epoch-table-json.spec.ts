import { EpochTableError, type EpochTable } from './epoch-table';
import { epochTableFromJson, epochTableToJson } from './epoch-table-json';
import { PROTOCOL_VERSION } from '../protocol-version';
import { createSwarm, toyKeys } from '../testing/swarm';

type Json = Record<string, unknown>;

const later = createSwarm({ n: 5, weights: [100, 90, 90, 90, 90], epoch: 3, baseSequence: 64 }).genesis.table;
const table: EpochTable = {
  ...later,
  leaderElection: 'reputation',
  members: later.members.map((member, index) => ({
    ...member,
    reputation: 1_000_000 - 123_457 * index,
    isolated: index === 2,
    capabilities: index === 0 ? ['plan', 'vote'] : [],
    protocol: index === 1 ? 7 : 1,
  })),
  operators: [toyKeys.publicKey('operator')],
};
const json = (): Json => JSON.parse(JSON.stringify(epochTableToJson(table))) as Json;
const member = (change: Json): Json => {
  const [first, ...others] = json()['members'] as Json[];
  return { members: [{ ...first, ...change }, ...others] };
};

it('a member table (the cluster configuration of one epoch) round-trips through JSON', () => {
  expect(epochTableFromJson(json())).toEqual(table);
  expect(JSON.stringify(epochTableToJson(epochTableFromJson(json())))).toBe(JSON.stringify(json()));
});

it("members' reputation scores round-trip through JSON without rounding errors", () => {
  const [first] = table.members;
  if (first === undefined) throw new Error('a table has members');
  for (let reputation = 0; reputation <= 1_000_000; reputation += 347) {
    const text = JSON.stringify(
      epochTableToJson({ ...table, members: table.members.with(0, { ...first, reputation }) }),
    );
    expect(epochTableFromJson(JSON.parse(text)).members[0]?.reputation).toBe(reputation);
  }
});

describe('validation of a member table (cluster configuration) in JSON', () => {
  const rows: [field: string, what: string, change: Json][] = [
    ['surprise', 'unknown', { surprise: 1 }],
    ['epoch', 'negative', { epoch: -1 }],
    ['epoch', 'minus zero', { epoch: -0 }],
    ['epoch', 'a fraction', { epoch: 1.5 }],
    ['epoch', 'absent', { epoch: undefined }],
    ['base_sequence', 'a string', { base_sequence: '64' }],
    ['base_sequence', 'not at a checkpoint', { base_sequence: 63 }],
    ['base_sequence', 'not 0 in the first epoch', { epoch: 0 }],
    ['leader_election', 'unknown', { leader_election: 'lottery' }],
    ['f', 'too high', { f: 2 }],
    ['members', 'more than 1024', { members: Array.from({ length: 1025 }, () => null) }],
    ['members[0].isolated', 'absent', member({ isolated: undefined })],
    ['members[0].isolated', 'a number', member({ isolated: 1 })],
    ['members[0].reputation', 'finer than millionths', member({ reputation: 0.3000000001 })],
    ['members[0].reputation', 'above 1', member({ reputation: 1.1 })],
    ['members[0].reputation', 'a string', member({ reputation: '1' })],
    ['members[0].capabilities', 'not a list', member({ capabilities: 'vote' })],
    ['members[0].capabilities', 'too many', member({ capabilities: Array.from({ length: 17 }, () => 'a') })],
    ['members[0].capabilities', 'not a valid id', member({ capabilities: ['a b'] })],
    ['members[0].protocol', 'an explicit 1, which must be omitted', member({ protocol: 1 })],
    [
      'members',
      'an unsupported protocol',
      { members: (json()['members'] as Json[]).map((m) => ({ ...m, protocol: PROTOCOL_VERSION + 1 })) },
    ],
    [
      'members',
      'more isolated than f',
      { members: (json()['members'] as Json[]).map((m) => ({ ...m, isolated: true })) },
    ],
    ['operators[0]', 'numbers', { operators: [1] }],
    ['operators[0]', 'not base64url', { operators: ['%'] }],
    [
      'operators',
      'a duplicate',
      { operators: [...(json()['operators'] as string[]), ...(json()['operators'] as string[])] },
    ],
  ];
  it.each(rows)('names the invalid field in its error (field %s, defect: %s)', (field, _, change) => {
    expect.assertions(1);
    try {
      epochTableFromJson({ ...json(), ...change });
    } catch (error) {
      expect(error).toMatchObject({ name: EpochTableError.name, field });
    }
  });
});
