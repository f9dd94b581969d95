import { createSigner, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { type KeySigner, signValue } from '@concordat/guards';
import {
  checkpointDigest,
  Committee,
  createEpochTable,
  digest,
  Epochs,
  genesisToJson,
  memberIndex,
  nodeId,
  sequence,
  swarmId,
  view,
  ZERO_DIGEST,
  type CheckpointCertificate,
  type Genesis,
} from '@concordat/protocol';
import { epochChainToJson } from './epoch-chain-format';
import { certifiedState, claimed, type Succession, SUCCESSION_FORMAT } from './succession';
import { verifySuccession, verifySuccessionText } from './verify-succession';
import { EpochHistory } from '../testing/epoch-history';

const suite = signatureSuite('ed25519');
const primitives = verifierPrimitives('ed25519');
const keys = [0, 1, 2, 3].map(() => suite.generate());
const signerOf = ({ publicKey, privateKey } = suite.generate()): KeySigner => ({
  publicKey,
  sign: suite.prepareSigner(privateKey),
});
const operator = signerOf();
const members = keys.map(({ publicKey }, index) => ({ nodeId: nodeId(`n${String(index)}`), publicKey }));
const genesisOf = (letter: string): Genesis => ({
  swarm: letter,
  random: digest(letter.repeat(64)),
  table: createEpochTable({ members, operators: [operator.publicKey] }),
});
const [old, next] = [genesisOf('a'), genesisOf('b')];
const [oldId, nextId] = [old, next].map((genesis) => swarmId(nativeHash, genesis));
const epochs = new Epochs(nativeHash, old.table);

/** Returns a checkpoint certificate for sequence 16, signed by the given members. */
function checkpoint(signers: readonly number[]): CheckpointCertificate {
  const committee = new Committee(old.table, nativeHash);
  const content = { stateDigest: digest('5'.repeat(64)), boundary: sequence(0), nextTableHash: ZERO_DIGEST };
  const at = sequence(16);
  const said = { kind: 'checkpoint', epoch: committee.epoch, view: view(0), sequence: at } as const;
  const domain = { swarmId: oldId!, tableHash: committee.hash };
  const signatures = signers.map((index) => {
    const signer = createSigner({ suite, privateKey: keys[index]!.privateKey, hash: nativeHash, domain });
    const sender = memberIndex(index);
    const statement = { ...said, sender, digest: checkpointDigest(nativeHash, at, content) };
    return { sender, signature: signer.signStatement(statement) };
  });
  return { sequence: at, content, signatures };
}

function succession(signers = [0, 1, 2], signer = operator, successor = next): Succession {
  const state = certifiedState(epochs, checkpoint(signers))!;
  const chain = epochChainToJson(epochs, oldId!, old.table.epoch, 16);
  const claim = claimed(state.checkpoint.sequence, state.checkpoint.state_digest, swarmId(nativeHash, successor));
  const { key, signature } = signValue('succession', oldId!, claim, signer);
  return { format: SUCCESSION_FORMAT, ...state, epochs: chain, successor: genesisToJson(successor), key, signature };
}

describe('a succession record (handover to a new swarm)', () => {
  it("proves the old swarm's last certified state and the identity of the new swarm", () => {
    const text = JSON.stringify(succession());
    expect(verifySuccessionText(text, old, primitives)).toEqual({
      ...{ holds: true, swarm: 'a', swarm_id: oldId, sequence: 16, state_digest: '5'.repeat(64) },
      ...{ successor_id: nextId, successor: next },
      ...{ epoch: 0, table_hash: epochs.newest.hash, signed_by: ['operator-1'], threshold: 1 },
    });
    expect(verifySuccessionText(` ${text}`, old, primitives)).toMatchObject({ holds: true });
    expect(verifySuccessionText(text.replace('{', '{"epoch":0,'), old, primitives)).toMatchObject({ holds: false });
  });

  const made = succession();
  it.each<readonly [string, unknown, string | RegExp]>([
    ['less than a quorum signed its checkpoint', succession([0, 1]), /^checkpoint: /],
    ['its signer is not an operator', succession([0, 1, 2], signerOf()), /^key: does not belong to an operator/],
    [
      'the successor was replaced after signing',
      { ...made, successor: succession([0, 1, 2], operator, genesisOf('c')).successor },
      /^signature/,
    ],
    [
      'the successor is the old swarm itself',
      succession([0, 1, 2], operator, old),
      /^successor: must be a different swarm/,
    ],
    [
      'its state digest was changed',
      { ...made, checkpoint: { ...made.checkpoint, state_digest: '6'.repeat(64) } },
      /^checkpoint: /,
    ],
    ['its epoch is unknown', { ...made, epoch: 1 }, /^epoch is not in the epoch chain/],
    [
      'its epoch chain is from another swarm',
      { ...made, epochs: { ...made.epochs, swarm_id: nextId } },
      /^epochs.swarm_id/,
    ],
    ["the successor's genesis is malformed", { ...made, successor: {} }, /^successor: /],
  ])('is rejected if %s', (_, changed, reason) => {
    const verdict = verifySuccession(changed, old, primitives);
    expect(verdict).toEqual({ holds: false, reason: expect.stringMatching(reason) as string });
  });
});

it("if the current membership epoch has no checkpoint yet, the previous epoch's final checkpoint counts as the latest certified state", () => {
  const history = new EpochHistory();
  expect(certifiedState(history.epochs, undefined)).toMatchObject({ epoch: 2, checkpoint: { sequence: 96 } });
  expect(certifiedState(epochs, undefined)).toBeUndefined();
});
