import type {
  Committee,
  Digest,
  Epochs,
  ExecutionVerifier,
  Hash,
  MemberIndex,
  NodeId,
  ShareAdder,
} from '@concordat/protocol';
import type { Recovered, WaitingEnvelope } from '../replica';
import type { ReplicaConfig } from '../replica-config';
import type { ReplayFilter } from './replay-filter';
import type { Module } from '../modules/module';

/** The dependencies and the initial state of a replica. */
export interface ReplicaOptions {
  readonly swarmId: Digest;
  /** All known epochs. The replica adds the epochs that it learns about. */
  readonly epochs: Epochs;
  /** The committee of the epoch in which the replica takes part. */
  readonly committee: Committee;
  /**
   * This member's index in the committee. OBSERVER if the node is not in the member table or does not have the key
   * listed there.
   */
  readonly self: MemberIndex;
  readonly nodeId: NodeId;
  readonly hash: Hash;
  readonly executionVerifier: ExecutionVerifier;
  /** The applications that execute the ordered requests. All members must run the same modules in the same order. */
  readonly modules: readonly Module[];
  /** Required if certificates are BLS aggregates. */
  readonly addShares?: ShareAdder;
  readonly config: ReplicaConfig;
  /** Returns the measured round trip to a quorum, which the timeouts follow. Defaults to 0. */
  readonly roundTripMs?: () => number;
  /** Returns the shortest round trip that was ever measured to a member. Defaults to 0. */
  readonly shortestRoundTripMs?: (member: MemberIndex) => number;
  /** Reads a clock that runs only while this member is idle or serves callers. Defaults to the monotonic clock. */
  readonly idleMs?: () => number;
  /** Returns true if this member's own process is under load (Spec §3.5, §4.6). */
  readonly isBusy?: () => boolean;
  /** Returns true if all members probably have slow work that delays their heartbeats (Spec §4.6). */
  readonly expectsPause?: () => boolean;
  /** The node's replay filter, which is shared across epochs. */
  readonly replayFilter: ReplayFilter;
  /** The data recovered from the data directory. NOTHING_RECOVERED on the first start. */
  readonly recovered?: Recovered;
  /** The pool of the previous epoch's replica, if the epoch changed while the process was running. */
  readonly waiting?: readonly WaitingEnvelope[];
}
