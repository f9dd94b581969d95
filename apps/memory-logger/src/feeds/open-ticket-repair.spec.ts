import { StateError } from '@concordat/client';
import { type Ticket } from '@concordat/shared-state';
import { loggedOpenTickets } from '../log/open-tickets';
import { findRevision } from '../log/ticket-position';
import { PAID, TicketLog, verified } from '../testing/ticket-log';
import { repairOpenTickets, type RepairSources } from './open-ticket-repair';
import { ticketNoteOf } from './ticket-note';

const REVISION = 1_000;
const ticketWith = (id: number, state: Ticket['state'], revision = id): Ticket => ({
  ...PAID,
  id,
  key: `k${id}`,
  state,
  revision,
});

let log: TicketLog;
beforeEach(async () => {
  log = await TicketLog.create();
});
afterEach(() => log.remove());

/** Repairs the log from members that have these tickets, and list one at a time. Returns the number of new entries. */
async function repairFrom(...atMembers: Ticket[]): Promise<number> {
  const tickets: RepairSources['tickets'] = {
    list({ state, before = Infinity } = {}) {
      const found = atMembers.findLast((ticket) => ticket.state === state && ticket.id < before);
      return Promise.resolve({ tickets: found === undefined ? [] : [found], next: found?.id ?? null, revision: 0 });
    },
    get(id) {
      const found = atMembers.find((ticket) => ticket.id === id);
      return found === undefined ? Promise.reject(new StateError('UNKNOWN_TICKET', 'deleted')) : Promise.resolve(found);
    },
  };
  const logged = await loggedOpenTickets(log.files);
  const notes = await repairOpenTickets({ tickets, details: log.details, logged }, REVISION);
  for (const note of notes) await log.record(note);
  return notes.length;
}

const openKeys = async () => verified(await log.list()).open.map(({ ticket }) => ticket?.key);

it('adds the open tickets that release 0.5.0 logged without a key or has deleted, and adds them once', async () => {
  const tickets = [
    ticketWith(1, 'unsure'),
    ticketWith(2, 'started'),
    ticketWith(3, 'unsure'),
    ticketWith(4, 'granted'),
  ];
  await log.record(ticketNoteOf({ kind: 'ticket', key: '', revision: 3, value: JSON.stringify(tickets[2]) }));
  expect(await openKeys()).toEqual([undefined]);
  expect([await repairFrom(...tickets), await repairFrom(...tickets)]).toEqual([3, 0]);
  expect((await openKeys()).sort()).toEqual(['k1', 'k2', 'k3']);
  expect(await findRevision(log.files)).toBe(3);
});

it('recovers the end of a ticket from a gap, with its receipt', async () => {
  await log.finish(ticketWith(1, 'started'));
  await repairFrom(ticketWith(1, 'done', REVISION));
  expect(verified(await log.list())).toMatchObject({ open: [], tickets: [{ isSigned: true, ticket: { key: 'k1' } }] });
});

it('leaves later changes to the feed, so that no ticket is logged twice', async () => {
  await log.finish(ticketWith(1, 'started'));
  expect(await repairFrom(ticketWith(1, 'done', REVISION + 1), ticketWith(2, 'started', REVISION + 2))).toBe(0);
});

it('names a ticket whose end is in a gap and that the members have deleted, also after a year', async () => {
  await log.finish(ticketWith(1, 'started'));
  await log.pruneOnDay(8);
  await repairFrom();
  await log.pruneOnDay(400);
  expect(verified(await log.list())).toMatchObject({
    open: [],
    gaps: [{ event: { note: { about: 'lost', key: 'k1' } } }],
  });
});
