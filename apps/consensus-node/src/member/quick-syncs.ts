import { type Done, type VoteLogPort } from '@concordat/replica-host';

/** Up to this usual length of a sync, waiting for it costs less than handing it to a thread and being woken. */
const QUICK_MS = 2;
/** Weight of the newest sync in the usual length. */
const SMOOTHING = 1 / 8;

/** A `sync` that blocks while syncs are quick, and runs beside the event loop otherwise: at the start, on a slow disk, with large groups. */
export function blockingWhileQuick(
  log: Pick<VoteLogPort, 'sync' | 'syncNow'>,
  monotonicMs: () => number,
): VoteLogPort['sync'] {
  let usualMs = 2 * QUICK_MS;
  return (done) => {
    const startMs = monotonicMs();
    const ended: Done = (error) => {
      usualMs += SMOOTHING * (monotonicMs() - startMs - usualMs);
      done(error);
    };
    if (usualMs > QUICK_MS) {
      log.sync(ended);
      return;
    }
    log.syncNow();
    ended();
  };
}
