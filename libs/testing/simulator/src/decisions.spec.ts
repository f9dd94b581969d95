import { SimulatedDecisions } from './decisions';
import { NO_WATCH } from './watch';

it.each([
  { survivors: 0, last: 64, oldest: 65 },
  { survivors: 1, last: 1, oldest: 1 },
  { survivors: 2, last: 2, oldest: 1 },
])(
  'a simulated log that crashes while backfilling skipped entries ends at the last entry saved, or is unchanged if none was ($survivors saved, ends at $last)',
  (row) => {
    const store = new SimulatedDecisions({ index: 0 as never, watch: NO_WATCH });
    store.appendGap(1, 64);
    store.flush(() => undefined);
    for (const sequence of [1, 2]) store.append({ sequence } as never);
    store.crash({ below: () => row.survivors } as never);
    expect([store.lastSequence, store.oldestSequence]).toEqual([row.last, row.oldest]);
  },
);
