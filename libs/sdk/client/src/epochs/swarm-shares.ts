import {
  BLS_PUBLIC_KEY_BYTES,
  BLS_SIGNATURE_BYTES,
  equalBytes,
  quorumByCount,
  SWARM_KEY_PURPOSE,
  swarmCheckpointBytes,
  swarmDecisionBytes,
  swarmId,
  toBase64Url,
  TRANSCRIPT_BYTES,
  type Committee,
  type Digest,
  type Genesis,
  type NodeId,
  type Sequence,
} from '@concordat/protocol';
import { GROUP_IDS, keyContext, keyTranscript, type KeyDealing } from '@concordat/threshold';
import { contentIn, type CheckpointContentJson } from '../decisions/checkpoint-format';
import { checkOptions, checkSurplus } from '../options/check-options';
import { provenEpochs, type AcrossEpochs } from './epoch-chain';
import { CertificateError, Fields } from '../json/json-fields';
import { readSwarmKey } from './swarm-key-format';
import { must, verdictOf, type DecisionRefusal } from '../verdict';
import { provenKey, type SwarmPrimitives } from '../decisions/verify-compact';

/** The `format` field of a swarm key's public shares. */
export const SWARM_SHARES_FORMAT = 'concordat.swarm-shares.v1';

/**
 * The public key shares that verify each member's partial signature, as JSON (Spec §9.9). This object is not signed. It
 * is verified against the swarm key's certificate, whose `transcript` field is a hash of all these fields.
 */
export interface SwarmSharesJson {
  readonly format: typeof SWARM_SHARES_FORMAT;
  /** The hash of the genesis, in hex. */
  readonly swarm_id: string;
  readonly epoch: number;
  /** The hash of the epoch's member table, in hex. */
  readonly table_hash: string;
  /**
   * The members' contributions (dealings) to the key generation, in log order. Each entry has the member's node id and
   * the dealing's 64-byte digest in base64url.
   */
  readonly dealings: readonly { readonly node_id: string; readonly digest: string }[];
  /** One public share per member, in the order of the member table: 48 bytes each in base64url. */
  readonly public_shares: readonly string[];
}

/** Converts the public shares of a generated swarm key to JSON. */
export const swarmSharesToJson = (
  committee: Committee,
  swarm: Digest,
  key: { readonly dealings: readonly KeyDealing[]; readonly publicShares: readonly Uint8Array[] },
): SwarmSharesJson => ({
  format: SWARM_SHARES_FORMAT,
  swarm_id: swarm,
  epoch: committee.epoch,
  table_hash: committee.hash,
  dealings: key.dealings.map(({ dealer, digest }) => ({
    node_id: committee.table.members[dealer - 1]?.nodeId ?? '',
    digest: toBase64Url(digest),
  })),
  public_shares: key.publicShares.map(toBase64Url),
});

/** The verified public shares of a swarm key. */
export interface SharesProof {
  readonly holds: true;
  readonly committee: Committee;
  /** One public share per member, in the order of the member table. */
  readonly publicShares: readonly Uint8Array[];
}

function readShares(value: unknown, committee: Committee, swarm: Digest): Omit<SharesProof, 'holds'> & KeyParts {
  const fields = new Fields(value, '', ['format', 'swarm_id', 'epoch', 'table_hash', 'dealings', 'public_shares']);
  must(fields.get('format') === SWARM_SHARES_FORMAT, `format must be ${SWARM_SHARES_FORMAT}`);
  const isOfKey = fields.digest('swarm_id') === swarm && fields.digest('table_hash') === committee.hash;
  must(isOfKey && fields.count('epoch') === committee.epoch, 'the public shares belong to another key');
  const dealings = fields.list('dealings', committee.n).map((item, at) => {
    const dealing = new Fields(item, `dealings[${String(at)}]`, ['node_id', 'digest']);
    const dealer = committee.indexOf(dealing.text('node_id'));
    if (dealer === undefined) throw new CertificateError(`dealings[${String(at)}].node_id is not a member`);
    return { dealer: dealer + 1, digest: dealing.bytes('digest', TRANSCRIPT_BYTES) };
  });
  const publicShares = fields.byteStrings('public_shares', committee.n, BLS_PUBLIC_KEY_BYTES);
  must(publicShares.length === committee.n, `public_shares: ${String(publicShares.length)} of ${String(committee.n)}`);
  return { committee, dealings, publicShares };
}

interface KeyParts {
  readonly dealings: readonly KeyDealing[];
}

/**
 * Verifies offline that `shares` are the public shares of the key in the certificate `swarmKey`. Invalid input returns
 * `holds: false`.
 */
export const verifySwarmShares = (
  shares: unknown,
  swarmKey: unknown,
  genesis: Genesis,
  primitives: SwarmPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): SharesProof | DecisionRefusal => {
  checkOptions('verifySwarmShares', across, surplus);
  return verdictOf(() => {
    const key = readSwarmKey(swarmKey);
    const committee = provenKey(key, provenEpochs(genesis, primitives, across), genesis, primitives);
    const swarm = swarmId(primitives.hash, genesis);
    const { dealings, publicShares } = readShares(shares, committee, swarm);
    const context = keyContext({
      group: { id: GROUP_IDS['bls12-381 G1'] },
      swarm,
      table: committee.hash,
      purpose: SWARM_KEY_PURPOSE,
      faulty: committee.f,
      threshold: quorumByCount(committee.n, committee.f),
      encryptionKeys: committee.table.members.map(({ bls }) => bls?.publicKey ?? new Uint8Array(0)),
    });
    const transcript = keyTranscript(context, dealings, key.publicKey, publicShares);
    must(equalBytes(transcript, key.transcript), "the key's transcript does not match these public shares");
    return { holds: true, committee, publicShares };
  });
};

/** One member's partial signature with the swarm key, and the decision or checkpoint that it signs, as JSON. */
export type SwarmPart = {
  readonly node_id: string;
  /** The partial BLS signature: 96 bytes in base64url. */
  readonly signature: string;
  /** The epoch of the swarm key. */
  readonly epoch: number;
  readonly sequence: number;
} & (
  | { readonly what: 'decision'; readonly batch_digest: string }
  | ({ readonly what: 'checkpoint' } & CheckpointContentJson)
);

/** The content of a valid partial signature: the signer, and the decision or checkpoint that it signed. */
export interface PartProof {
  readonly holds: true;
  readonly node_id: NodeId;
  readonly epoch: number;
  readonly sequence: number;
  readonly what: SwarmPart['what'];
}

const COMMON_FIELDS = ['node_id', 'signature', 'epoch', 'sequence', 'what'];

/**
 * Verifies one member's partial signature against the result of {@link verifySwarmShares}. An invalid signature returns
 * `holds: false`.
 */
export const verifySwarmPart = (
  part: unknown,
  { committee, publicShares }: SharesProof,
  genesis: Genesis,
  primitives: SwarmPrimitives,
  ...surplus: []
): PartProof | DecisionRefusal => {
  checkSurplus('verifySwarmPart', surplus);
  return verdictOf(() => {
    const isCheckpoint = (part as { readonly what?: unknown } | null)?.what === 'checkpoint';
    const signed = isCheckpoint ? ['state_digest', 'boundary', 'next_table_hash'] : ['batch_digest'];
    const fields = new Fields(part, '', [...COMMON_FIELDS, ...signed]);
    const what = isCheckpoint ? 'checkpoint' : 'decision';
    must(fields.get('what') === what, 'the field "what" must be decision or checkpoint');
    const epoch = fields.count('epoch');
    must(epoch === committee.epoch, `the key belongs to epoch ${String(committee.epoch)}, not ${String(epoch)}`);
    const nodeId = fields.text('node_id') as NodeId;
    const publicShare = publicShares[committee.indexOf(nodeId) ?? -1];
    must(publicShare !== undefined, `node_id ${nodeId.slice(0, 80)} is not a member`);
    const sequence = fields.count('sequence', 1) as Sequence;
    const domain = { swarmId: swarmId(primitives.hash, genesis), tableHash: committee.hash };
    const message = isCheckpoint
      ? swarmCheckpointBytes(domain, primitives.hash, sequence, contentIn(fields))
      : swarmDecisionBytes(domain, sequence, fields.digest('batch_digest'));
    const holds = primitives.verifySwarmSignature(publicShare, message, fields.bytes('signature', BLS_SIGNATURE_BYTES));
    must(holds, `signature: is not a valid partial signature of ${nodeId}`);
    return { holds: true, node_id: nodeId, epoch, sequence, what };
  });
};
