import type { OptionsDraw } from '../schedules/schedule';
import { ticketBasis, ticketHardships } from '../tickets/draws';

/** Draws the options of a schedule with tickets, which has f Byzantine members, with more faults and epoch changes. */
export const readOptions: OptionsDraw = (random, asked, drawPlain) => {
  const profile = random.pick(['standard', 'harsh', 'epochs', 'epochs'] as const);
  const drawn = drawPlain({ ...ticketBasis(random, asked), profile, ...asked });
  return { ...drawn, ...ticketHardships(random, drawn) };
};
