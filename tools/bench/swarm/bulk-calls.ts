import { randomBytes } from 'node:crypto';
import { VALUE } from './measured-swarm';
import type { BulkClient } from './stores/store';
import { type Figures, medianMs, timeOf } from './timing';

const LISTED_KEYS = 1_000;
const LISTS = 40;
const LARGE_VALUE_BYTES = 30_000;
const LARGE_KEYS = 100;
const LARGE_PUTS = 320;
const LARGE_PUTS_ALONE = 40;
const WRITERS = 16;

/** Makes `count` calls, with `WRITERS` of them in flight. */
async function callConcurrently(count: number, call: (index: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) await call(next++);
  };
  await Promise.all(Array.from({ length: WRITERS }, work));
}

/** Writes the keys that `bulkRound` lists. */
export const writeListedKeys = (client: BulkClient): Promise<void> =>
  callConcurrently(LISTED_KEYS, (index) => client.put(`listed/${index}`, VALUE));

/** Measures lists and large puts. Each figure is a time per call. */
export async function bulkRound(client: BulkClient): Promise<Figures> {
  const list = async (): Promise<void> => {
    const { length } = await client.list('listed/');
    if (length !== LISTED_KEYS) throw new Error(`the list has ${length} keys instead of ${LISTED_KEYS}`);
  };
  const values = Array.from({ length: LARGE_PUTS }, () => randomBytes(LARGE_VALUE_BYTES / 2).toString('hex'));
  const put = (index: number): Promise<unknown> => client.put(`large/${index % LARGE_KEYS}`, values[index] as string);
  return {
    'list of 1,000 keys, ms': await medianMs(LISTS, list),
    'put of 30 kB, ms': await medianMs(LARGE_PUTS_ALONE, put),
    [`put of 30 kB with ${WRITERS} writers, ms`]: (await timeOf(() => callConcurrently(LARGE_PUTS, put))) / LARGE_PUTS,
  };
}
