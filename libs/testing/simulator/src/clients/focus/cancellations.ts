import { BOUNDS, type StateOperation } from '@concordat/shared-state';
import type { Identity } from '../client-keys';
import { SHARED } from '../names';
import { admitProposers } from '../parties';
import type { Script, Stage } from '../stage';

const PER_ENVELOPE = 256;

type Sending = readonly [caller: Identity, requests: readonly StateOperation[]];

const callOf = (number: number) => ({ name: `${SHARED}cancelled`, call_id: String(number).padStart(16, '0') });
const cancel = (number: number): StateOperation => ({ op: 'cancel_lock', ...callOf(number) });
const lock = (number: number): StateOperation => ({ op: 'lock', ...callOf(number), ttl_ms: 500 });

/** Sends envelopes, and repeats them until all have an outcome. */
function* deliver({ cluster, sender }: Stage, sendings: readonly Sending[]): Script {
  const envelopes = sendings.map((sending) => sender.asClient(...sending));
  while (!envelopes.every((envelope) => cluster.requests.hasOutcome(envelope))) {
    yield;
    for (const envelope of envelopes) sender.repeat(envelope);
  }
}

/**
 * Lets callers of two parties and of the pool cancel a lock call. One of them cancels as many more as members remember,
 * and then the delayed `lock` requests arrive.
 */
export function* displaceCancellations(first: Stage): Script {
  const { keys, random, parties } = first;
  const clients = [keys.add(), keys.add()];
  const foreign = keys.add();
  const callers = [...clients, foreign, keys.add(), keys.add()];
  const stage = yield* admitProposers(first, clients);
  yield* admitProposers({ ...stage, parties: [parties[1], parties[0]] }, [foreign]);
  yield* deliver(
    stage,
    callers.map((caller) => [caller, [cancel(0)]]),
  );
  const flooder = random.pick(callers);
  const flood = Array.from({ length: BOUNDS.cancelledCalls / PER_ENVELOPE }, (_, group): Sending => [
    flooder,
    Array.from({ length: PER_ENVELOPE }, (_, at) => cancel(1 + group * PER_ENVELOPE + at)),
  ]);
  yield* deliver(stage, flood);
  yield* deliver(
    stage,
    callers.map((caller) => [caller, [lock(0), lock(1)]]),
  );
}
