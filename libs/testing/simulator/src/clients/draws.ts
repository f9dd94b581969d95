import { PROTOCOL_VERSION } from '@concordat/protocol';
import type { Random } from '../random';
import { readOptions } from '../reads/draws';
import type { OptionsDraw, ScheduleOptions } from '../schedules/schedule';
import type { ClientFocus } from './reach';

/** Draws the base options for admitted clients. A fifth member lets a party leave, and protocol 3 leads to an upgrade. */
export const clientBasis = (random: Random): Partial<ScheduleOptions> => ({
  members: random.pick([4, 5]),
  protocol: random.chance(0.25) ? 3 : PROTOCOL_VERSION,
  durationMs: random.between(900, 1400),
});

/** Draws the options of a schedule with admitted clients. */
export const clientOptions: OptionsDraw = (random, asked, drawPlain) =>
  readOptions(random, { ...clientBasis(random), ...asked }, drawPlain);

/** What each focus needs: large batches, and a swarm that is cheap to simulate while it is idle. */
const REPLICA_BY_FOCUS: Record<ClientFocus, Partial<ScheduleOptions['replica']>> = {
  general: {},
  terms: {},
  records: { batchSize: 20, quietAfterMs: 1000 },
  freeing: {},
  work: { batchSize: 200, pipelineDepth: 1 },
  steps: { batchSize: 500, pipelineDepth: 1, poolBytesMax: 8 << 20 },
  retention: {},
  cancellations: { batchSize: 500 },
  upgrade: {},
  repeats: { quietAfterMs: 1000 },
  replacement: {},
  ownership: {},
};

const SPECIAL = (Object.keys(REPLICA_BY_FOCUS) as ClientFocus[]).filter((focus) => focus !== 'general');

/** These foci need protocol 5, so their scripts upgrade a swarm with protocol 4 after it has stored some items. */
export const OF_PROTOCOL_5: readonly ClientFocus[] = ['repeats', 'replacement', 'ownership'];

/** Draws the focus of a schedule with admitted clients, unless one is asked for. */
export function focusOptions(
  random: Random,
  { replica }: ScheduleOptions,
  asked?: ClientFocus,
): Partial<ScheduleOptions> {
  // A schedule must be the same whether its focus is drawn or asked for.
  const drawn = random.chance(0.5) ? 'general' : random.pick(SPECIAL);
  const clientFocus = asked ?? drawn;
  const startsOlder = OF_PROTOCOL_5.includes(clientFocus) && random.chance(0.35);
  return {
    clientFocus,
    replica: { ...replica, ...REPLICA_BY_FOCUS[clientFocus] },
    ...(clientFocus === 'upgrade' && { protocol: 3 }),
    ...(startsOlder && { protocol: 4 }),
  };
}
