import type { LogEntry } from './entry';
import { classOf, type EntryClass } from './entry-class';
import { type EntryKind, termsOf } from './entry-terms';
import { isRunning, type LoggedTicket, loggedTicketIn } from './finished-ticket';
import { termHash } from './term-hash';

/**
 * What an entry means to an auditor: a finished ticket that is `voted` on or `unvoted`, its large `arguments`, a ticket
 * that is `running` or unsure, the `loss` of tickets or changes, the `recovery` of a gap, or a change of access by one
 * `party`.
 */
export type Topic = 'voted' | 'unvoted' | 'arguments' | 'running' | 'loss' | 'recovery' | 'party' | 'other';

/** The properties by which an entry is retained and searched. */
export interface EntrySummary extends Pick<LogEntry, 'index' | 'at' | 'critical'> {
  readonly entryClass: EntryClass;
  readonly topic: Topic;
  /** The time of a finished or running ticket, or the latest time that a loss may affect. Otherwise 0. */
  readonly time: number;
  /** The time at which a finished ticket ended, if the members have recorded it. Otherwise 0. */
  readonly endedAt: number;
  readonly kind: EntryKind;
  /** The id of the entry's ticket, or 0. */
  readonly ticket: number;
  /** The hash of the ticket's key, or 0. */
  readonly key: number;
  /** The hashes of the entry's members, persons and causes. Many entries have the same ones. */
  readonly tags: readonly number[];
}

function topicOf(entry: LogEntry, logged: LoggedTicket | undefined): readonly [Topic, number] {
  const { about, party, before } = entry.event.kind === 'note' ? entry.event.note : ({} as Record<string, unknown>);
  if (about === 'gap' || about === 'change-gap' || about === 'restore' || about === 'lost') return ['loss', entry.at];
  if (about === 'recovery') return ['recovery', entry.at];
  if (about === 'deleted') return ['loss', Number(before) - 1];
  if (about === 'arguments') return ['arguments', 0];
  if (about === 'access' && party !== null) return ['party', 0];
  if (logged === undefined) return ['other', 0];
  if (isRunning(logged.note.state)) return ['running', logged.time];
  const { approved_by: approvals, rejected_by: rejections } = logged.note;
  return [approvals.length + rejections.length > 0 ? 'voted' : 'unvoted', logged.time];
}

/** Summarizes an entry. The summary depends only on the content, so it also applies to logs of earlier releases. */
export function summaryOf(entry: LogEntry): EntrySummary {
  const { index, at, critical, event } = entry;
  const logged = loggedTicketIn(entry);
  const [topic, time] = topicOf(entry, logged);
  const { kind, ticket, key: keyText, members, persons, causes } = termsOf(entry, logged);
  const key = keyText === undefined ? 0 : termHash('key', keyText);
  const tags = new Set([
    ...members.map((member) => termHash('member', member)),
    ...persons.map((person) => termHash('person', person)),
    ...causes.map((cause) => termHash('cause', cause)),
  ]);
  const endedAt = logged?.ticket?.ended_at ?? 0;
  return { index, at, critical, entryClass: classOf(event), topic, time, endedAt, kind, ticket, key, tags: [...tags] };
}
