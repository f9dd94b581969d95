import type { Digest } from '../ids';
import { hadFeature } from '../protocol-version';
import { Writer } from '../wire';
import { EpochTableError, type EpochTable } from './epoch-table';
import { knownFields, textAt } from './epoch-table-json';

/** The part of a genesis that makes a swarm start from a snapshot of another swarm (Spec §7.13). */
export interface Predecessor {
  /** The id of the swarm whose snapshot was used. */
  readonly swarmId: Digest;
  /** The id of the first swarm in the line of successions. */
  readonly originId: Digest;
  /** The last sequence in the snapshot. */
  readonly sequence: number;
  /** A time after the last decision of every earlier swarm in the line, in milliseconds since 1970. */
  readonly stoppedAt: number;
  /** The digest of the shared state with which the successor starts. */
  readonly initialState: Digest;
}

/** The name of the snapshot file that a successor's member looks for next to its genesis. */
export const PREDECESSOR_SNAPSHOT = 'predecessor.snapshot';

/** The latest `stoppedAt`, in the year 2223. It leaves a successor 10^15 revisions below 2^53. */
const STOPPED_AT_MAX = 8e12;
/** The first byte of the encoding. It differs from the byte that marks a local swarm. */
const MARK = 2;

/** Returns the bytes that the swarm id covers. */
export const encodePredecessor = ({ swarmId, originId, sequence, stoppedAt, initialState }: Predecessor): Uint8Array =>
  new Writer().u8(MARK).digest(swarmId).digest(originId).u64(sequence).u64(stoppedAt).digest(initialState).bytes();

export const predecessorToJson = (predecessor: Predecessor): Record<string, unknown> => ({
  swarm_id: predecessor.swarmId,
  origin_id: predecessor.originId,
  sequence: predecessor.sequence,
  stopped_at: predecessor.stoppedAt,
  initial_state: predecessor.initialState,
});

/** Parses the output of `predecessorToJson`, for a genesis with this table. Throws an EpochTableError. */
export function predecessorFromJson(value: unknown, table: EpochTable): Predecessor {
  if (!hadFeature(table, 'snapshotSuccessors')) throw new EpochTableError('predecessor', 'requires protocol 3');
  const fields = knownFields(value, 'predecessor', [
    'swarm_id',
    'origin_id',
    'sequence',
    'stopped_at',
    'initial_state',
  ]);
  const digestAt = (key: string): Digest => {
    const text = textAt(fields, key, `predecessor.${key}`);
    if (/^[0-9a-f]{64}$/.test(text)) return text as Digest;
    throw new EpochTableError(`predecessor.${key}`, 'must be 64 lower-case hex characters');
  };
  const countAt = (key: string, max: number): number => {
    const count = fields[key];
    if (typeof count === 'number' && Number.isInteger(count) && count >= 0 && count <= max) return count;
    throw new EpochTableError(`predecessor.${key}`, `must be an integer from 0 to ${max}`);
  };
  return {
    swarmId: digestAt('swarm_id'),
    originId: digestAt('origin_id'),
    sequence: countAt('sequence', Number.MAX_SAFE_INTEGER),
    stoppedAt: countAt('stopped_at', STOPPED_AT_MAX),
    initialState: digestAt('initial_state'),
  };
}
