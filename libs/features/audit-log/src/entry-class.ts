import { DAY_MS } from '@concordat/protocol';

/** The classes of entries. All except `routine` are archived when their file is pruned (Spec §12.6). */
export const ENTRY_CLASSES = ['routine', 'report', 'ticket', 'change', 'evidence'] as const;
/** One of ENTRY_CLASSES. */
export type EntryClass = (typeof ENTRY_CLASSES)[number];

/** An event that may be unverified. */
interface AnyEvent {
  readonly kind: string;
  readonly subject?: unknown;
  readonly speaker?: unknown;
  readonly note?: unknown;
}

/** The fields of an unverified value. */
export type Fields = Readonly<Record<string, unknown>>;
/** Returns the fields of any value. Null and undefined have none. */
export const fieldsOf = (value: unknown): Fields => Object(value) as Fields;
/** Returns the content of a guard's note. */
export const contentOf = ({ note }: AnyEvent): Fields => fieldsOf(fieldsOf(fieldsOf(note)['value'])['content']);

const GAP_NOTES = new Set<unknown>(['gap', 'change-gap', 'recovery', 'deleted']);

/** Returns an event's class. The class depends only on the content, so it also applies to logs of earlier releases. */
export function classOf(event: AnyEvent): EntryClass {
  if (event.kind === 'decision') return 'routine';
  if (event.kind === 'proof') return 'evidence';
  const { about } = fieldsOf(event.note);
  if (about === 'ticket' || about === 'arguments' || about === 'lost') return 'ticket';
  // Routine traffic can cause any number of gaps, so they must not share a class with tickets or changes.
  if (event.kind === 'gap' || GAP_NOTES.has(about)) return 'report';
  const { operator, action } = contentOf(event);
  if (about !== undefined || operator !== undefined) return 'change';
  // The orchestrator repeats the protection level for subscribers that were disconnected.
  return action === 'level' ? 'routine' : 'report';
}

/** The number of threats that a Repetitions remembers. The next report of a forgotten threat counts as new. */
const THREATS_MAX = 1_024;

/** Recognizes repeated reports. A guard repeats each active threat every few seconds. */
export class Repetitions {
  private readonly last = new Map<string, { readonly state: string; readonly at: number }>();

  /**
   * Like `classOf`, but a report of an unchanged threat is `routine`. Pass events in log order. One report per day
   * counts as new, so that a threat that outlasts the retention time still has a record.
   */
  classify(event: AnyEvent, at: number): EntryClass {
    if (event.subject !== 'threat') return classOf(event);
    const { id, level, over, members, certainty } = contentOf(event);
    const threat = JSON.stringify([event.speaker, id]);
    const state = JSON.stringify([level, over, members, certainty]);
    const last = this.last.get(threat);
    if (last?.state === state && at - last.at < DAY_MS) return 'routine';
    this.last.delete(threat);
    this.last.set(threat, { state, at });
    if (this.last.size > THREATS_MAX) this.last.delete(this.last.keys().next().value ?? '');
    return 'report';
  }
}
