import { toBase64Url } from '@concordat/protocol';
import { BOUNDS, type StateOperation } from '@concordat/shared-state';
import { asChange } from '../../operators/proposals';
import type { ClientLog } from '../client-log';
import { JOB } from '../names';
import { admitProposers } from '../parties';
import type { Script, Stage } from '../stage';

/** These transactions write more keys than one `free_client` can delete. */
const TRANSACTIONS = 80;

const upload = ({ random }: Stage): StateOperation => ({
  op: 'upload_arguments',
  kind: JOB,
  key: 'job-upload',
  data: toBase64Url(random.bytes(30)),
});

const manyKeys = (id: string): StateOperation[] =>
  Array.from({ length: TRANSACTIONS }, (_, group) => ({
    op: 'txn',
    then: Array.from({ length: BOUNDS.txnSteps }, (_, at) => ({ op: 'put', key: `~${id}/${group}/${at}`, value: '' })),
  }));

/** Sends a request for one operator. A session key signs it, because the operators' workload tracks their nonces. */
function sendAsOneOperator({ cluster, random, keys, sender }: Stage, request: StateOperation): void {
  const operator = keys.add(cluster.signatures.keyOf(random.pick(cluster.history.epochs.newest.table.operators)));
  const session = keys.add();
  sender.asClient(session, [{ ...request, as: keys.delegation(operator, session) }]);
}

/** Lets a client upload a part and write many keys. Its party or the operators then free it in several steps. */
export function* freeInSteps(first: Stage, log: ClientLog): Script {
  const { keys, sender, random, parties } = first;
  const client = keys.add();
  const { id } = client;
  let stage = yield* admitProposers(first, [client]);
  sender.asGateway(parties[1], [upload(stage)]);
  while (stage.view.get(`~${id}/0/0`) === null) {
    const envelope = sender.asClient(client, [upload(stage), ...manyKeys(id)]);
    while (sender.isWaiting(envelope)) stage = yield;
  }
  while (stage.view.clients.get(id)?.state !== 'freed') {
    const after = log.cursorOf(id);
    const free = { op: 'free_client', id, ...(after !== undefined && { after }) } as const;
    const request = stage.view.clients.get(id)?.state === 'admitted' ? ({ op: 'revoke_client', id } as const) : free;
    if (random.chance(0.7)) sendAsOneOperator(stage, free);
    if (random.chance(0.6)) stage.govern([asChange(request)]);
    else sender.asGateway(parties[1], [request]);
    stage = yield;
  }
}
