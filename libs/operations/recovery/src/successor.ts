import { must } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { originId, type Predecessor } from '@concordat/protocol';
import { type InitialState, revisionAfter, successorState } from '@concordat/shared-state';
import { encodeInitialState, initialStateDigest } from './ledgers';
import { type Snapshot } from './snapshot-verifier';

function derive({ state, pages, logTime, genesis }: Snapshot, stoppedAt: number): InitialState {
  // Log time can be ahead of a correct clock by `logTimeBoundMs`.
  must(
    stoppedAt >= logTime - genesis.table.logTimeBoundMs && revisionAfter(stoppedAt) > state.revision,
    `the old swarm cannot have stopped at ${new Date(stoppedAt).toISOString()}, because the snapshot is newer`,
  );
  return successorState(nativeHash, { pages, limits: state.limits }, stoppedAt);
}

/** Returns the genesis field of a swarm that starts from the snapshot. Throws a CertificateError if the time is too early. */
export const predecessorOf = (snapshot: Snapshot, stoppedAt: number): Predecessor => ({
  swarmId: snapshot.swarmId,
  originId: originId(nativeHash, snapshot.genesis),
  sequence: snapshot.sequence,
  stoppedAt,
  initialState: initialStateDigest(encodeInitialState(derive(snapshot, stoppedAt))),
});

/** Returns the initial state that a genesis names. Throws a CertificateError unless it follows from the snapshot. */
export function initialStateFor(predecessor: Predecessor, snapshot: Snapshot): InitialState {
  const { swarmId, sequence } = predecessor;
  must(
    snapshot.swarmId === swarmId && snapshot.sequence === sequence,
    `it ends with sequence ${snapshot.sequence} of swarm ${snapshot.swarmId}, but the successor's genesis names sequence ${sequence} of swarm ${swarmId}`,
  );
  const initial = derive(snapshot, predecessor.stoppedAt);
  must(
    initialStateDigest(encodeInitialState(initial)) === predecessor.initialState,
    "the initial state in the successor's genesis does not follow from it",
  );
  return initial;
}
