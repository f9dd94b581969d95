import type { StateOperation } from '@concordat/shared-state';
import { JOB } from '../names';
import { admitProposers } from '../parties';
import type { Script, Stage } from '../stage';

/** The quota has room for the value or for a few tickets, but not for both. */
const QUOTA_BYTES = 4000;
const VALUE_BYTES = 3500;
const TICKETS = 4;

/** Fills a client's quota with ended tickets. The client then repeats a write until members have dropped them. */
export function* outliveTickets(first: Stage): Script {
  const { keys, sender } = first;
  const client = keys.add();
  const key = `~${client.id}/large`;
  const openIn = ({ view }: Stage): number[] =>
    [...view.tickets.registry.open.values()].filter(({ requester }) => requester === client.id).map(({ id }) => id);
  const asks = Array.from(
    { length: TICKETS },
    (_, at) => ({ op: 'ask', kind: JOB, key: `job-old-${at}`, arguments: '{}' }) as const,
  );
  let stage = yield* admitProposers(first, [client], { bytes: QUOTA_BYTES });
  for (; openIn(stage).length === 0; stage = yield) sender.asClient(client, asks);
  for (; stage.view.get(key) === null; stage = yield) {
    const revocations = openIn(stage).map((ticket): StateOperation => ({ op: 'revoke_ticket', ticket }));
    sender.asClient(client, [{ op: 'get', key }, ...revocations, { op: 'put', key, value: 'v'.repeat(VALUE_BYTES) }]);
  }
}
