import { unlessError } from '@concordat/protocol';
import { canonicalInteger, hexDigest, id, oneOf, record, ShapeError, validated } from '@concordat/protocol/checks';
import { readEntry } from './chain';
import type { LogEvent } from './entry';
import type { LogHead } from './head';
import { logName, parseLogName } from './log-name';
import { TICKET_SOURCE } from './ticket-note';

const noteShape = record({ about: oneOf(['restore']), log: id, size: canonicalInteger(1), root: hexDigest });

/** The record of a restore: the witnessed head that the restored log does not reach (Spec §12.7). */
export interface RestoreGap extends LogHead {
  /** The index of the entry that records the gap. The entries before it come from the export. */
  readonly index: number;
}

/** Returns the event that records a witnessed head as lost. It has the form of a ticket's event: see `ticketEvent`. */
export const restoreEvent = ({ log, size, root }: LogHead): LogEvent => ({
  kind: 'note',
  subject: 'response',
  speaker: TICKET_SOURCE,
  note: { about: 'restore', log, size, root },
});

/** Returns the head that an event records as lost, or undefined for any other event. */
export function lostHeadIn(event: { readonly kind: string; readonly note?: unknown }): LogHead | undefined {
  return unlessError(ShapeError, () => {
    const { log, size, root } = validated(noteShape, event.note, 'note');
    return { log, size, root };
  });
}

/** Returns the gap that the text of an entry records, or undefined for any other entry. */
export function restoreGapIn(text: string): RestoreGap | undefined {
  // A substring search is cheaper than parsing every entry.
  const entry = text.includes('"about":"restore"') ? readEntry(text) : '';
  if (typeof entry === 'string') return undefined;
  const head = lostHeadIn(entry.event);
  return head && { ...head, index: entry.index };
}

/**
 * Verifies that a log records one gap for each restore that its name states, and returns an error message if it does
 * not. The oldest records may be missing only if the log was pruned, and any others only if it is damaged.
 */
export function validateGaps(
  log: string,
  gaps: readonly RestoreGap[],
  isPruned: boolean,
  isDamaged = false,
): string | undefined {
  const { logger, restores } = parseLogName(log);
  const missing = restores - gaps.length;
  const isInOrder = missing >= 0 && gaps.every((gap, at) => gap.log === logName({ logger, restores: missing + at }));
  const counts = gaps.map((gap) => parseLogName(gap.log).restores);
  const isSubset = gaps.every(
    (gap, at) => parseLogName(gap.log).logger === logger && (counts[at] ?? 0) < (counts[at + 1] ?? restores),
  );
  if (isDamaged && isSubset) return undefined;
  if (isInOrder && (missing === 0 || isPruned)) return undefined;
  return `the gaps that the log records do not match its name ${log}`;
}
