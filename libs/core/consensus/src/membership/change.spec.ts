import {
  BROKER_PAYLOAD_BYTES,
  createEpochTable,
  isRefusal,
  protocolOf,
  wireLimits,
  type EpochTable,
  type Operation,
  type TableOptions,
} from '@concordat/protocol';
import {
  isolateOf,
  joinOf,
  keyOf,
  leaveOf,
  releaseOf,
  rotateOf,
  scoreOf,
  upgradeOf,
} from '@concordat/protocol/testing';
import { tableOf } from '../testing/membership';
import { changedTable, faultsAfter } from './change';

/** Formats a member table: f, then each member as `name weight reputation`. `!` marks an isolated member. */
function shown(table: EpochTable): string {
  const members = table.members.map(
    ({ nodeId, weight, reputation, isolated }) =>
      `${nodeId}${isolated ? '!' : ''} ${String(weight)} ${String(reputation)}`,
  );
  return `f=${String(table.f)}: ${members.join(', ')}`;
}

function after(table: EpochTable, ...operations: readonly Operation[]): string {
  let now = table;
  for (const operation of operations) {
    const changed = changedTable(now, operation);
    if (isRefusal(changed)) return changed.refused;
    now = changed;
  }
  return shown(now);
}

const four = (overrides: Partial<TableOptions> = {}): EpochTable => tableOf(4, overrides);
const weighted = (n: number): EpochTable => tableOf(n, { weightedVoting: true });
const joins = (...nodes: readonly string[]): Operation[] => nodes.map((node) => joinOf(1, node));
const ONE = '1 1000000';

describe('applying membership operations', () => {
  it.each<[string, EpochTable, readonly Operation[], string]>([
    ['join appends the new member', four(), joins('a'), `f=1: n0 ${ONE}, n1 ${ONE}, n2 ${ONE}, n3 ${ONE}, a ${ONE}`],
    [
      'join clamps the initial reputation to the range 0 to 1',
      tableOf(1),
      [
        joinOf(1, 'a', { initial_reputation: 1.5 }),
        joinOf(1, 'b', { initial_reputation: -1 }),
        joinOf(1, 'c', { initial_reputation: 0.25 }),
      ],
      `f=1: n0 ${ONE}, a ${ONE}, b 1 0, c 1 250000`,
    ],
    [
      'join applies an explicit fault tolerance f',
      four(),
      [joinOf(1, 'a', { f: 0 })],
      `f=0: n0 ${ONE}, n1 ${ONE}, n2 ${ONE}, n3 ${ONE}, a ${ONE}`,
    ],
    [
      'leave keeps the order of the remaining members',
      tableOf(5),
      [leaveOf(1, 'n1')],
      `f=1: n0 ${ONE}, n2 ${ONE}, n3 ${ONE}, n4 ${ONE}`,
    ],
    ['leave can lower the fault tolerance f', four(), [leaveOf(1, 'n0', 0)], `f=0: n1 ${ONE}, n2 ${ONE}, n3 ${ONE}`],
    ['leave can shrink the swarm to one member', tableOf(2), [leaveOf(1, 'n0')], `f=0: n1 ${ONE}`],
    [
      'key rotation keeps the position, weight and reputation of the member',
      four(),
      [rotateOf(1, 'n1', 'new')],
      `f=1: n0 ${ONE}, n1 ${ONE}, n2 ${ONE}, n3 ${ONE}`,
    ],
    [
      'key rotation keeps an isolated member isolated',
      four(),
      [isolateOf(1, 'n1'), rotateOf(2, 'n1', 'new')],
      `f=1: n0 ${ONE}, n1! ${ONE}, n2 ${ONE}, n3 ${ONE}`,
    ],
    [
      'a reputation update weights the old value 0.7 and the new score 0.3',
      four(),
      [scoreOf(1, 'n1', 0), scoreOf(1, 'n1', 0.5)],
      `f=1: n0 ${ONE}, n1 1 640000, n2 ${ONE}, n3 ${ONE}`,
    ],
    [
      'isolate marks the member as isolated',
      four(),
      [isolateOf(1, 'n2')],
      `f=1: n0 ${ONE}, n1 ${ONE}, n2! ${ONE}, n3 ${ONE}`,
    ],
    [
      'release ends an isolation',
      four(),
      [isolateOf(1, 'n2'), releaseOf(1, 'n2')],
      `f=1: n0 ${ONE}, n1 ${ONE}, n2 ${ONE}, n3 ${ONE}`,
    ],
    [
      'an isolated member may leave',
      tableOf(5),
      [isolateOf(1, 'n2'), leaveOf(1, 'n2')],
      `f=1: n0 ${ONE}, n1 ${ONE}, n3 ${ONE}, n4 ${ONE}`,
    ],
    [
      'a reputation update changes the voting weight',
      weighted(4),
      [scoreOf(1, 'n1', 0)],
      'f=1: n0 100 1000000, n1 70 700000, n2 100 1000000, n3 100 1000000',
    ],
    [
      'join derives the voting weight from the initial reputation',
      weighted(4),
      [joinOf(1, 'a', { initial_reputation: 0.2 })],
      'f=1: n0 100 1000000, n1 100 1000000, n2 100 1000000, n3 100 1000000, a 20 200000',
    ],
    [
      'voting weights are not capped when f = 0',
      weighted(4),
      [joinOf(1, 'a', { initial_reputation: 0, f: 0 }), leaveOf(1, 'n1'), leaveOf(1, 'n2'), leaveOf(1, 'n3')],
      'f=0: n0 100 1000000, a 1 0',
    ],
    [
      'isolate does not change the stored weights',
      weighted(4),
      [isolateOf(1, 'n1')],
      `f=1: n0 ${ONE}, n1! ${ONE}, n2 ${ONE}, n3 ${ONE}`,
    ],
  ])('%s', (_, table, operations, expected) => expect(after(table, ...operations)).toBe(expected));

  it("sets the cluster's protocol version to the highest that all members support, and does not lower it when a member joins", () => {
    const protocols = (...operations: readonly Operation[]): number[] => {
      const table = operations.reduce((now, operation) => changedTable(now, operation) as EpochTable, four());
      return [protocolOf(table), ...table.members.map(({ protocol }) => protocol)];
    };
    const most = ['n0', 'n1', 'n2'].map((node) => upgradeOf(1, node, 3));
    expect(protocols(...most)).toEqual([1, 3, 3, 3, 1]);
    expect(protocols(...most, upgradeOf(1, 'n3', 2))).toEqual([2, 3, 3, 3, 2]);
    expect(protocols(...most, upgradeOf(1, 'n3', 2), joinOf(1, 'a'))).toEqual([2, 3, 3, 3, 2, 2]);
    expect(protocols(...most, leaveOf(1, 'n3', 0))).toEqual([3, 3, 3, 3]);
  });

  it("records a joining member's public key and capabilities, and a later key rotation changes only the key", () => {
    const changed = changedTable(four(), joinOf(1, 'a', { capabilities: ['gpu'] })) as EpochTable;
    expect(changed.members[4]).toMatchObject({ publicKey: keyOf('a'), capabilities: ['gpu'] });
    const rotated = changedTable(changed, rotateOf(1, 'a', 'a anew')) as EpochTable;
    expect(rotated.members[4]).toEqual({ ...changed.members[4], publicKey: keyOf('a anew') });
  });
});

describe('validation of membership operations', () => {
  /** A member table whose largest message is just below the broker's maximum payload. */
  const large = tableOf(10, { batchBytesMax: BROKER_PAYLOAD_BYTES - 1600 });

  it.each<[string, EpochTable, readonly Operation[], string]>([
    ['a join of an existing member', four(), joins('n1'), 'n1 is already a member'],
    ['a repeated join', four(), joins('a', 'a'), 'a is already a member'],
    ["a join with a member's key", four(), [joinOf(1, 'a', { key: 'n2' })], 'the key already belongs to n2'],
    ["a join with an operator's key", four(), [joinOf(1, 'a', { key: 'root' })], 'the key belongs to an operator'],
    [
      'a join with a key that is too short',
      four(),
      [{ ...joinOf(1, 'a'), public_key: 'AAAA' }],
      'members[4].public_key length: must be an integer from 32 to 32, not 3',
    ],
    [
      'a join whose f violates n >= 3f + 1',
      four(),
      [joinOf(1, 'a', { f: 2 })],
      '5 members cannot tolerate f = 2: n >= 3f + 1',
    ],
    [
      "a join that makes messages exceed the broker's size limit",
      large,
      joins('a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j', 'k', 'l'),
      `the largest message would have 1048580 bytes, but the broker's limit is 1048576`,
    ],
    ['the removal of a non-member', four(), [leaveOf(1, 'a')], 'a is not a member'],
    [
      'a removal that would lower the fault tolerance implicitly',
      four(),
      [leaveOf(1, 'n1')],
      '3 members cannot tolerate f = 1: the operation must specify f, at most 0',
    ],
    [
      'a removal whose f violates n >= 3f + 1',
      four(),
      [leaveOf(1, 'n1', 1)],
      '3 members cannot tolerate f = 1: n >= 3f + 1',
    ],
    ['the removal of the last member', tableOf(1), [leaveOf(1, 'n0', 0)], 'the last member cannot leave'],
    [
      'a removal that sets f below the number of isolated members',
      four(),
      [isolateOf(1, 'n1'), leaveOf(1, 'n2', 0)],
      'members: 1 are isolated, at most f = 0 may be',
    ],
    ['a key rotation for a non-member', four(), [rotateOf(1, 'a', 'a')], 'a is not a member'],
    ['a key rotation to the current key', four(), [rotateOf(1, 'n1', 'n1')], 'the key already belongs to n1'],
    ["a key rotation to an operator's key", four(), [rotateOf(1, 'n1', 'deputy')], 'the key belongs to an operator'],
    ['a reputation update for a non-member', four(), [scoreOf(1, 'a', 1)], 'a is not a member'],
    ['the isolation of a non-member', four(), [isolateOf(1, 'a')], 'a is not a member'],
    ['a repeated isolation', four(), [isolateOf(1, 'n1'), isolateOf(1, 'n1')], 'n1 is already isolated'],
    [
      'the isolation of more than f members',
      four(),
      [isolateOf(1, 'n1'), isolateOf(1, 'n2')],
      'members: 2 are isolated, at most f = 1 may be',
    ],
    ['any isolation when f = 0', tableOf(3), [isolateOf(1, 'n1')], 'members: 1 are isolated, at most f = 0 may be'],
    ['an upgrade of a non-member', four(), [upgradeOf(1, 'a', 2)], 'a is not a member'],
    [
      'an upgrade to an older protocol',
      four(),
      [upgradeOf(1, 'n1', 3), upgradeOf(1, 'n1', 2)],
      'n1 is already recorded as supporting protocol 3',
    ],
    ['the release of a non-member', four(), [releaseOf(1, 'a')], 'a is not a member'],
    ['the release of a member that is not isolated', four(), [releaseOf(1, 'n1')], 'n1 is not isolated'],
  ])('rejects %s', (_, table, operations, reason) => expect(after(table, ...operations)).toBe(reason));

  it('rejects a join when the cluster already has the maximum of 1024 members', () => {
    const tiny = { batchBytesMax: 1024, checkpointInterval: 1, windowSize: 2 };
    const full = createEpochTable({ ...tableOf(4), ...tiny, f: 0, members: tableOf(1024, { ...tiny, f: 0 }).members });
    expect(wireLimits(full).messageBytesMax).toBeLessThan(BROKER_PAYLOAD_BYTES);
    expect(after(full, joinOf(1, 'a'))).toBe('members: must be an integer from 1 to 1024, not 1025');
  });
});

describe('fault tolerance f after a change of the member count n', () => {
  const cases: [now: number, f: number, n: number, wanted: number | undefined, expected: number | string][] = [
    [4, 1, 7, undefined, 2],
    [4, 1, 5, undefined, 1],
    [6, 1, 7, undefined, 2],
    [1, 0, 4, undefined, 1],
    [4, 0, 7, undefined, 0],
    [7, 1, 10, undefined, 1],
    [7, 1, 6, undefined, 1],
    [5, 1, 4, undefined, 1],
    [4, 1, 3, undefined, '3 members cannot tolerate f = 1: the operation must specify f, at most 0'],
    [7, 2, 6, undefined, '6 members cannot tolerate f = 2: the operation must specify f, at most 1'],
    [7, 2, 6, 1, 1],
    [7, 2, 8, 0, 0],
    [4, 0, 5, 1, 1],
    [4, 0, 5, 2, '5 members cannot tolerate f = 2: n >= 3f + 1'],
  ];
  it.each(cases)(
    'is computed, or the change is refused with a reason (old n: %d, old f: %d, new n: %d, requested f: %s, result: %s)',
    (now, f, n, wanted, expected) => {
      const found = faultsAfter(tableOf(now, { f }), n, wanted);
      expect(isRefusal(found) ? found.refused : found.f).toBe(expected);
    },
  );
});
