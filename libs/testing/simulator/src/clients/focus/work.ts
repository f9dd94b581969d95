import { CLIENT_BOUNDS, type StateOperation } from '@concordat/shared-state';
import type { Identity } from '../client-keys';
import { admitProposers } from '../parties';
import type { Script, Stage } from '../stage';

const VALUE_BYTES = 60_000;
/** These envelopes exceed an account's work limit, and those of four accounts exceed the batch's. */
const ENVELOPES = 7;
/** With more, the requests of five accounts would not fit into the bytes of one batch. */
const LOOKUPS_PER_ENVELOPE = 9;

/** Lets one party's clients, another party, the pool and an operator read more at once than a batch permits. */
function flood(
  { cluster, keys, sender, random, parties }: Stage,
  clients: readonly Identity[],
  reads: readonly StateOperation[],
): void {
  const callers = [
    ...[...clients, cluster.operator].map((client) => () => sender.asClient(client, reads)),
    () => sender.asClient(keys.add(), reads),
    () => sender.asGateway(parties[0], reads),
  ];
  for (const send of random.shuffled(callers)) for (let count = 0; count < ENVELOPES; count++) send();
}

/** Exceeds the work limits with large results that take few steps. */
export function* exceedByteLimits(first: Stage): Script {
  const { keys, sender, random } = first;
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
  flood(stage, clients, random.chance(0.5) ? gets : [{ op: 'txn', then: gets }]);
}

/** Exceeds the work limits with lookups of unknown clients, which take many steps and have small results. */
export function* exceedStepLimits(first: Stage): Script {
  const clients = Array.from({ length: 3 }, () => first.keys.add());
  const stage = yield* admitProposers(first, clients);
  const lookup = { op: 'get_clients', clients: Array<string>(CLIENT_BOUNDS.listed).fill('a/b') } as const;
  flood(stage, clients, Array<StateOperation>(LOOKUPS_PER_ENVELOPE).fill(lookup));
}
