import { PROTOCOL_VERSION } from '@concordat/protocol';
import type { Random } from '../random';
import { readOptions } from '../reads/draws';
import type { OptionsDraw, ScheduleOptions } from '../schedules/schedule';

/** Draws the base options for admitted clients. A fifth member lets a party leave, and protocol 3 leads to an upgrade. */
export const clientBasis = (random: Random): Partial<ScheduleOptions> => ({
  members: random.pick([4, 5]),
  protocol: random.chance(0.25) ? 3 : PROTOCOL_VERSION,
  durationMs: random.between(900, 1400),
});

/** Draws the options of a schedule with admitted clients. */
export const clientOptions: OptionsDraw = (random, asked, drawPlain) =>
  readOptions(random, { ...clientBasis(random), ...asked }, drawPlain);
