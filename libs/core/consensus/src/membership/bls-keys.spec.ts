import {
  encodeEpochTable,
  parseOperation,
  toBase64Url,
  type BlsKey,
  type EpochTable,
  type Operation,
  type Sequence,
} from '@concordat/protocol';
import { approvedBy, joinOf, keyOf, rotateOf, type KeyOptions } from '@concordat/protocol/testing';
import { blsKeyOf, membershipOf, tableOf, verdictOf } from '../testing/membership';

/** Returns a fake 48-byte BLS key derived from a name. */
const blsOf = (name: string): BlsKey => blsKeyOf(Uint8Array.from([...keyOf(name), ...keyOf(name).subarray(0, 16)]));
const keyed = (): EpochTable => {
  const members = tableOf(4).members.map((member) => ({ ...member, bls: blsOf(member.nodeId) }));
  return tableOf(4, { members, certificateForm: 'bls-aggregate' });
};
const withBls = (name: string): KeyOptions => ({ bls: blsOf(name) });

describe('BLS keys in membership changes', () => {
  const spoiled = { ...blsOf('n4'), possession: new Uint8Array(96) };
  const rows: [what: string, table: EpochTable, operation: Operation, verdict: string][] = [
    ['accepts a join with a BLS key', keyed(), joinOf(1, 'n4', withBls('n4')), 'accepted'],
    ['rejects a join without a BLS key', keyed(), joinOf(1, 'n4'), 'members[4].bls_key: is missing'],
    [
      'rejects a BLS key if the swarm does not use BLS',
      tableOf(4),
      joinOf(1, 'n4', withBls('n4')),
      'members[4].bls_key: must be absent, because this member table does not use BLS keys',
    ],
    [
      "rejects a join with another member's BLS key",
      keyed(),
      joinOf(1, 'n4', withBls('n1')),
      'members[4].bls_key: appears twice',
    ],
    [
      'rejects an invalid BLS proof of possession',
      keyed(),
      joinOf(1, 'n4', { bls: spoiled }),
      'the BLS key or its proof of possession is invalid',
    ],
    [
      'rejects a BLS key that the joining member did not sign',
      keyed(),
      joinOf(1, 'n4', { ...withBls('n4'), claim: { bls: blsOf('other') } }),
      'the proof of possession is invalid',
    ],
    ['accepts a key rotation with a new BLS key', keyed(), rotateOf(1, 'n1', 'new', withBls('new')), 'accepted'],
    // The BLS key must change too, because an attacker who stole the old signing key may also have the old BLS key.
    ['rejects a key rotation without a BLS key', keyed(), rotateOf(1, 'n1', 'new'), 'the BLS key has to change too'],
    [
      'rejects a key rotation that keeps the old BLS key',
      keyed(),
      rotateOf(1, 'n1', 'new', withBls('n1')),
      'the BLS key has to change too',
    ],
  ];
  it.each(rows)('%s', (_, table, operation, verdict) => {
    const result = membershipOf(table).execute(1 as Sequence, approvedBy(operation, 'root'));
    expect(verdictOf(result)).toBe(verdict);
  });

  it('stores new BLS keys in the next member table', () => {
    const membership = membershipOf(keyed());
    membership.execute(1 as Sequence, approvedBy(joinOf(1, 'n4', withBls('n4')), 'root'));
    membership.execute(2 as Sequence, approvedBy(rotateOf(2, 'n1', 'new', withBls('new')), 'root'));
    const { next } = membership;
    expect(next?.members.map(({ bls }) => bls)).toEqual(['n0', 'new', 'n2', 'n3', 'n4'].map(blsOf));
    expect(encodeEpochTable(next!).length).toBeGreaterThan(5 * 144);
  });

  it('rejects a BLS key without a proof of possession', () => {
    const { bls_possession, ...half } = joinOf(1, 'n4', withBls('n4'));
    expect(bls_possession).toBe(toBase64Url(blsOf('n4').possession));
    expect(parseOperation(half)).toMatchObject({
      refused: 'operation.bls_key: must be given together with bls_possession, or both must be omitted',
    });
  });
});
