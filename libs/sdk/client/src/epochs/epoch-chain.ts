import {
  checkEpochChange,
  Epochs,
  EpochTableError,
  swarmId,
  type Digest,
  type EpochChange,
  type EpochTable,
  type Genesis,
} from '@concordat/protocol';
import { checkOptions } from '../options/check-options';
import { EPOCH_CHAIN_FORMAT, epochChainToJson, epochChangeFromJson, type EpochChainJson } from './epoch-chain-format';
import { type EpochPin, pinnedEpochs } from './epoch-pin';
import { CertificateError, Fields, mustDecode } from '../json/json-fields';
import { type DecisionRefusal, verdictOf } from '../verdict';
import { certificateVerifier, type VerifierPrimitives } from '../verifier';

/**
 * The default for the maximum number of epochs in a chain after the trusted epoch. The limit bounds the work of
 * verification. Every reputation update starts an epoch, and the limit allows one per hour for seven years.
 *
 * It gives no protection against stolen keys of an old epoch, because a forged chain can be short. A pin does.
 */
export const EPOCH_AGE_MAX = 65_536;

/**
 * Options that let a verifier accept signatures from later epochs. A verifier needs them once the swarm's membership
 * has changed.
 */
export interface AcrossEpochs {
  /**
   * An {@link EpochChainJson} that starts at the trusted epoch. Without it, only certificates of the trusted epoch are
   * valid.
   */
  readonly chain?: unknown;
  /** The member table of the trusted epoch. Default: the member table in the genesis. */
  readonly trustedTable?: EpochTable;
  /**
   * Epochs that are already verified, from {@link verifyEpochChain}. If set, `chain` and `trustedTable` are ignored.
   */
  readonly epochs?: Epochs;
  /** How many epochs the chain may extend beyond the trusted epoch. Default: {@link EPOCH_AGE_MAX}, which is 65,536. */
  readonly maxEpochAge?: number;
  /** The oldest acceptable epoch. The chain must reach this epoch, and signatures from earlier epochs are rejected. */
  readonly pin?: EpochPin | undefined;
}

/**
 * Returns the one epoch that is trusted without a chain. Throws a CertificateError if `trustedTable` is invalid or
 * contradicts the genesis.
 */
function trustedEpochs(genesis: Genesis, { hash }: VerifierPrimitives, trustedTable?: EpochTable): Epochs {
  const first = new Epochs(hash, genesis.table);
  if (trustedTable === undefined) return first;
  const later = mustDecode('the trusted table', EpochTableError, () => new Epochs(hash, trustedTable));
  if (trustedTable.signatureScheme !== genesis.table.signatureScheme)
    throw new CertificateError(
      `the trusted table uses the signature scheme ${trustedTable.signatureScheme}, but the genesis uses ${genesis.table.signatureScheme}`,
    );
  if (trustedTable.epoch === genesis.table.epoch && later.newest.hash !== first.newest.hash)
    throw new CertificateError(`the trusted table of epoch ${String(trustedTable.epoch)} does not match the genesis`);
  return later;
}

/** The inputs for verifying epoch changes, apart from the known epochs. */
interface ChainContext {
  readonly swarm: Digest;
  readonly primitives: VerifierPrimitives;
  readonly maxEpochAge: number;
}

function checkAge(epochs: Epochs, added: number, maxEpochAge: number): void {
  const age = epochs.all.length - 1 + added;
  if (age <= maxEpochAge) return;
  const trusted = String(epochs.all[0]?.epoch);
  throw new CertificateError(
    `the trusted epoch ${trusted} is ${String(age)} epochs old, but the limit is ${String(maxEpochAge)}`,
  );
}

function checkedChange(epochs: Epochs, value: unknown, at: number, { swarm, primitives }: ChainContext): EpochChange {
  const ended = epochs.newest;
  const path = `changes[${String(at)}]`;
  const change = epochChangeFromJson(value, ended, path);
  const failed = checkEpochChange(ended, primitives.hash, change, certificateVerifier(ended, swarm, primitives));
  if (failed !== undefined) throw new CertificateError(`${path}: ${failed.reason}`);
  return change;
}

/**
 * Verifies a chain that starts at the newest known epoch, and adds its epochs to `epochs`. Each epoch change must be
 * signed by members of the preceding epoch.
 */
function extend(epochs: Epochs, chain: unknown, context: ChainContext): void {
  const fields = new Fields(chain, 'epochs', ['format', 'swarm_id', 'changes']);
  if (fields.get('format') !== EPOCH_CHAIN_FORMAT)
    throw new CertificateError(`epochs.format must be ${EPOCH_CHAIN_FORMAT}`);
  if (fields.digest('swarm_id') !== context.swarm)
    throw new CertificateError(`epochs.swarm_id does not match the genesis, whose id is ${context.swarm}`);
  const changes = fields.list('changes', Number.MAX_SAFE_INTEGER);
  checkAge(epochs, changes.length, context.maxEpochAge);
  for (const [at, value] of changes.entries()) epochs.add(checkedChange(epochs, value, at, context));
}

/** Verifies the epoch chain and the pin, and returns the verified epochs. Throws a CertificateError with the reason. */
export function provenEpochs(
  genesis: Genesis,
  primitives: VerifierPrimitives,
  { chain, trustedTable, epochs: proven, maxEpochAge = EPOCH_AGE_MAX, pin }: AcrossEpochs,
): Epochs {
  const epochs = proven ?? trustedEpochs(genesis, primitives, trustedTable);
  if (proven === undefined && chain !== undefined)
    extend(epochs, chain, { swarm: swarmId(primitives.hash, genesis), primitives, maxEpochAge });
  return pin === undefined ? epochs : pinnedEpochs(primitives.hash, epochs, pin);
}

/** The result of {@link verifyEpochChain}: the verified epochs, or the reason why the chain is invalid. */
export type EpochChainVerdict = { readonly holds: true; readonly epochs: Epochs } | DecisionRefusal;

/**
 * Verifies an epoch chain offline, starting from the genesis or from `across.trustedTable`.
 *
 * An invalid chain returns `holds: false`. Throws an EpochTableError only if the genesis itself is invalid.
 */
export function verifyEpochChain(
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs,
  ...surplus: []
): EpochChainVerdict {
  checkOptions('verifyEpochChain', across, surplus);
  return verdictOf(() => ({ holds: true, epochs: provenEpochs(genesis, primitives, across) }) as const);
}

/**
 * Fetches the epoch changes after `afterEpoch`, as an {@link EpochChainJson}. The function may return only the first
 * few changes. Its source need not be trusted, because the caller verifies the result.
 */
export type AskForChanges = (afterEpoch: number) => Promise<unknown>;

/**
 * Fetches and verifies the epoch chain from the trusted epoch to `upTo`, by default to the newest epoch.
 *
 * It calls `ask` repeatedly until a response is empty, and accepts at most `maxEpochAge` changes. Rejects with a
 * {@link CertificateError} if a response is invalid, or if the chain ends before `upTo`.
 */
export async function fetchEpochChain(
  ask: AskForChanges,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  options: Omit<AcrossEpochs, 'chain' | 'epochs' | 'pin'> & { readonly upTo?: number } = {},
  ...surplus: []
): Promise<EpochChainJson> {
  checkOptions('fetchEpochChain', options, surplus);
  const { upTo, trustedTable, maxEpochAge = EPOCH_AGE_MAX } = options;
  const epochs = trustedEpochs(genesis, primitives, trustedTable);
  const from = epochs.newest.epoch;
  const context: ChainContext = { swarm: swarmId(primitives.hash, genesis), primitives, maxEpochAge };
  while (upTo === undefined || epochs.newest.epoch < upTo) {
    const known = epochs.newest.epoch;
    extend(epochs, await ask(known), context);
    if (epochs.newest.epoch === known) break;
  }
  if (upTo !== undefined && epochs.newest.epoch < upTo)
    throw new CertificateError(
      `the fetched epoch chain ends with epoch ${String(epochs.newest.epoch)}, but epoch ${String(upTo)} is required`,
    );
  return epochChainToJson(epochs, context.swarm, from, epochs.all.length);
}
