import type { PeerState, ReplicaState } from '@concordat/consensus';
import {
  Committee,
  createEpochTable,
  digest,
  epoch,
  memberIndex,
  millis,
  nodeId,
  portableHash,
  sequence,
  view,
  type MemberIndex,
  type TableOptions,
} from '@concordat/protocol';

const head = digest('a'.repeat(64));

/** Returns a committee of members n0, n1, ... with these weights. Voting is weighted unless all weights are 1. */
export function committeeOf(weights: readonly number[], overrides: Partial<TableOptions> = {}): Committee {
  const members = weights.map((weight, i) => ({
    nodeId: nodeId(`n${String(i)}`),
    publicKey: new Uint8Array(32).fill(i + 1),
    weight,
  }));
  const weightedVoting = weights.some((weight) => weight !== 1);
  return new Committee(createEpochTable({ members, weightedVoting, ...overrides }), portableHash);
}

/** Converts numbers to member indexes. */
export const membersOf = (...indexes: readonly number[]): MemberIndex[] => indexes.map(memberIndex);

/**
 * Returns a peer's state. By default the peer was last seen at time 1,000, is in view 0, has executed sequence 50, and
 * reaches all members.
 */
export const peerOf = (index: number, change: Partial<PeerState> = {}): PeerState => ({
  member: memberIndex(index),
  receivedAt: millis(1_000),
  view: view(0),
  executed: sequence(50),
  stable: sequence(0),
  oldest: sequence(1),
  headDigest: head,
  unheard: [],
  ...change,
});

/** Returns the state of a member that has executed sequence 50 in view 0 and reaches the given peers. */
export const stateWith = (peers: readonly PeerState[], change: Partial<ReplicaState> = {}): ReplicaState => ({
  view: view(0),
  promisedView: view(0),
  leader: memberIndex(0),
  phase: 'idle',
  epoch: epoch(0),
  boundary: sequence(0),
  membersNonce: 0,
  next: undefined,
  votes: true,
  executed: sequence(50),
  stable: sequence(0),
  oldest: sequence(1),
  snapshot: undefined,
  headDigest: head,
  logTime: millis(0),
  totalDecided: 0,
  clients: 0,
  poolEnvelopes: 0,
  poolBytes: 0,
  waitingSince: undefined,
  proven: [],
  slots: 0,
  peers,
  timer: undefined,
  asking: [],
  ...change,
});
