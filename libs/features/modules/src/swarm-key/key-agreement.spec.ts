import { SWARM_ID } from '@concordat/protocol/testing';
import {
  Committee,
  canonicalJson,
  checkSwarmKey,
  equalBytes,
  LayoutError,
  portableHash,
  Reader,
  toBase64Url,
  utf8Bytes,
  type Epoch,
  type MemberIndex,
} from '@concordat/protocol';
import { blsGroup, dealingBytesMax, type KeyInstance } from '@concordat/threshold';
import { AgreementBench, gateway, keyNamed, sharingCommittee } from '../testing/swarm-key';

import { encodeKeyRequest, partsOf } from './key-request';
import { dealingBytesBound, SWARM_KEY_SHAPE } from './key-shape';

const bytesOf = (length: number, value = 7): Uint8Array => new Uint8Array(length).fill(value);
const part = (fields: { part?: number; parts?: number; epoch?: number; data?: Uint8Array }): Uint8Array =>
  encodeKeyRequest({
    kind: 'dealing',
    part: 0,
    parts: 1,
    data: bytesOf(10),
    ...fields,
    epoch: (fields.epoch ?? 0) as Epoch,
  });

describe("distributed key generation from dealings (each member's encrypted secret shares)", () => {
  const { table } = sharingCommittee();
  const members = table.members.map((member, index) => ({ ...member, isolated: index === 3 }));
  const isolated = new Committee({ ...table, members }, portableHash);
  const rows = [
    ['accepts a dealing from a member', gateway('n1'), 'counts'],
    [
      'rejects a dealing from a non-member',
      gateway('n9'),
      'only members that are not isolated take part in key generation',
    ],
    [
      'rejects a dealing from an isolated member',
      gateway('n3'),
      'only members that are not isolated take part in key generation',
    ],
    [
      'rejects a dealing from a client',
      { kind: 'client', publicKey: bytesOf(32) },
      'only members that are not isolated take part in key generation',
    ],
  ] as const;
  it.each(rows)('%s', (_, signer, expected) => {
    expect(new AgreementBench(isolated).execute(signer, part({}))).toBe(expected);
  });
});

describe("members' multi-part contributions to distributed key generation", () => {
  it('are ordered by the arrival of their last part, also across a restart', () => {
    const bench = new AgreementBench(sharingCommittee(4, { batchBytesMax: 16 * 1024 }));
    const long = bytesOf(20_000, 1);
    const [first, second] = partsOf(bench.committee.table, long).map(encodeKeyRequest);
    expect(bench.execute(gateway('n2'), first!)).toBe('counts');
    expect(bench.deal(0, bytesOf(9))).toEqual(['counts']);
    expect([bench.agreement.partsFrom(2 as MemberIndex), bench.agreement.partsFrom(1 as MemberIndex)]).toEqual([1, 0]);
    bench.restart();
    expect(bench.execute(gateway('n2'), second!)).toBe('counts');
    expect(bench.agreement.dealings).toEqual([
      { dealer: 0, bytes: bytesOf(9) },
      { dealer: 2, bytes: long },
    ]);
  });

  const rows: [what: string, values: Uint8Array[], verdicts: string[]][] = [
    ['a repeated dealer', [part({}), part({ data: bytesOf(5) })], ['counts', 'expected part 1 of 1']],
    ['a duplicate part', [part({ parts: 2 }), part({ parts: 2 })], ['counts', 'expected part 1 of 2']],
    ['a part out of order', [part({ parts: 2, part: 1 })], ['expected part 0 of 2']],
    ['a changed part count', [part({ parts: 2 }), part({ parts: 3, part: 1 })], ['counts', 'expected part 1 of 2']],
    ['a wrong epoch', [part({ epoch: 1 })], ['the request is for epoch 1, which is not the current epoch']],
    [
      'a part above the size limit',
      [part({ data: bytesOf(dealingBytesBound(SWARM_KEY_SHAPE, 4) + 1) })],
      ['the dealing is too long'],
    ],
    [
      'parts that together exceed the size limit',
      [part({ parts: 2 }), part({ parts: 2, part: 1, data: bytesOf(dealingBytesBound(SWARM_KEY_SHAPE, 4) - 9) })],
      ['counts', 'the dealing is too long'],
    ],
    ['invalid JSON', [bytesOf(3)], ['request: must be JSON text in UTF-8']],
    ['a missing kind', [utf8Bytes('{}')], ['kind: must be one of dealing, claim']],
    ['an unknown field', [utf8Bytes('{"kind":"dealing","more":1}')], ['request: more is not known']],
    ['too many parts', [part({ parts: 65 })], ['part: must be less than parts, and parts must be at most 64']],
    [
      'non-canonical JSON',
      [utf8Bytes(` ${canonicalJson({ kind: 'dealing', epoch: 0, part: 0, parts: 1, data: 'AAAA' })}`)],
      ['request: must be canonical JSON'],
    ],
  ];
  it.each(rows)('are rejected for %s', (_, values, verdicts) => {
    const bench = new AgreementBench();
    expect(values.map((value) => bench.execute(gateway('n1'), value))).toEqual(verdicts);
  });

  it('are no longer accepted once 2f + 1 members have contributed', () => {
    const bench = new AgreementBench();
    expect([3, 2, 1, 0].flatMap((member) => bench.deal(member, bytesOf(member + 1)))).toEqual([
      'counts',
      'counts',
      'counts',
      'key generation already has enough dealings',
    ]);
  });

  it.each([4, 10, 128])('are split so that each part fits in one request, in a cluster of %i members', (n) => {
    const f = Math.floor((n - 1) / 3);
    const instance = { group: blsGroup, threshold: n - f, encryptionKeys: new Array(n), rounds: 128 };
    const longest = dealingBytesMax(instance as unknown as KeyInstance<unknown>);
    expect(dealingBytesBound(SWARM_KEY_SHAPE, n)).toBeGreaterThanOrEqual(longest);
    for (const batchBytesMax of [16 * 1024, 1 << 20]) {
      const { table } = sharingCommittee(n, { batchBytesMax });
      const parts = partsOf(table, bytesOf(longest)).map(encodeKeyRequest);
      expect(parts.length).toBeLessThanOrEqual(64);
      for (const value of parts) expect(value.length).toBeLessThanOrEqual(Math.min(64 * 1024, batchBytesMax) - 500);
    }
  });
});

describe("members' signed votes on the public key that distributed key generation produced", () => {
  const [key, other] = [keyNamed('a'), keyNamed('b')];

  it('complete the key generation with a certificate when a quorum agrees', () => {
    const bench = new AgreementBench();
    expect([bench.claims(3, key), bench.claims(0, key)]).toEqual(['counts', 'counts']);
    expect(bench.agreement.certificate).toBeUndefined();
    bench.restart();
    expect(bench.claims(2, key)).toBe('counts');
    expect(bench.signers).toEqual([0, 2, 3]);
    const certificate = bench.agreement.certificate!;
    expect(certificate).toMatchObject(key);
    const verify = (sender: number, bytes: Uint8Array, signature: Uint8Array): boolean =>
      equalBytes(
        portableHash(bench.committee.member(sender as MemberIndex)!.publicKey, bytes),
        signature.subarray(0, 32),
      );
    expect(checkSwarmKey(bench.committee, SWARM_ID, certificate, verify)).toBeUndefined();
    expect(bench.claims(1, key)).toBe('the key is already generated');
    expect(bench.deal(1, bytesOf(4))).toEqual(['the key is already generated']);
  });

  it('do not add up to a quorum if they disagree, and cannot be changed once cast', () => {
    const bench = new AgreementBench();
    const changed = { publicKey: key.publicKey, transcript: other.transcript };
    expect([bench.claims(0, key), bench.claims(1, other), bench.claims(2, changed)]).toEqual([
      'counts',
      'counts',
      'counts',
    ]);
    expect(bench.claims(1, key)).toBe('this member has already confirmed a key');
    expect(bench.claims(3, key)).toBe('counts');
    expect(bench.agreement.certificate).toBeUndefined();
  });

  it('count toward the quorum by voting weight', () => {
    const { table } = sharingCommittee(5);
    const members = table.members.map((member, index) => ({ ...member, weight: index === 0 ? 3 : 2 }));
    const bench = new AgreementBench(sharingCommittee(5, { members, weightedVoting: true }));
    // The total weight is 11, and faulty members may have a weight of up to 3. A quorum needs more than (11 + 3) / 2,
    // so it needs weight 8.
    expect([1, 2, 3].map((member) => bench.claims(member, key))).toEqual(['counts', 'counts', 'counts']);
    expect(bench.signers).toEqual([]);
    bench.claims(0, key);
    expect(bench.signers).toEqual([0, 1, 2, 3]);
  });

  it.each([
    ["with another member's signature", { signer: 2 }, 'the signature is invalid'],
    ['for another epoch', { epoch: 1 }, 'the request is for epoch 1, which is not the current epoch'],
  ])('are rejected %s', (_, lie, expected) => {
    const bench = new AgreementBench();
    expect(bench.execute(gateway('n1'), bench.claim(1, key, lie))).toBe(expected);
    expect(bench.claims(1, key)).toBe('counts');
  });

  it('are rejected if the public key has the wrong length', () => {
    const fields = {
      kind: 'claim',
      epoch: 0,
      signature: toBase64Url(bytesOf(64)),
      transcript: toBase64Url(bytesOf(64)),
    };
    const value = utf8Bytes(canonicalJson({ ...fields, public_key: toBase64Url(bytesOf(47)) }));
    expect(new AgreementBench().execute(gateway('n1'), value)).toMatch(/of the required lengths$/);
  });
});

describe('the stored state of distributed key generation', () => {
  it('survives a restart, and no longer contains incomplete contributions or dissenting votes once the key is agreed', () => {
    const bench = new AgreementBench();
    bench.deal(0, bytesOf(3));
    bench.deal(1, bytesOf(4));
    bench.execute(gateway('n2'), part({ parts: 2 }));
    bench.claims(0, keyNamed('b'));
    const before = bench.written();
    bench.restart();
    expect(bench.written()).toEqual(before);
    for (const member of [1, 2, 3]) bench.claims(member, keyNamed('a'));
    const agreed = bench.written();
    bench.restart();
    expect(bench.written()).toEqual(agreed);
    expect(bench.signers).toEqual([1, 2, 3]);
    expect(bench.agreement.dealings).toHaveLength(2);
    expect([0, 2].map((member) => bench.agreement.partsFrom(member as MemberIndex))).toEqual([1, 0]);
    expect(bench.agreement.hasConfirmed(0 as MemberIndex)).toBe(false);
  });

  const damaged: [what: string, bytes: number[], message: string][] = [
    ['an unknown layout version', [2], 'unknown layout version 2 of the key generation state'],
    [
      'a dealer that is not a member',
      [1, 0, 1, 0, 4, 0, 1, 0, 0, 0, 0],
      'member 4 appears twice or is not in the member table',
    ],
    [
      'a complete dealing listed as incomplete',
      [1, 0, 0, 0, 1, 0, 1, 0, 1, 0, 1, 0, 0, 0, 0],
      'lists a dealing as incomplete',
    ],
  ];
  it.each(damaged)('is rejected if it has %s', (_, bytes, message) => {
    const read = (): void => new AgreementBench().blank().read(new Reader(Uint8Array.from(bytes)));
    expect(read).toThrow(LayoutError);
    expect(read).toThrow(message);
  });
});
