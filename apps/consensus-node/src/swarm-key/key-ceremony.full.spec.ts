import { isBlsSignature } from '@concordat/crypto';
import { encodeKeyRequest } from '@concordat/modules';
import { asciiBytes, epoch, type NodeId } from '@concordat/protocol';
import { bls12_381 } from '@noble/curves/bls12-381.js';
import { KeySwarm } from '../testing/key-swarm';
import { SwarmSigner } from './swarm-signer';

const MESSAGE = asciiBytes('what was decided');
const nonsense = encodeKeyRequest({
  kind: 'dealing',
  epoch: epoch(0),
  part: 0,
  parts: 1,
  data: Uint8Array.of(1, 1, 1, 0, 1, 0, 3, 9),
});
const claimOf = (value: number): Uint8Array =>
  encodeKeyRequest({
    kind: 'claim',
    epoch: epoch(0),
    publicKey: new Uint8Array(48).fill(value),
    transcript: new Uint8Array(64).fill(value),
    signature: new Uint8Array(64).fill(value),
  });

/** Returns a swarm that has finished generating its key. */
async function finished(n = 4): Promise<KeySwarm> {
  const swarm = new KeySwarm(n);
  swarm.start(...swarm.committee.indexesInOrder);
  await swarm.look(6);
  return swarm;
}

describe("distributed generation of the cluster's threshold key", () => {
  it('completes once f + 1 members have contributed secret shares and a quorum has signed the public key', async () => {
    const swarm = await finished();
    expect(swarm.agreement.dealings.map(({ dealer }) => dealer)).toEqual([0, 1]);
    expect(new Set(swarm.keys()).size).toBe(1);
    expect(swarm.keys()[0]).toHaveLength(64);
    expect(swarm.logged.toSorted()).toEqual([0, 1, 2, 3].map((member) => `n${member}: certified by 3`));
  });

  it('uses the contribution of exactly one substitute member when an expected contributor sends nothing', async () => {
    const swarm = new KeySwarm();
    swarm.start(1, 2, 3);
    await swarm.look(5, 10);
    expect(swarm.agreement.dealings.map(({ dealer }) => dealer)).toEqual([1]);
    await swarm.look(8, 200);
    expect(swarm.agreement.dealings.map(({ dealer }) => dealer)).toEqual([1, 2]);
    expect(new Set(swarm.keys()).size).toBe(1);
    expect(swarm.keys()).not.toContain(undefined);
  });

  it('logs the sender of a malformed contribution, and completes without that contribution', async () => {
    const swarm = new KeySwarm();
    expect(swarm.order(0, nonsense)).toBeUndefined();
    expect(swarm.order(0, nonsense)).toBe('expected part 1 of 1');
    expect(swarm.order(9, nonsense)).toBe('only members that are not isolated take part in key generation');
    expect(swarm.order(0, claimOf(7))).toBe('the signature is invalid');
    swarm.start(1, 2, 3);
    await swarm.look(12, 200);
    expect(swarm.agreement.dealings.map(({ dealer }) => dealer)).toEqual([0, 1, 2]);
    expect(swarm.logged.slice(0, 3)).toEqual([1, 2, 3].map((member) => `n${member}: dealing of n0 malformed`));
    expect(swarm.keys()).not.toContain(undefined);
  });

  it('lets a restarted member keep its earlier contribution and recover its key share from the replicated log', async () => {
    const swarm = new KeySwarm();
    swarm.start(0);
    await swarm.look(2);
    const [dealt] = swarm.agreement.dealings;
    swarm.start(0, 1, 2, 3);
    await swarm.look(6);
    expect(swarm.agreement.dealings[0]).toBe(dealt);
    const before = swarm.ceremony(2).usable?.made.share;
    expect(before).toHaveLength(32);
    swarm.start(2);
    expect(swarm.ceremony(2).usable).toBeUndefined();
    await swarm.look(2);
    expect(swarm.ceremony(2).usable?.made.share).toEqual(before);
  });

  it('submits no contribution from a member on which key generation has been stopped', async () => {
    const swarm = new KeySwarm();
    swarm.start(0, 1, 2, 3);
    for (const member of [0, 1, 2, 3]) swarm.ceremony(member).stop();
    await swarm.look(3);
    expect(swarm.agreement.dealings).toEqual([]);
    expect(swarm.logged).toEqual([]);
  });
});

describe("the swarm's threshold signature", () => {
  let swarm: KeySwarm;
  let signers: readonly SwarmSigner[];

  beforeAll(async () => {
    swarm = await finished();
    signers = swarm.committee.indexesInOrder.map(
      (member) => new SwarmSigner(swarm.committee, member, swarm.ceremony(member).usable!),
    );
  });

  /**
   * Returns callbacks that fetch partial signatures from the members. For a member listed in `lies`, the callback
   * returns the listed value instead: false bytes, or undefined for no response.
   */
  const asking = (lies: Readonly<Record<string, Uint8Array | undefined>>) => {
    const bad: string[] = [];
    const ask = (node: NodeId): Promise<Uint8Array | undefined> =>
      Promise.resolve(node in lies ? lies[node] : signers[Number(node.slice(1))]?.part(MESSAGE));
    return { bad, ports: { ask, onBadPart: (node: NodeId) => void bad.push(node) } };
  };

  it('is the same standard BLS signature for every quorum of signers', async () => {
    const { publicKey } = swarm.ceremony(0).usable!.made;
    const signatures = await Promise.all(
      signers.map((signer, at) => signer.gather(MESSAGE, asking({ [`n${(at + 1) % 4}`]: undefined }).ports)),
    );
    for (const gathered of signatures) expect(gathered).toEqual(signatures[0]);
    const [first] = signatures;
    const signature = first !== undefined && 'signature' in first ? first.signature : new Uint8Array(0);
    expect(isBlsSignature(publicKey, MESSAGE, signature)).toBe(true);
    const { longSignatures } = bls12_381;
    const point = longSignatures.hash(MESSAGE, 'BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_');
    expect(longSignatures.verify(signature, point, publicKey)).toBe(true);
  });

  it('excludes a forged partial signature, and reports its sender', async () => {
    // The forged part is created by another BLS implementation, with a secret that is not a share of the key.
    const point = bls12_381.longSignatures.hash(MESSAGE, 'BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_');
    const forged = point.multiply(12345n).toBytes();
    const { bad, ports } = asking({ n1: forged });
    expect(await signers[0]!.gather(MESSAGE, ports)).toHaveProperty('signature');
    expect(bad).toEqual(['n1']);
  });

  it.each([
    ['a partial signature copied from another member', () => signers[3]!.part(MESSAGE)],
    ['a partial signature for another message', () => signers[1]!.part(asciiBytes('another'))],
    ['a partial signature that is not a curve point', () => new Uint8Array(96)],
    ['an empty partial signature', () => new Uint8Array(0)],
  ])('does not count %s towards the threshold', async (_, lie) => {
    const { bad, ports } = asking({ n1: lie(), n2: undefined });
    expect(await signers[0]!.gather(MESSAGE, ports)).toEqual({ have: 2, need: 3, from: ['n0', 'n3'] });
    expect(bad).toEqual(['n1']);
  });
});
