/** The parts of a replica that determine when its member may answer an unordered read. */
export interface ReadingReplica {
  readBarrier(): number | undefined;
  executed(): number;
}

/**
 * Notes the read barrier (Spec §14.11) for questions that arrive now. The returned function tells the member what to do
 * with these questions at the moment of each call. `current` returns the replica of the member's current epoch.
 */
export function createReadGate(current: () => ReadingReplica): () => 'answer' | 'wait' | 'refuse' {
  const replica = current();
  const barrier = replica.readBarrier();
  return () => {
    if (barrier === undefined || current() !== replica || replica.readBarrier() === undefined) return 'refuse';
    return replica.executed() >= barrier ? 'answer' : 'wait';
  };
}
