import { supports, toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import type { AdmitClient, AdmittedClient, Quota, StateRequest } from '@concordat/shared-state';
import { nodeName, nodeNumber } from '../world/epoch-history';
import type { Identity } from './client-keys';
import { smallLimits, type Script, type Stage } from './stage';

const NAMES = ['ann', 'bob', 'cy', 'dee', 'eve', 'fay'];
const ROLES = ['restricted', 'restricted', 'restricted', 'proposer', 'proposer', 'proposer', 'reader'] as const;

function admission(stage: Stage, agent: Identity, node: number, name = stage.random.pick(NAMES)): AdmitClient {
  const { cluster, random, keys } = stage;
  const party = nodeName(node);
  return {
    op: 'admit_client',
    party,
    name,
    key: toBase64Url(agent.publicKey),
    role: random.pick(ROLES),
    proof: keys.proof(agent, `${party}/${name}`),
    quota: smallLimits(random, random.pick([1, 1, 10]), 0.5),
    ...(random.chance(0.2) && { expires_at: Math.floor(cluster.queue.now) + random.between(100, 700) }),
  };
}

/** Sends requests through a party's gateway, or with its member's first key, which may have been retired. */
function send({ cluster, random, sender }: Stage, node: number, requests: readonly StateRequest[]): void {
  const key = cluster.keys[node]?.first;
  if (key !== undefined && random.chance(0.3)) sender.asClient(key, requests);
  else sender.asGateway(node, requests);
}

/** Lets a party take the next step with a client: admit, change, adopt, revoke or free it. */
export function administer(stage: Stage, agent: Identity): void {
  const { cluster, random, view, parties } = stage;
  const { id } = agent;
  const client = view.clients.get(id);
  if (client === undefined || cluster.history.epochs.newest.indexOf(client.party) === undefined) {
    const node = client === undefined ? random.pick(parties) : parties[1];
    const request = { ...admission(stage, agent, node), if_revision: client?.revision ?? 0 };
    send(stage, node, random.chance(0.2) ? [request, request] : [request]);
    return;
  }
  const node = nodeNumber(client.party) ?? 0;
  const { proof: _, ...change } = admission(stage, agent, node, client.name);
  const revoke = { op: 'revoke_client', id } as const;
  const deletesShared =
    supports(stage.cluster.history.epochs.newest.table, 'keptSharedKeys') && client.revision % 2 === 0;
  const free = { op: 'free_client', id, ...(deletesShared && { delete_shared: true }) } as const;
  const conditional = { ...change, if_revision: client.revision - random.below(2) };
  const choices =
    client.state === 'admitted'
      ? [[change], [change], [conditional], [free, change], [revoke], [revoke, free]]
      : [[free, change]];
  send(stage, node, random.pick<readonly StateRequest[]>(choices));
}

/** Admits a client of another workload, so that its locks, tickets and uploads count against a quota. */
export function admitGuest(stage: Stage, guest: Identity, number: number): void {
  const node = stage.random.pick(stage.parties);
  const quota = smallLimits(stage.random, 4, 0.2);
  send(stage, node, [{ ...admission(stage, guest, node, `guest-${number}`), role: 'proposer', quota }]);
}

/** Lets a client's party admit a new key under that client's name. */
export function admitNamesake(stage: Stage, { party, name }: AdmittedClient): void {
  const node = nodeNumber(party) ?? 0;
  send(stage, node, [admission(stage, stage.keys.add(), node, name)]);
}

/** Lets the second party admit clients, and waits until they have records. */
export function* admitClients(
  first: Stage,
  clients: readonly { readonly client: Identity; readonly role: AdmitClient['role']; readonly quota?: Quota }[],
): Script<Stage> {
  const [, node] = first.parties;
  const requests = clients.map(({ client, role, quota = {} }, index): AdmitClient => {
    const { expires_at: _, ...request } = admission(first, client, node, `${role}-${index}`);
    return { ...request, role, quota };
  });
  for (let stage = first; ; stage = yield) {
    if (clients.every(({ client }) => stage.view.clients.get(client.id) !== undefined)) return stage;
    stage.sender.asGateway(node, requests);
  }
}

export const admitProposers = (first: Stage, clients: readonly Identity[], quota: Quota = {}): Script<Stage> =>
  admitClients(
    first,
    clients.map((client) => ({ client, role: 'proposer', quota })),
  );

/** Lets a Byzantine party try to take over, pose as or remove a client, or to act as the operators. */
export function misbehave(stage: Stage, liar: number): void {
  const { cluster, random, keys, agents, parties } = stage;
  const attempt = (): StateRequest => {
    const victim = random.pick(agents);
    const own = admission(stage, victim, liar);
    const other = admission(stage, victim, random.pick(parties), own.name);
    const { proof: _, ...unproven } = own;
    const fullName = `${own.party}/${own.name}`;
    const reserved = random.pick([cluster.operator, random.pick(cluster.keys).first]);
    return random.pick<StateRequest>([
      other,
      unproven,
      { ...other, party: own.party },
      { ...own, name: 'other' },
      { ...own, proof: keys.proof(victim, fullName, ZERO_DIGEST) },
      { ...own, proof: keys.proof(random.pick(agents), fullName) },
      { ...own, key: toBase64Url(reserved.publicKey) },
      { op: random.pick(['revoke_client', 'free_client']), id: victim.id },
      { op: 'set_share', party: other.party, keys: 0 },
      { op: 'set_access', closed: random.chance(0.5) },
    ]);
  };
  send(stage, liar, [attempt(), attempt(), attempt()]);
}
