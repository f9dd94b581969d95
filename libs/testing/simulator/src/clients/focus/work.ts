import type { StateOperation } from '@concordat/shared-state';
import { admitProposers } from '../parties';
import type { Script, Stage } from '../stage';

const VALUE_BYTES = 60_000;
/** Six envelopes exceed an account's work limit, and those of four accounts exceed the batch's. */
const ENVELOPES = 7;

/** Lets one party's clients, another party, the pool and an operator read more at once than a batch permits. */
export function* exceedWorkLimits(first: Stage): Script {
  const { cluster, keys, sender, random, parties } = first;
  const writer = keys.add();
  const clients = [writer, keys.add(), keys.add()];
  const key = `~${writer.id}/large`;
  let stage = yield* admitProposers(first, clients);
  while (stage.view.get(key) === null) {
    sender.asClient(writer, [{ op: 'put', key, value: 'v'.repeat(VALUE_BYTES) }]);
    stage = yield;
  }
  const gets = Array.from({ length: 3 }, () => ({ op: 'get', key }) as const);
  // A transaction counts against the limits of writes.
  const reads: StateOperation[] = random.chance(0.5) ? gets : [{ op: 'txn', then: gets }];
  const callers = [
    ...[...clients, cluster.operator].map((client) => () => sender.asClient(client, reads)),
    () => sender.asClient(keys.add(), reads),
    () => sender.asGateway(parties[0], reads),
  ];
  for (const send of random.shuffled(callers)) for (let count = 0; count < ENVELOPES; count++) send();
}
