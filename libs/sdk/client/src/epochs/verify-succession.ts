import { isSignedByItsKey } from '@concordat/guards';
import {
  checkCheckpointCertificate,
  EpochTableError,
  genesisFromJson,
  namedOperators,
  operatorThresholdOf,
  OPERATORS_MAX,
  originId,
  swarmId,
  ZERO_DIGEST,
  type CheckpointCertificate,
  type Digest,
  type Epoch,
  type Epochs,
  type Genesis,
  type Hash,
} from '@concordat/protocol';
import { checkpointFromJson } from '../decisions/checkpoint-format';
import { Fields, mustDecode } from '../json/json-fields';
import { checkOptions } from '../options/check-options';
import { must, verdictOf, verdictOfText, type DecisionRefusal } from '../verdict';
import { certificateVerifier, type VerifierPrimitives } from '../verifier';
import { provenEpochs, type AcrossEpochs } from './epoch-chain';
import { checkedPin, pinErrorOf } from './epoch-pin';
import {
  claimed,
  JOINT_SUCCESSION_FORMAT,
  jointlyClaimed,
  SUCCESSION_FORMAT,
  type SuccessionProof,
} from './succession';

/** The content of a succession whose signatures are valid, but may be too few. */
export interface SuccessionStatus extends Omit<SuccessionProof, 'holds'> {
  /** The names of the operators that have not signed. */
  readonly unsigned: readonly string[];
}

/** Parses the genesis in a field. Throws a CertificateError if it is invalid. */
export function genesisIn(fields: Fields, key: string): Genesis {
  return mustDecode(key, EpochTableError, () => genesisFromJson(fields.get(key)));
}

/** Verifies a CertifiedState, and returns its certificate, or undefined for null. Throws a CertificateError. */
export function provenCheckpoint(
  certified: unknown,
  epochs: Epochs,
  swarm: Digest,
  primitives: VerifierPrimitives,
): CheckpointCertificate | undefined {
  if (certified === null) return undefined;
  const fields = new Fields(certified, '', ['epoch', 'checkpoint']);
  const committee = epochs.of(fields.count('epoch') as Epoch);
  must(committee !== undefined, 'epoch is not in the epoch chain');
  const certificate = checkpointFromJson(fields.get('checkpoint'), committee, 'checkpoint');
  must(epochs.at(certificate.sequence) === committee, `checkpoint: its sequence is not in epoch ${committee.epoch}`);
  const by = certificateVerifier(committee, swarm, primitives);
  const failed = checkCheckpointCertificate(committee, primitives.hash, certificate, by);
  must(failed === undefined, `checkpoint: ${failed?.reason ?? ''}`);
  return certificate;
}

function successorIn(fields: Fields, genesis: Genesis, hash: Hash): Genesis {
  const successor = genesisIn(fields, 'successor');
  const swarm = swarmId(hash, genesis);
  must(swarmId(hash, successor) !== swarm, 'successor: must be a different swarm');
  const { predecessor } = successor;
  must(
    predecessor === undefined || (predecessor.swarmId === swarm && predecessor.originId === originId(hash, genesis)),
    'successor: starts from a snapshot of a different swarm',
  );
  return successor;
}

/** Verifies everything in a succession except the number of signatures. Throws a CertificateError. */
export function examineSuccession(
  succession: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  { pin, maxEpochAge }: Pick<AcrossEpochs, 'maxEpochAge' | 'pin'>,
): SuccessionStatus {
  const isJoint = (Object(succession) as { readonly format?: unknown }).format === JOINT_SUCCESSION_FORMAT;
  const names = isJoint ? ['certified', 'signatures'] : ['epoch', 'checkpoint', 'key', 'signature'];
  const fields = new Fields(succession, '', ['format', 'epochs', 'successor', ...names]);
  must(
    isJoint || fields.get('format') === SUCCESSION_FORMAT,
    `format must be ${SUCCESSION_FORMAT} or ${JOINT_SUCCESSION_FORMAT}`,
  );
  const swarm = swarmId(primitives.hash, genesis);
  const bounds = maxEpochAge === undefined ? {} : { maxEpochAge };
  const epochs = provenEpochs(genesis, primitives, { chain: fields.get('epochs'), ...bounds });
  // Every prefix of an epoch chain is valid, so a former operator could present the epoch in which it could act alone.
  const outdated = pin && pinErrorOf(epochs, checkedPin(pin));
  must(outdated === undefined, `its operators are not those of the swarm's last epoch (${outdated?.message ?? ''})`);
  const certified = isJoint
    ? fields.get('certified')
    : { epoch: fields.get('epoch'), checkpoint: fields.get('checkpoint') };
  const certificate = provenCheckpoint(certified, epochs, swarm, primitives);
  const successor = successorIn(fields, genesis, primitives.hash);
  const { table, hash } = epochs.newest;
  const content = {
    swarm: genesis.swarm,
    swarm_id: swarm,
    sequence: certificate?.sequence ?? 0,
    state_digest: certificate?.content.stateDigest ?? ZERO_DIGEST,
    successor_id: swarmId(primitives.hash, successor),
    successor,
    epoch: table.epoch,
    table_hash: hash,
    threshold: operatorThresholdOf(table),
  };
  const value = isJoint
    ? jointlyClaimed(content)
    : claimed(content.sequence, content.state_digest, content.successor_id);
  const operators = namedOperators(table);
  const signatures = isJoint ? signaturesIn(fields) : [fields];
  const signers = signatures.map((each) => {
    const signed = { value, key: each.text('key'), signature: each.text('signature') };
    const operator = operators.find(({ key }) => key === signed.key);
    must(operator !== undefined, 'key: does not belong to an operator of the last epoch');
    must(isSignedByItsKey('succession', swarm, signed, primitives.verifySignature), 'signature: is invalid');
    return operator.name;
  });
  const unsigned = operators.map(({ name }) => name).filter((name) => !signers.includes(name));
  return { ...content, signed_by: [...new Set(signers)], unsigned };
}

const signaturesIn = (fields: Fields): Fields[] =>
  fields
    .list('signatures', OPERATORS_MAX)
    .map((each, index) => new Fields(each, `signatures[${index}]`, ['key', 'signature']));

/**
 * Verifies a succession offline against the old swarm's genesis. A quorum must have certified the state, and as many
 * operators of the last epoch as its threshold requires must have signed. An invalid succession returns `holds: false`.
 *
 * Set `pin` to the newest epoch of the old swarm that you know. Without it, the operators of any earlier epoch can sign
 * a succession that omits the later epochs.
 */
export const verifySuccession = (
  succession: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  bounds: Pick<AcrossEpochs, 'maxEpochAge' | 'pin'> = {},
  ...surplus: []
): SuccessionProof | DecisionRefusal => {
  checkOptions('verifySuccession', bounds, surplus);
  return verdictOf(() => {
    const { unsigned, ...content } = examineSuccession(succession, genesis, primitives, bounds);
    const { signed_by: signers, threshold } = content;
    must(
      signers.length >= threshold,
      `it has ${signers.length} of ${threshold} required signatures; not signed: ${unsigned.join(', ')}`,
    );
    return { holds: true, ...content };
  });
};

/** Parses the JSON text of a succession file, and verifies it with {@link verifySuccession}. */
export const verifySuccessionText = (
  text: string,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  bounds: Pick<AcrossEpochs, 'maxEpochAge' | 'pin'> = {},
  ...surplus: []
): SuccessionProof | DecisionRefusal => {
  checkOptions('verifySuccessionText', bounds, surplus);
  return verdictOfText(text, (value) => verifySuccession(value, genesis, primitives, bounds));
};
