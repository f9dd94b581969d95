import { readCommitCertificate, writeCommitCertificate } from './certificate-codec';
import { checkCommitCertificate, type CommitCertificate } from './certificates';
import { decodeFrame, decodePayload, encodeMessage } from '../messages/codec';
import type { EngineName } from '../epochs/epoch-table';
import { portableHash } from '../portable-hash';
import { memberIndex, sequence, view } from '../ids';
import { wireLimits } from '../limits';
import type { ContentOf, Signed } from '../messages/messages';
import { checkQuorumCertificate } from './quorum-certificates';
import { isAggregate, listedSignatures, signersOf, type AggregateSignature } from './quorum-signatures';
import { isRejection } from '../messages/rejection';
import { sharedStatementBytes } from '../messages/statement';
import { createSwarm, someContent, someDigest, toyShare, toySum, type TestSwarmOptions } from '../testing/swarm';
import { checkContent } from '../messages/validity';
import { LayoutError, Reader, Writer } from '../wire';

const aggregated = (options: TestSwarmOptions = {}) =>
  createSwarm({ ...options, table: { certificateForm: 'bls-aggregate', ...options.table } });
const swarm = aggregated();
const slot = { view: 5, sequence: 16, digest: someDigest('batch') };
const good = swarm.commitCertificate(slot, [0, 2, 3]);
const sum = good.signatures as AggregateSignature;
const verdict = (certificate: CommitCertificate, by = swarm): string | undefined =>
  checkCommitCertificate(by.committee, portableHash, certificate, by.context)?.reason;
const what = 'commit certificate';

it('an aggregate signature lists its signers, but has no individual signatures', () => {
  expect([isAggregate(sum), signersOf(sum)]).toEqual([true, [0, 2, 3]]);
  expect(signersOf(swarm.votes('commit', slot, [1, 2]))).toEqual([1, 2]);
  expect(() => listedSignatures(sum)).toThrow(RangeError);
});

describe('a certificate with a BLS aggregate signature', () => {
  const unsound = `${what}: the aggregate signature is invalid`;
  const signedBy = (...signers: readonly number[]): AggregateSignature => swarm.aggregate('commit', slot, signers);
  const rows: readonly [string, CommitCertificate, string | undefined][] = [
    ['is valid when signed by a quorum', good, undefined],
    ['is valid when signed by all members', { ...good, signatures: signedBy(0, 1, 2, 3) }, undefined],
    [
      'is rejected with one signer less than a quorum',
      { ...good, signatures: signedBy(0, 2) },
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    ],
    [
      'is rejected with a non-member signer',
      { ...good, signatures: signedBy(0, 2, 4) },
      `${what}: signer 4 is not a member`,
    ],
    [
      'is rejected with a duplicate signer',
      { ...good, signatures: signedBy(0, 2, 2) },
      `${what}: signer 2 appears twice`,
    ],
    [
      'is rejected if it lists an extra signer',
      { ...good, signatures: { ...sum, signers: [0, 1, 2, 3].map(memberIndex) } },
      unsound,
    ],
    [
      'is rejected if it lists a wrong signer',
      { ...good, signatures: { ...sum, signers: [0, 1, 3].map(memberIndex) } },
      unsound,
    ],
    ['is rejected with an altered view', { ...good, view: view(6) }, unsound],
    ['is rejected with an altered sequence', { ...good, sequence: sequence(17) }, unsound],
    ['is rejected with an altered digest', { ...good, digest: someDigest('other') }, unsound],
    [
      'is rejected if signed for another phase',
      { ...good, signatures: swarm.aggregate('vote', slot, [0, 2, 3]) },
      unsound,
    ],
    [
      'cannot be replaced with a signature list',
      { ...good, signatures: swarm.votes('commit', slot, [0, 2, 3]) },
      `${what}: the signatures must have the form 'bls-aggregate'`,
    ],
  ];
  it.each(rows)('%s', (_, certificate, reason) => expect(verdict(certificate)).toBe(reason));

  it.each([
    ['another swarm', aggregated({ random: someDigest('another') })],
    ['another epoch', aggregated({ epoch: 1 })],
    ['another member table', aggregated({ table: { nonceWindow: 64 } })],
  ])('is rejected when verified against %s', (_, other) => expect(verdict(good, other)).toBe(unsound));

  it('is rejected by a cluster that is configured for lists of individual signatures', () =>
    expect(verdict(good, createSwarm())).toBe(`${what}: the signatures must have the form 'signature-list'`));

  it('does not count a signer that is excluded as Byzantine towards the quorum', () => {
    const isolating = aggregated({ isolated: [2] });
    const certificate = isolating.commitCertificate(slot, [0, 2, 3]);
    expect(verdict(certificate, isolating)).toBe(
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    );
  });

  it('counts its signers by weight', () => {
    const weighted = aggregated({ weights: [3, 3, 2, 2], table: { f: 1 } });
    expect(verdict(weighted.commitCertificate(slot, [0, 1]), weighted)).toMatch(
      /the signers have a total weight of 6, which is below the quorum of 7/,
    );
    expect(verdict(weighted.commitCertificate(slot, [0, 1, 2]), weighted)).toBeUndefined();
  });

  it('is accepted as a HotStuff quorum certificate only if it lists the members that really signed', () => {
    const linear = aggregated({ engine: 'hotstuff' });
    const justify = linear.quorumCertificate(slot, [0, 1, 2]);
    expect(checkQuorumCertificate(linear.committee, justify, linear.context)).toBeUndefined();
    const short = {
      ...justify,
      signatures: { ...(justify.signatures as AggregateSignature), signers: [0, 1, 3].map(memberIndex) },
    };
    expect(checkQuorumCertificate(linear.committee, short, linear.context)?.reason).toMatch(
      /aggregate signature is invalid/,
    );
  });
});

describe('aggregate signature encoding', () => {
  const written = (signatures: CommitCertificate['signatures']): Uint8Array => {
    const writer = new Writer();
    writeCommitCertificate(writer, { ...good, signatures });
    return writer.bytes();
  };
  const limits = wireLimits(swarm.committee.table);

  it('consists of a marker, a signer bitmap and a 96-byte signature', () => {
    const bytes = written(sum);
    expect(bytes.subarray(8 + 8 + 32)).toEqual(Uint8Array.of(0xff, 0xff, 0, 1, 0b1101, ...sum.signature));
    expect(readCommitCertificate(new Reader(bytes), limits)).toEqual(good);
  });

  const rows: readonly [string, number, number][] = [
    ['a signer bitmap that ends in a zero byte', 52, 0],
    ['a signer index outside the member table', 52, 0b10001],
    ['a signer bitmap that is too long', 51, 2],
  ];
  it.each(rows)('rejects %s', (_, at, byte) =>
    expect(() => readCommitCertificate(new Reader(written(sum).with(at, byte)), limits)).toThrow(LayoutError),
  );

  it('is shorter than a signature list', () =>
    expect(written(sum).length).toBeLessThan(written(swarm.votes('commit', slot, [0, 2, 3])).length));
});

describe('BLS signature shares', () => {
  const draftOf = { commit: 'pbft', vote: 'hotstuff', checkpoint: 'pbft' } as const satisfies Record<
    string,
    EngineName
  >;
  const sealed = (kind: keyof typeof draftOf, by: ReturnType<typeof createSwarm>): Signed => {
    if (kind === 'checkpoint')
      return by.signMessage(2, { kind, sequence: sequence(16), content: someContent('state') });
    return by.signMessage(2, { kind, view: view(5), sequence: sequence(16), digest: slot.digest });
  };

  it.each(Object.entries(draftOf) as ['commit' | 'vote' | 'checkpoint', EngineName][])(
    'are required in a %s message if the cluster uses aggregate certificates, and forbidden otherwise',
    (kind, engine) => {
      const [summing, listing] = [aggregated({ engine }), createSwarm({ engine })];
      const message = sealed(kind, summing) as Signed<ContentOf<'commit' | 'vote' | 'checkpoint'>>;
      const { epoch, view: at, sequence: height, digest } = message;
      const said = sharedStatementBytes(summing.domain, { kind, epoch, view: at, sequence: height, digest });
      expect(message.share).toEqual(toyShare(summing.committee.table.members[2]!.bls!.publicKey, said));
      const frame = decodeFrame(encodeMessage(message), summing.limits);
      if (isRejection(frame)) throw new Error(frame.reason);
      expect(decodePayload(portableHash, frame, summing.limits)).toEqual(message);

      expect(checkContent(summing.context, message)).toBeUndefined();
      const { share: _, ...bare } = message;
      expect(checkContent(summing.context, bare as Signed)).toMatchObject({
        code: 'malformed',
        reason: `${kind}: a BLS share is required when the certificate form is 'bls-aggregate'`,
      });
      expect(checkContent(listing.context, sealed(kind, listing))).toBeUndefined();
      expect(checkContent(listing.context, message)).toMatchObject({
        code: 'malformed',
        reason: `${kind}: a BLS share is not allowed when the certificate form is 'signature-list'`,
      });
    },
  );

  it("of different members for the same vote add up to the certificate's aggregate signature", () => {
    const { sender: _, ...said } = swarm.statement('commit', 0, slot);
    expect(toySum([0, 2, 3].map((member) => swarm.share(member, said)))).toEqual(sum.signature);
  });
});
