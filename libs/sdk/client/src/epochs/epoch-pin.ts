import { type Epoch, Epochs, type Hash } from '@concordat/protocol';
import { CertificateError } from '../json/json-fields';
import { checkOptions } from '../options/check-options';

/**
 * The oldest epoch whose signatures are accepted. If members' signing keys were stolen, pin the first epoch that no
 * longer uses those keys.
 */
export interface EpochPin {
  /** The number of the oldest accepted epoch. */
  readonly epoch: number;
  /**
   * The hash of the pinned epoch's member table in hex, as `concordat audit epochs` prints it. If the hash is set, an
   * attacker cannot substitute another member table, even with the signing keys of a quorum of an older epoch.
   */
  readonly tableHash?: string | undefined;
}

/** Validates and returns the pin. Throws a TypeError that names the invalid field. */
export function checkedPin(pin: EpochPin): EpochPin {
  checkOptions('pin', pin);
  const { epoch, tableHash } = Object(pin) as EpochPin;
  if (!Number.isSafeInteger(epoch) || epoch < 0) throw new TypeError('pin.epoch: must be a non-negative integer');
  if (tableHash !== undefined && !/^[0-9a-f]{64}$/.test(tableHash))
    throw new TypeError('pin.tableHash: must be 64 lowercase hexadecimal digits');
  return pin;
}

/**
 * Returns an error if the known epochs do not satisfy the pin. The error's `missing` field is set if the epochs end
 * before the pinned epoch, in which case a longer epoch chain may help.
 */
export function pinErrorOf(epochs: Epochs, { epoch, tableHash }: EpochPin): CertificateError | undefined {
  const newest = epochs.newest.epoch;
  if (newest < epoch)
    return new CertificateError(
      `the pinned epoch ${epoch} cannot be verified: the epoch chain ends with epoch ${newest}`,
      'epochs',
    );
  const hash = epochs.of(epoch as Epoch)?.hash;
  if (tableHash === undefined || hash === undefined || hash === tableHash) return undefined;
  return new CertificateError(`the table of epoch ${epoch} has the hash ${hash}, not the pinned ${tableHash}`);
}

/**
 * Returns the epochs from the pinned one on. Throws a CertificateError if the pin is not satisfied, and a TypeError if
 * it is malformed.
 */
export function pinnedEpochs(hash: Hash, epochs: Epochs, pin: EpochPin): Epochs {
  const error = pinErrorOf(epochs, checkedPin(pin));
  if (error !== undefined) throw error;
  const first = epochs.of(pin.epoch as Epoch);
  // The trusted epoch is already later than the pinned one.
  if (first === undefined) return epochs;
  const pinned = new Epochs(hash, first.table);
  for (const change of epochs.changesAfter(first.epoch, Infinity)) pinned.add(change);
  return pinned;
}

/** Parses `EPOCH` or `EPOCH:TABLE_HASH`. Returns undefined for any other text. */
export function parsePin(text: string): EpochPin | undefined {
  const [, epoch, tableHash] = /^(\d{1,15})(?::([0-9a-f]{64}))?$/.exec(text) ?? [];
  return epoch === undefined ? undefined : { epoch: Number(epoch), tableHash };
}
