import { ClientBench, idOf } from '@concordat/shared-state/testing';
import { deletedTicket } from './deleted-ticket';

const bench = new ClientBench();
const ticket = bench.get(bench.ticketIn('done'));
const ended = { ticket: ticket.id, revision: ticket.revision };
bench.time += 3_600_000;
bench.admit('n0', 'stranger', { role: 'restricted' });

it('a member finds a deleted ticket in the history at the revision of its end', () => {
  expect(deletedTicket(bench.state, ended)).toEqual(ticket);
  expect(deletedTicket(bench.state, { ...ended, ticket: ticket.id + 1 })).toBeUndefined();
});

it('a member does not sign the start of a deleted ticket', () => {
  expect(deletedTicket(bench.state, { ...ended, revision: ticket.fence! })).toBeUndefined();
});

it('a restricted client does not get the deleted ticket of another client', () => {
  expect(deletedTicket(bench.state, ended, idOf('stranger'))).toBeUndefined();
});
