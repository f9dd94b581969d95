import { basisIn } from '../testing/bench';
import { TicketBench } from '../testing/ticket-bench';

it('a ticket has the time of each vote and of its end, and repeated requests change neither', () => {
  const bench = new TicketBench();
  const start = bench.time;
  const id = bench.ticketIn('asked');
  for (const name of ['ann', 'ann', 'bob']) {
    bench.time += 10;
    bench.vote(id, name);
  }
  bench.start(id);
  bench.finish(id, 'unsure');
  expect(bench.get(id)).not.toHaveProperty('ended_at');
  for (let repeats = 0; repeats < 2; repeats++) {
    bench.time += 10;
    bench.finish(id, 'done');
  }
  expect(bench.get(id)).toMatchObject({ votes: [{ at: start + 10 }, { at: start + 30 }], ended_at: start + 40 });
});

it('a ticket has neither time before protocol 6', () => {
  const bench = new TicketBench({}, basisIn(5));
  const ticket = bench.get(bench.ticketIn('done'));
  expect([ticket.votes.map(({ at }) => at), ticket.ended_at]).toEqual([[undefined, undefined], undefined]);
});
