import type { PeerState, ReplicaState, SnapshotProgress, StateSplit } from '../replica';
import type { Context } from './context';
import type { Report } from './engine';

/** Builds the status that a member reports about itself. */
export function stateOf(
  context: Context,
  { phase, size, timer, asking }: Report,
  peers: readonly PeerState[],
  snapshot: SnapshotProgress | undefined,
  split: StateSplit | undefined,
): ReplicaState {
  const { ledger, pool } = context;
  return {
    view: context.view,
    promisedView: context.promisedView,
    leader: context.leader,
    phase,
    executed: ledger.executed,
    stable: context.stable,
    headDigest: ledger.headDigest,
    logTime: ledger.logTime,
    totalDecided: ledger.totalDecided,
    epoch: context.committee.epoch,
    boundary: context.boundary,
    next: ledger.nextTable,
    membersNonce: ledger.membersNonce,
    votes: context.votes,
    clients: ledger.clients,
    poolEnvelopes: pool.size,
    poolBytes: pool.bytes,
    waitingSince: pool.oldestSince,
    proven: context.provenMembers,
    split,
    slots: size,
    oldest: context.oldest,
    snapshot,
    peers,
    timer,
    asking,
  };
}
