import { StateError, type SwarmTickets, type Ticket, type TicketChange } from '@concordat/client';
import { partyId, streamOf, ticketOf } from './testing/tickets';
import { FollowedVoter } from './followed-voter';
import { follow, waitingFor } from './ticket-following';

const [a, b] = [partyId('a'), partyId('b')];
const options = { timeoutMs: 1_000, signal: new AbortController().signal };

async function idsOf(tickets: AsyncIterable<Ticket>): Promise<number[]> {
  const ids: number[] = [];
  for await (const { id } of tickets) ids.push(id);
  return ids;
}

/**
 * Creates a fake ticket API. Each call of `list` returns the next item of `pages`, and each call of `watch` yields the
 * next item of `watches`.
 */
function sourceOf(pages: [revision: number, id: number, next: number | null][], watches: (number | Error)[][]) {
  const list = jest.fn<ReturnType<SwarmTickets['list']>, Parameters<SwarmTickets['list']>>();
  for (const [revision, id, next] of pages) list.mockResolvedValueOnce({ revision, tickets: [ticketOf({ id })], next });
  const watch = jest.fn<ReturnType<SwarmTickets['watch']>, Parameters<SwarmTickets['watch']>>();
  const change = (id: number | Error) => (typeof id === 'number' ? { revision: id, ticket: ticketOf({ id }) } : id);
  for (const ids of watches) watch.mockReturnValueOnce(streamOf<TicketChange>(ids.map(change)));
  return { list, watch };
}

describe('streaming unfinished tickets and their updates', () => {
  it("reads the whole paginated list, then watches from the first page's revision so that no update is missed", async () => {
    const source = sourceOf(
      [
        [10, 9, 9],
        [12, 3, null],
      ],
      [[11]],
    );
    const onListed = jest.fn();
    expect(await idsOf(follow(source, { ...options, onListed }))).toEqual([9, 3, 11]);
    expect(onListed.mock.calls).toEqual([[new Set([9, 3])]]);
    expect(source.list.mock.calls.map(([filter]) => filter)).toEqual([{ state: 'open' }, { state: 'open', before: 9 }]);
    expect(source.watch.mock.calls).toMatchObject([[{ after: 10 }]]);
  });

  it("lists the tickets again if the watch's history was compacted, but fails on any other watch error", async () => {
    const source = sourceOf(
      [
        [10, 9, null],
        [90, 80, null],
      ],
      [[new StateError('COMPACTED', 'gone')], [new StateError('NOT_PERMITTED', 'refused')]],
    );
    await expect(idsOf(follow(source, options))).rejects.toThrow('refused');
    expect(source.watch.mock.calls).toMatchObject([[{ after: 10 }], [{ after: 90 }]]);
  });
});

it("a stream of the tickets that need a client's attention yields each such ticket once, even if the ticket is updated", async () => {
  const all = streamOf([
    ticketOf({ id: 1, waiting_for: [a, b] }),
    ticketOf({ id: 1, waiting_for: [a] }),
    ticketOf({ id: 2, waiting_for: [b], requester: a }),
    ticketOf({ id: 3, state: 'unsure', executor: b }),
    ticketOf({ id: 4, state: 'started', executor: a }),
    ticketOf({ id: 4, state: 'unsure', executor: a }),
  ]);
  expect(await idsOf(waitingFor(new FollowedVoter({ id: a, policies: () => Promise.resolve([]) }), all))).toEqual([
    1, 4,
  ]);
});
