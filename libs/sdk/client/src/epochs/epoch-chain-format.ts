import {
  epochTableFromJson,
  epochTableToJson,
  EpochTableError,
  type Committee,
  type Digest,
  type EpochChange,
  type Epochs,
  type Epoch,
} from '@concordat/protocol';
import { checkpointFromJson, checkpointToJson, type CheckpointJson } from '../decisions/checkpoint-format';
import { CertificateError, Fields, mustDecode } from '../json/json-fields';

/** The `format` field of an epoch chain. */
export const EPOCH_CHAIN_FORMAT = 'concordat.epochs.v1';

/** The largest `after` of a request for an epoch chain. Its response contains no epoch. */
export const AFTER_ALL_EPOCHS = Number.MAX_SAFE_INTEGER;

/** One epoch change as JSON: the next member table, and the checkpoint that certifies it (Spec §7.7). */
export interface EpochChangeJson {
  /** The member table of the new epoch. {@link epochTableFromJson} parses it. */
  readonly table: Readonly<Record<string, unknown>>;
  /** The last checkpoint of the ending epoch, signed by a quorum of that epoch in the order of its member table. */
  readonly checkpoint: CheckpointJson;
}

/** An epoch chain as JSON: the certified changes that lead from a trusted epoch to later ones. */
export interface EpochChainJson {
  readonly format: typeof EPOCH_CHAIN_FORMAT;
  /** The hash of the genesis, in hex. */
  readonly swarm_id: string;
  /** The epoch changes, oldest first and without gaps. */
  readonly changes: readonly EpochChangeJson[];
}

/** Converts an epoch change to JSON. `ended` is the committee of the epoch that the change ends. */
export const epochChangeToJson = ({ table, certificate }: EpochChange, ended: Committee): EpochChangeJson => ({
  table: epochTableToJson(table),
  checkpoint: checkpointToJson(certificate, ended),
});

/**
 * Parses the output of {@link epochChangeToJson}, without verifying its signatures. `ended` is the committee of the
 * epoch that the change ends. Throws a CertificateError that names the malformed field, starting with `path`.
 */
export function epochChangeFromJson(value: unknown, ended: Committee, path = 'change'): EpochChange {
  const fields = new Fields(value, path, ['table', 'checkpoint']);
  const table = mustDecode(`${path}.table`, EpochTableError, () => epochTableFromJson(fields.get('table')));
  if (table.epoch !== ended.epoch + 1)
    throw new CertificateError(`${path}: epoch ${String(table.epoch)} does not follow ${String(ended.epoch)}`);
  return { table, certificate: checkpointFromJson(fields.get('checkpoint'), ended, `${path}.checkpoint`) };
}

/** Returns the known epoch changes after the epoch `after` as JSON, at most `max` of them. */
export function epochChainToJson(epochs: Epochs, swarmId: Digest, after: Epoch, max: number): EpochChainJson {
  const changes = epochs.changesAfter(after, max).map((change) => {
    const ended = epochs.of((change.table.epoch - 1) as Epoch);
    if (ended === undefined)
      throw new RangeError(`the member table of epoch ${String(change.table.epoch - 1)} is not known`);
    return epochChangeToJson(change, ended);
  });
  return { format: EPOCH_CHAIN_FORMAT, swarm_id: swarmId, changes };
}
