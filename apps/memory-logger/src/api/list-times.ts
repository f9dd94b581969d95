import { type TicketPage, timeProvenBy } from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';
import { type Coverage } from '../feeds/ticket-coverage';

/** Log time may be ahead of a correct clock by twice `log_time_bound_ms`, whose default is 10 s. */
const AHEAD_MIN_MS = 60_000;

/** Returns what the first page of a list states about time (Spec §12.8). Rejects with a StorageFailure. */
export async function listTimes(
  files: AuditLogFiles,
  size: number,
  coverage: Coverage | undefined,
  now: number,
): Promise<Pick<TicketPage, 'made_at' | 'covers_until' | 'ahead_until'>> {
  const tickets = await files.index.find(({ key }) => key !== 0, { before: size });
  const newest = tickets.reduce((latest, summary) => Math.max(latest, timeProvenBy(summary)), 0);
  const confirmed = coverage?.until ?? 0;
  const madeAt = Math.max(now, confirmed);
  return {
    made_at: madeAt,
    covers_until: coverage?.isCurrent === true ? confirmed : Math.max(confirmed, Math.min(newest, now)),
    ...(newest > madeAt + AHEAD_MIN_MS && { ahead_until: newest }),
  };
}
