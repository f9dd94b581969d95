import { ApiError } from '@concordat/api';
import {
  CHECKPOINT_FORMAT,
  COMPACT_DECISION_FORMAT,
  DECISION_FORMAT,
  EPOCH_CHAIN_FORMAT,
  type EpochFollower,
  SWARM_KEY_FORMAT,
} from '@concordat/client/internal';
import {
  type DecisionRefusal,
  type SwarmPrimitives,
  verifyCheckpointProof,
  verifyCompactDecision,
  verifyDecision,
  verifyEpochChain,
  verifySwarmKey,
} from '@concordat/client/verify';
import { type Epoch, type Genesis, toBase64Url } from '@concordat/protocol';
import { type SwarmKeyRegistry } from './swarm-key-registry';
import { invalid, UNKNOWN_EPOCH_CONFIDENCE, valid, type Verdict } from './verdict';

/** The dependencies of `checkCertificate`. */
export interface CertificateCheckOptions {
  readonly genesis: Genesis;
  readonly primitives: SwarmPrimitives;
  readonly follower: Pick<EpochFollower, 'epochs' | 'catchUp'>;
  readonly swarmKeys: SwarmKeyRegistry;
}

type Proof = { readonly holds: true } & Verdict['details'];
type Check = (certificate: unknown, swarmKey: unknown, options: CertificateCheckOptions) => Proof | DecisionRefusal;

const across = ({ follower }: CertificateCheckOptions) => ({ epochs: follower.epochs });

/** The verification function for each value of a certificate's `format` field. */
const CHECKS: Readonly<Record<string, Check>> = {
  [DECISION_FORMAT]: (certificate, _, options) => {
    const proof = verifyDecision(certificate, options.genesis, options.primitives, across(options));
    return proof.holds ? { ...proof } : proof;
  },
  [EPOCH_CHAIN_FORMAT]: (chain, _, { genesis, primitives }) => {
    const verdict = verifyEpochChain(genesis, primitives, { chain });
    if (!verdict.holds) return verdict;
    const { epoch, n, quorumWeight, table } = verdict.epochs.newest;
    const members = table.members.map(({ nodeId }) => nodeId);
    return { holds: true, epoch, members, cluster_size: n, quorum_weight: quorumWeight };
  },
  [SWARM_KEY_FORMAT]: (certificate, _, options) => {
    const proof = verifySwarmKey(certificate, options.genesis, options.primitives, across(options));
    return proof.holds ? { ...proof, public_key: toBase64Url(proof.public_key) } : proof;
  },
  [COMPACT_DECISION_FORMAT]: (certificate, swarmKey, options) => {
    const proof = verifyCompactDecision(certificate, swarmKey, options.genesis, options.primitives, across(options));
    return proof.holds ? { ...proof } : proof;
  },
  [CHECKPOINT_FORMAT]: (certificate, swarmKey, options) => {
    const proof = verifyCheckpointProof(certificate, swarmKey, options.genesis, options.primitives, across(options));
    return proof.holds ? { ...proof } : proof;
  },
};

/** The formats that are signed with the swarm key, each with the name of the field that holds the key's epoch. */
const KEY_EPOCH_IN: Readonly<Record<string, string>> = {
  [COMPACT_DECISION_FORMAT]: 'key_epoch',
  [CHECKPOINT_FORMAT]: 'epoch',
};

const numberIn = (value: object, field: string): number | undefined => {
  const found = (value as Readonly<Record<string, unknown>>)[field];
  return typeof found === 'number' ? found : undefined;
};

/**
 * Verifies a certificate of any format against the known epochs (Spec §9.8, §9.9, §7.7).
 *
 * Some formats are signed with the swarm key. For those, `swarmKey` is the certificate of that key. If `swarmKey` is
 * omitted, it is fetched from the members, and the call rejects with an ApiError if no member returns it.
 */
export async function checkCertificate(
  certificate: object,
  swarmKey: unknown,
  options: CertificateCheckOptions,
): Promise<Verdict> {
  const format = (certificate as { readonly format?: unknown }).format;
  const check = typeof format === 'string' && Object.hasOwn(CHECKS, format) ? CHECKS[format] : undefined;
  if (check === undefined || typeof format !== 'string')
    return invalid('unreadable', `format must be one of ${Object.keys(CHECKS).join(', ')}`);
  const { follower, swarmKeys } = options;
  const keyField = KEY_EPOCH_IN[format];
  const epoch = numberIn(certificate, keyField ?? 'epoch') ?? 0;
  const isKnown = (): boolean => follower.epochs.of(epoch as Epoch) !== undefined;
  if (!isKnown()) await follower.catchUp();
  const key = keyField === undefined || !isKnown() ? undefined : (swarmKey ?? (await swarmKeys.of(epoch))?.certificate);
  if (keyField !== undefined && isKnown() && key === undefined)
    throw new ApiError(
      503,
      'SWARM_KEY_UNKNOWN',
      `no member returned the swarm key of epoch ${String(epoch)}: include swarm_key in the request`,
    );
  const { holds, ...found } = check(certificate, key, options);
  if (holds) return valid(format, 'the certificate was verified against the keys of the members', found);
  return invalid(format, String(found['reason']), {}, isKnown() ? 1 : UNKNOWN_EPOCH_CONFIDENCE);
}
