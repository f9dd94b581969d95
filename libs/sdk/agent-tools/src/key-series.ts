import { type Ticket } from '@concordat/client';

/** A position in a series of ticket keys that end in 0, 1, 2 and so on. */
export interface Turn {
  readonly turn: number;
  readonly ticket: Ticket | null;
}

/**
 * Returns the last turn from `first` on that has a ticket, or else `first`. A call may be repeated a thousand times, so
 * this is an exponential search.
 */
export async function lastTurn(find: (turn: number) => Promise<Ticket | null>, first: number): Promise<Turn> {
  let found = { ticket: await find(first), turn: first };
  for (let step = 1; found.ticket !== null && step > 0;) {
    const ticket = await find(found.turn + step);
    if (ticket !== null) found = { ticket, turn: found.turn + step };
    step = ticket === null ? step >> 1 : 2 * step;
  }
  return found;
}
