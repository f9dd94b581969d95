import type { Digest } from '../ids';
import { type Checked, hexDigest, integer, record } from '../json/checks';
import { hadFeature } from '../protocol-version';
import { Writer } from '../wire';
import { EpochTableError, type EpochTable } from './epoch-table';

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

/** The shape of the output of `predecessorToJson`. */
export const predecessorShape = record({
  swarm_id: hexDigest,
  origin_id: hexDigest,
  sequence: integer(0),
  stopped_at: integer(0, STOPPED_AT_MAX),
  initial_state: hexDigest,
});

/** Converts the predecessor of a genesis with this table. Throws an EpochTableError. */
export function predecessorOf(json: Checked<typeof predecessorShape>, table: EpochTable): Predecessor {
  if (!hadFeature(table, 'snapshotSuccessors')) throw new EpochTableError('predecessor', 'requires protocol 3');
  return {
    swarmId: json.swarm_id as Digest,
    originId: json.origin_id as Digest,
    sequence: json.sequence,
    stoppedAt: json.stopped_at,
    initialState: json.initial_state as Digest,
  };
}
