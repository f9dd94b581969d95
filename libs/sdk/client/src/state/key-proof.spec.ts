import { verifierPrimitives } from '@concordat/crypto';
import { portablePrimitives } from '@concordat/crypto/portable';
import { Epochs } from '@concordat/protocol';
import { type KeyProof, verifyKeyProof } from './key-proof';
import { HISTORY, StateLink } from '../testing/state-link';

const primitives = verifierPrimitives('ed25519');
const KNOWN = { swarmId: HISTORY.swarmId, epochs: HISTORY.epochs };
const verdictOf = (proof: unknown): unknown => verifyKeyProof(proof, KNOWN, primitives);

describe('Merkle proof of a stored key', () => {
  const link = new StateLink();
  const ofNothing = link.prove('k/100');
  for (let n = 100; n < 400; n++) link.run({ op: 'put', key: `k/${n}`, value: `${n}`.repeat(20) });
  const proof = link.prove('k/100');
  link.run({ op: 'put', key: 'k/100', value: 'later' });
  const later = link.prove('k/100');

  it('proves the value, with both the Node.js and the browser cryptography', () => {
    const entry = { key: 'k/100', value: '100'.repeat(20), revision: 1, created: 1, version: 1, lease: null };
    const shown = { holds: true, key: 'k/100', entry, revision: 300, epoch: 0, sequence: 8 };
    expect(verdictOf(proof)).toEqual(shown);
    expect(verifyKeyProof(proof, KNOWN, portablePrimitives('ed25519'))).toEqual(shown);
  });

  it.each(['a', 'k/1000', 'z'])('proves that the key "%s" is absent', (key) => {
    expect(verdictOf(link.prove(key))).toMatchObject({ holds: true, key, entry: null, revision: 301 });
  });

  it('proves that a key is absent from an empty store', () => {
    expect(verdictOf(ofNothing)).toMatchObject({ holds: true, entry: null, revision: 0 });
  });

  it.each<[string, object, RegExp]>([
    [
      'a leaf from another version of the state',
      { pages: [...proof.pages.slice(0, -1), later.pages.at(-1)] },
      /^pages/,
    ],
    [
      'tree nodes and a root from another version of the state',
      { pages: later.pages, state: later.state },
      /^state does not match/,
    ],
    ['no leaf', { pages: proof.pages.slice(0, -1) }, /^pages/],
    ['no tree nodes', { pages: [] }, /^pages/],
    ['the name of a key in another leaf', { key: 'k/399' }, /^pages/],
    ['the claim that nothing was written', { pages: [], state: ofNothing.state }, /^state does not match/],
    ['a later revision', { state: { ...proof.state, revision: 301 } }, /^state does not match/],
    ['too few signatures', link.prove('k/100', [0, 1]), /^checkpoint/],
    ["another swarm's id", { swarm_id: 'b'.repeat(64) }, /^swarm_id/],
    ['another format', { format: 'concordat.key.v2' }, /^format/],
    ['half of a surrogate pair', { key: '\ud800' }, /key/],
    ['a field that is not known', { entry: null }, /entry/],
  ])('is rejected with %s', (_, changed, reason) => {
    expect(verdictOf({ ...proof, ...changed })).toMatchObject({
      holds: false,
      reason: expect.stringMatching(reason) as string,
    });
  });

  it('is accepted after a membership change only if the verifier knows the new membership', () => {
    const moved = new StateLink();
    moved.epoch = 2;
    const ofEpoch: KeyProof = moved.prove('k');
    expect(verdictOf(ofEpoch)).toMatchObject({ holds: true, epoch: 2 });
    const epochs = new Epochs(primitives.hash, HISTORY.genesis.table);
    expect(verifyKeyProof(ofEpoch, { swarmId: HISTORY.swarmId, epochs }, primitives).holds).toBe(false);
  });
});
