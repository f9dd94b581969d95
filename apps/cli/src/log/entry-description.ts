import { type LogEntry, type TicketNote, ticketNoteIn, lostHeadIn, Repetitions } from '@concordat/audit-log';
import { type OperatorChange } from '@concordat/shared-state';
import { type ClientNames } from '@concordat/shared-state/display-names';
import { z } from 'zod';
import { summaryOf } from '../changes/change-text';

/** An unverified audit log entry, as returned by a memory logger. */
export type UnverifiedEntry = Pick<LogEntry, 'index' | 'at' | 'critical'> & {
  readonly event: { readonly kind: string };
};

const names = z.array(z.string());
const noteOf = <T extends z.ZodRawShape>(subject: string, content: T) =>
  z.looseObject({
    kind: z.literal('note'),
    subject: z.literal(subject),
    speaker: z.string(),
    note: z.looseObject({ value: z.looseObject({ content: z.looseObject(content) }) }),
  });
const threatNote = noteOf('threat', {
  ...{ id: z.string(), kind: z.string(), level: z.string(), certainty: z.string(), over: z.boolean() },
  ...{ members: names, reasons: names },
});
const responseNote = noteOf('response', {
  ...{ action: z.string(), members: names, done: z.boolean(), detail: z.string(), operator: z.string().optional() },
});
const decision = z.looseObject({
  ...{ kind: z.literal('decision'), epoch: z.number(), view: z.number(), sequence: z.number() },
});
const gap = z.looseObject({ kind: z.literal('gap'), from: z.number(), through: z.number() });
const proof = z.looseObject({ kind: z.literal('proof'), member: z.string(), fault: z.string() });

/** A readable description of an entry: its category and what happened. */
export interface EntryDescription {
  readonly about: string;
  readonly what: string;
}

const by = (members: readonly string[]): string => (members.length === 0 ? '' : ` by ${members.join(', ')}`);

/** Shortens a digest or client id to a prefix that is long enough to distinguish it on screen. */
const short = (id: string): string => (id === '' ? 'a caller without a key' : id.slice(0, 8));

function describeChange(change: object | null, clients: ClientNames): string {
  if (change === null) return 'too large to record';
  try {
    return summaryOf(change as OperatorChange, [], clients);
  } catch {
    // The entry is unverified, so the change may have any form.
    return JSON.stringify(change);
  }
}

function describeTicketNote(note: TicketNote, clients: ClientNames): EntryDescription {
  if (note.about === 'change')
    return {
      about: 'change',
      what: `${short(note.id)}, approved by the ${note.role}s ${note.approvers.join(', ')}: ${describeChange(note.change, clients)}`,
    };
  if (note.about === 'epoch')
    return {
      about: 'epoch',
      what: `${note.epoch} begins at sequence ${note.first_sequence}: ${note.changed === null ? 'too large to record' : JSON.stringify(note.changed)}`,
    };
  if (note.about === 'request')
    return { about: 'request', what: `by the operator ${short(note.operator)}: ${JSON.stringify(note.request)}` };
  if (note.about === 'access') {
    const { op, ...terms } = note.request;
    const client = note.client === null ? '' : ` ${clients[note.client] ?? note.client}`;
    const caller = note.party ?? clients[note.by] ?? short(note.by);
    return { about: 'access', what: `${String(op)}${client} by ${caller}: ${JSON.stringify(terms)}` };
  }
  if (note.about === 'arguments') return { about: 'ticket', what: `part ${note.part} of the arguments of ${note.id}` };
  if (note.about === 'deleted')
    return { about: 'retention', what: `finished tickets from before ${new Date(note.before).toJSON()} were deleted` };
  if ('through' in note)
    return {
      about: 'gap',
      what: `${note.about === 'gap' ? 'ticket' : 'operator'} changes in revisions ${note.from} to ${note.through} are missing, because the members had already deleted them`,
    };
  if (note.about === 'terms')
    return { about: 'terms', what: `${note.name} ${note.terms === null ? 'has ended' : JSON.stringify(note.terms)}` };
  const { id, kind, state, digest, cost, fence } = note;
  const did = (what: string, parties: readonly (string | null)[]): string[] => {
    const named = parties.flatMap((party) => (party === null ? [] : [clients[party] ?? short(party)]));
    return named.length === 0 ? [] : [`${what} by ${named.join(' ')}`];
  };
  const parts = [
    `${id} (${kind}) is ${state}`,
    cost === null ? `cost up to ${note.cost_max}` : `cost ${cost}`,
    ...(fence === null ? [] : [`fence ${fence}`]),
    `digest ${short(digest)}`,
    ...did('asked', [note.requester]),
    ...did('approved', note.approved_by),
    ...did('rejected', note.rejected_by),
    ...did('started', [note.executor]),
    ...did('ended', [note.ended_by]),
  ];
  return { about: 'ticket', what: parts.join(', ') };
}

/** Describes an entry for people. An entry of an unknown kind is shown as JSON. */
export function describeEntry({ event }: UnverifiedEntry, clients: ClientNames = {}): EntryDescription {
  const decided = decision.safeParse(event).data;
  if (decided !== undefined) {
    const { sequence, view, epoch } = decided;
    return { about: 'decision', what: `sequence ${sequence}, in view ${view} of epoch ${epoch}` };
  }
  const lost = lostHeadIn(event);
  if (lost !== undefined)
    return {
      about: 'gap',
      what: `restored from an export that ends here; the members had witnessed ${lost.size} entries of ${lost.log}`,
    };
  const onTickets = ticketNoteIn(event);
  if (onTickets !== undefined) return describeTicketNote(onTickets, { ...clients, ...onTickets.names });
  const threat = threatNote.safeParse(event).data?.note.value.content;
  if (threat !== undefined) {
    const { certainty, kind, level, members, over, reasons } = threat;
    const what = `${certainty} ${kind}${by(members)}`;
    return { about: 'threat', what: over ? `${what} is over` : `${what}, ${level}: ${reasons.join('; ')}` };
  }
  const response = responseNote.safeParse(event).data?.note.value.content;
  if (response !== undefined) {
    const { action, members, done, detail, operator } = response;
    const about = operator === undefined ? 'countermeasure' : 'override';
    return { about, what: `${[action, ...members].join(' ')}${done ? '' : ', not done'}: ${detail}` };
  }
  const proven = proof.safeParse(event).data;
  if (proven !== undefined) return { about: 'proof', what: `of ${proven.fault} by ${proven.member}` };
  const missing = gap.safeParse(event).data;
  if (missing !== undefined)
    return {
      about: 'gap',
      what: `sequences ${missing.from} to ${missing.through} are missing, because no member still stored them`,
    };
  const { kind, ...rest } = event;
  return { about: kind, what: JSON.stringify(rest) };
}

/**
 * Removes entries that only repeat earlier ones. Guards repeat each active threat every few seconds, and the
 * orchestrator repeats the protection level, for subscribers that were disconnected.
 */
export function withoutRepetitions(entries: readonly UnverifiedEntry[]): UnverifiedEntry[] {
  const repetitions = new Repetitions();
  return entries.filter(({ event, at }) => event.kind !== 'note' || repetitions.classify(event, at) !== 'routine');
}
