import type { Hash } from '@concordat/protocol';
import { isFailure, splitArguments, TICKET_BOUNDS } from '@concordat/shared-state';
import type { Acting } from '../state/state-handler';
import type { Stage } from './stage';

const ROUNDS_MAX = 4;
const KEY_WITH_AMOUNT = 'large-payment';

/** Returns the large arguments of a ticket key. The checker calls this function to know what members must store. */
export function largeArgumentsOf(key: string): string {
  const attachment = `${key}€`.repeat(Math.ceil(TICKET_BOUNDS.argumentBytes / key.length));
  return JSON.stringify(key === KEY_WITH_AMOUNT ? { attachment, cents: 16 } : attachment);
}

/**
 * Simulates a requester of an action with large arguments. It uploads the parts in any order, loses some and repeats
 * others, while a second process uploads other arguments for the same ticket key and abandons them.
 */
export function* requestLarge({ calls, random, roles, reached, derivesCosts }: Stage, hash: Hash): Acting {
  const requester = random.pick(roles.requesters);
  const key = derivesCosts ? KEY_WITH_AMOUNT : 'large-arguments';
  const request = { op: 'ask', kind: 'pay', key, resource: 'bank', cost_max: 10 } as const;
  const { ask, uploads } = splitArguments(hash, request, largeArgumentsOf(request.key));
  calls.post(
    random.pick(roles.requesters),
    random.pick(splitArguments(hash, request, largeArgumentsOf('other')).uploads),
  );
  let unsent = uploads;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    for (const upload of random.shuffled(unsent)) if (random.chance(0.8)) calls.post(requester, upload);
    const result = yield* calls.call(requester, ask);
    if (result === undefined) continue;
    if (!isFailure(result)) {
      reached.add('large_arguments');
      return;
    }
    const { missing } = result;
    if (missing === undefined) return;
    reached.add('parts_missing');
    unsent = uploads.filter((_, index) => missing.includes(index) || random.chance(0.3));
  }
}
