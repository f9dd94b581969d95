import { damageIn, describeRange } from './damage';
import { fieldsOf } from './entry-class';
import { responseIn, threatIn } from './guard-notes';
import { isoTime } from './iso-time';
import { lostHeadIn } from './restore-gap';
import { type TicketNote, ticketNoteIn } from './ticket-note';

/** The names of clients, by client id. */
type Names = Readonly<Record<string, string>>;
/** Describes an operators' change, which may have any form. */
type DescribeChange = (change: Readonly<Record<string, unknown>>, clients: Names) => string;

/** A readable description of an entry: its category and what happened. */
export interface EntryDescription {
  readonly about: string;
  readonly what: string;
}

const by = (members: readonly string[]): string => (members.length === 0 ? '' : ` by ${members.join(', ')}`);

/** Shortens a digest or client id to a prefix that is long enough to distinguish it on screen. */
const short = (id: string): string => (id === '' ? 'a caller without a key' : id.slice(0, 8));

function describeTicketNote(note: TicketNote, clients: Names, describeChange: DescribeChange): EntryDescription {
  if (note.about === 'change')
    return {
      about: 'change',
      what: `${short(note.id)}, approved by the ${note.role}s ${note.approvers.join(', ')}: ${note.change === null ? 'too large to record' : describeChange(note.change, clients)}`,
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
    return { about: 'retention', what: `finished tickets from before ${isoTime(note.before)} were deleted` };
  if (note.about === 'lost')
    return {
      about: 'gap',
      what: `ticket ${note.id} (${note.kind}${note.key === null ? '' : ` ${JSON.stringify(note.key)}`}) may have run, and its outcome is missing`,
    };
  if (note.about === 'recovery')
    return {
      about: 'recovery',
      what: `the tickets of revisions ${note.from} to ${note.through} were fetched from the members${note.complete_from === 0 ? '' : `, but those that ended before ${isoTime(note.complete_from)} may be lost`}`,
    };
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

/**
 * Describes an unverified event for people. An event of an unknown kind is shown as JSON. The result contains users'
 * text, which the caller must escape.
 */
export function describeEvent(
  event: { readonly kind: string },
  clients: Names,
  describeChange: DescribeChange,
): EntryDescription {
  const { kind, ...fields } = event;
  const field = (name: string): string => String(fieldsOf(fields)[name]);
  if (kind === 'decision')
    return { about: kind, what: `sequence ${field('sequence')}, in view ${field('view')} of epoch ${field('epoch')}` };
  if (kind === 'proof') return { about: kind, what: `of ${field('fault')} by ${field('member')}` };
  if (kind === 'gap')
    return {
      about: kind,
      what: `sequences ${field('from')} to ${field('through')} are missing, because no member still stored them`,
    };
  const lost = lostHeadIn(event);
  if (lost !== undefined)
    return {
      about: 'gap',
      what: `restored from an export that ends here; the members had witnessed ${lost.size} entries of ${lost.log}`,
    };
  const damage = damageIn(event);
  if (damage !== undefined)
    return { about: 'gap', what: `the logger found that it cannot read ${describeRange(damage)}` };
  const onTickets = ticketNoteIn(event);
  if (onTickets !== undefined) return describeTicketNote(onTickets, { ...clients, ...onTickets.names }, describeChange);
  const threat = threatIn(event);
  if (threat !== undefined) {
    const { certainty, level, members, over, reasons } = threat;
    const what = `${certainty} ${threat.kind}${by(members)}`;
    return { about: 'threat', what: over ? `${what} is over` : `${what}, ${level}: ${reasons.join('; ')}` };
  }
  const response = responseIn(event);
  if (response === undefined) return { about: kind, what: JSON.stringify(fields) };
  const { action, members, done, detail, operator } = response;
  const about = operator === undefined ? 'countermeasure' : 'override';
  return { about, what: `${[action, ...members].join(' ')}${done ? '' : ', not done'}: ${detail}` };
}
