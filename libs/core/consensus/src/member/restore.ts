import type { Checkpoint, Epoch, Verified } from '@concordat/protocol';
import type { Recovered } from '../replica';
import type { Components } from './components';

/**
 * Replays the recovered data at startup (Spec §6.4). The replayed blocks were committed before the restart, so their
 * `commit` effects are discarded.
 */
export function restore(components: Components, recovered: Recovered): void {
  const { context, checkpoints, engine, executor } = components;
  if (recovered.state !== undefined) context.ledger.restore(recovered.state.bytes, recovered.state.pages);
  for (const evidence of recovered.evidence) context.record(evidence);
  checkpoints.restore(recovered.stable);
  for (const message of recovered.votes) if (message.kind === 'checkpoint') checkpoints.keepOwn(message);
  try {
    checkpoints.resume();
  } finally {
    // A member whose checkpoint fails still serves its stored states as snapshots.
    restoreSnapshots(components, recovered);
  }
  engine.restore(recovered);
  for (const message of recovered.votes)
    if (message.kind === 'checkpoint') checkpoints.onCheckpoint(message as Verified<Checkpoint>);
  executor.run();
  const owed = context.drain().filter((effect) => effect.kind !== 'commit');
  for (const effect of owed) context.emit(effect);
  engine.resume(recovered);
}

/** Restores the stored states for state transfer. A state is served only once its checkpoint is stable. */
function restoreSnapshots({ context, checkpoints, snapshots }: Components, { state, olderStates }: Recovered): void {
  const { epoch, baseSequence } = context.committee.table;
  const [beginning] = context.epochs.changesAfter((epoch - 1) as Epoch, 1);
  for (const each of state === undefined ? [] : [...olderStates, state]) {
    const { sequence } = each;
    const certificate = sequence === baseSequence ? beginning?.certificate : checkpoints.certificate;
    snapshots.restore(each, certificate?.sequence === sequence ? certificate : undefined);
  }
}
