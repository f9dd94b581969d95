import { digest, toBase64Url } from '@concordat/protocol';
import { basisOf, signatureOf } from '../testing/bench';
import { LeaseScene, weightedCommittee } from '../testing/lease-scene';
import { acknowledgementBytes, isAcknowledged } from './acknowledgement';
import { verifyKeepAlive } from './keep-alive';

const scene = new LeaseScene();
const [own, later] = [scene.sign(), scene.sign()];
const OTHER_SWARM = { ...scene.basis, swarmId: digest('1'.repeat(64)) };
const by = (node: string, digests = [own.digest], basis = scene.basis) => ({
  node_id: node,
  digests,
  signature: toBase64Url(signatureOf(node, acknowledgementBytes(basis, digests))),
});
const isProvenWith = (third: unknown) => isAcknowledged(scene.basis, own.keepAlive, [by('n0'), by('n1'), third]);

describe('the keep-alive of a lease', () => {
  it('is confirmed by the acknowledgements of three of four members', () => {
    expect(isProvenWith(by('n2', [later.digest, own.digest]))).toBe(true);
  });

  it('needs four of five members with weighted voting, even if three are a quorum by weight', () => {
    const committee = weightedCommittee([100, 100, 100, 50, 50], scene.basis);
    const basis = { ...scene.basis, committee };
    const signed = ['n0', 'n1', 'n2', 'n3'].map((node) => by(node, undefined, basis));
    expect(committee.isQuorum(committee.voters.slice(0, 3))).toBe(true);
    expect([3, 4].map((count) => isAcknowledged(basis, own.keepAlive, signed.slice(0, count)))).toEqual([false, true]);
  });

  it.each([
    ['repeats the second', by('n1')],
    ['is for another keep-alive', by('n2', [later.digest])],
    ['was changed after signing', { ...by('n2', [later.digest]), digests: [own.digest] }],
    ['is from another epoch', by('n2', undefined, basisOf(1))],
    ['is from another swarm', by('n2', undefined, OTHER_SWARM)],
    ['is malformed', { ...by('n2'), digests: [1] }],
    ['is null', null],
  ])('is not confirmed if the third acknowledgement %s', (_, third) => {
    expect(isProvenWith(third)).toBe(false);
  });

  it('is invalid in another swarm, or with any field changed', () => {
    expect(verifyKeepAlive(OTHER_SWARM, own.keepAlive)).toBeUndefined();
    for (const changed of [{ leases: [2] }, { counter: 9 }, { expires_at: 9 }, { key: 'AAAA' }, { signature: '!' }])
      expect(verifyKeepAlive(scene.basis, { ...own.keepAlive, ...changed })).toBeUndefined();
  });
});
