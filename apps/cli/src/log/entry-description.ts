import { describeEvent, type EntryDescription, type LogEntry, Repetitions } from '@concordat/audit-log';
import { type OperatorChange } from '@concordat/shared-state';
import { type ClientNames } from '@concordat/shared-state/display-names';
import { summaryOf } from '../changes/change-text';

/** An unverified audit log entry, as returned by a memory logger. */
export type UnverifiedEntry = Pick<LogEntry, 'index' | 'at' | 'critical'> & {
  readonly event: { readonly kind: string };
};

function describeChange(change: object, clients: ClientNames): string {
  try {
    return summaryOf(change as OperatorChange, [], clients);
  } catch {
    // The entry is unverified, so the change may have any form.
    return JSON.stringify(change);
  }
}

/** Describes an entry for people. An entry of an unknown kind is shown as JSON. */
export const describeEntry = ({ event }: UnverifiedEntry, clients: ClientNames = {}): EntryDescription =>
  describeEvent(event, clients, describeChange);

/**
 * Removes entries that only repeat earlier ones. Guards repeat each active threat every few seconds, and the
 * orchestrator repeats the protection level, for subscribers that were disconnected.
 */
export function withoutRepetitions(entries: readonly UnverifiedEntry[]): UnverifiedEntry[] {
  const repetitions = new Repetitions();
  return entries.filter(({ event, at }) => event.kind !== 'note' || repetitions.classify(event, at) !== 'routine');
}
