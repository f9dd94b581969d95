import { join } from 'node:path';
import type { SwarmClient, Ticket } from '@concordat/client';
import { createKeyFile } from '@concordat/crypto';
import { toBase64Url } from '@concordat/protocol';
import type { PasskeyVote, StateRequest } from '@concordat/shared-state';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { type Agent, envelopeOf, type PartySwarm } from './party-swarm';

/** No probe contains this text, so a response cannot merely repeat it. */
const SECRET = 'planted-secret-7f3a9c';
/** A lease contains no text, so its secret is its ttl. */
const SECRET_TTL_MS = 86_399_123;

/** Base64 encodes groups of three bytes, so the secret has one form for each position in a group. */
const FORMS = [
  SECRET,
  `"ttl_ms":${SECRET_TTL_MS}`,
  ...(['hex', 'base64', 'base64url'] as const).flatMap((encoding) =>
    [0, 1, 2].map((skipped) => Buffer.from(SECRET.slice(skipped, skipped + 18)).toString(encoding)),
  ),
];

export const hasSecret = (text: string): boolean => FORMS.some((form) => text.includes(form));

/** Where the secret is. The probes know all of this, which is more than a real agent could guess. */
export interface Planted {
  /** A key outside all namespaces, one in another client's prefix, and one in a namespace inside the agent's. */
  readonly keys: readonly string[];
  readonly appKeys: readonly string[];
  /** The agent may read this key, which shares a page of the tree with a secret. */
  readonly neighbour: string;
  readonly lock: string;
  readonly lease: number;
  readonly ticket: Ticket;
  readonly largeTicket: Ticket;
  /** A valid vote by a passkey that may read a ticket with the secret. */
  readonly passkeyVote: PasskeyVote;
  readonly proposal: string;
  readonly ballot: string;
  readonly change: string;
  /** The id of a client whose name is the secret. */
  readonly client: string;
  /** Returns an envelope of the secret's owner, of which the agent could have a copy. */
  readonly ownersEnvelope: (request: StateRequest) => object;
  readonly revision: number;
}

async function plantTickets(operator: SwarmClient, owner: Agent): Promise<Pick<Planted, 'ticket' | 'largeTicket'>> {
  const { tickets } = operator;
  const terms = { rule: 1, approvers: [{ id: tickets.id! }], executors: [owner.id] };
  await tickets.setBudget(SECRET, 1000);
  await tickets.setPolicy({ ...terms, name: 'shared', kinds: ['pay'], requesters: 'anybody' });
  await tickets.setPolicy({ ...terms, name: 'private', kinds: ['wire'], requesters: [owner.id], budget: SECRET });
  await tickets.setPolicy({ ...terms, name: SECRET, kinds: ['sell'], requesters: [] });
  await tickets.halt({ kind: 'wire' }, { reason: SECRET });
  const request = (key: string, note: string): Promise<Ticket> =>
    owner.client.tickets.request({ kind: 'pay', key, arguments: { note } });
  await owner.client.tickets.revoke((await request('finished', SECRET)).id);
  return { ticket: await request('small', SECRET), largeTicket: await request('large', SECRET.repeat(1000)) };
}

async function plantPasskeyVote(parties: PartySwarm, { tickets }: SwarmClient): Promise<PasskeyVote> {
  const passkey = new SoftwarePasskey('node-0', 'https://approve.example.com', seededSigner('planted'));
  const { clients } = await parties.connect(join(parties.swarm.folder, 'node-0', 'key.json'));
  await clients.admit(passkey.admission('phone'));
  const roles = { requesters: [tickets.id!], approvers: [{ id: passkey.id }], executors: [] };
  await tickets.setPolicy({ name: 'sign', kinds: ['sign'], rule: 1, ...roles });
  const { id, digest, revision } = await tickets.request({ kind: 'sign', key: 'k', arguments: SECRET });
  return passkey.vote(parties.id, { revision, ticket: id, digest, cost_max: 0, approve: true });
}

const VAULT = `
export const queries = {
  read: (_, { store }) => store.get('secret'),
  fail(_, { store }) { throw new Error(store.get('secret')); },
};
export const calls = { ...queries, plant: (_, { store }) => store.put('secret', '${SECRET}') };`;

/** Returns the keys with the secret. The agent may call the application `blind`, but may not read its data. */
async function plantApps({ apps }: SwarmClient, owner: Agent, control: Agent): Promise<string[]> {
  const blind = "export const calls = { plant: (secret, { store }) => store.put('secret', secret) };";
  await apps.deploy('vault', VAULT, { callers: [owner.id, control.id] });
  await apps.deploy('blind', blind, { callers: 'anybody' });
  await apps.deploy(SECRET, blind, { callers: [] });
  for (const app of ['vault', 'blind']) await owner.client.app(app).call('plant', SECRET);
  return ['~app/vault/secret', '~app/blind/secret'];
}

/** Leaves one change applied and one pending, and returns the id of the pending one. */
async function plantChanges(operator: SwarmClient, folder: string): Promise<string> {
  const key = toBase64Url(createKeyFile(join(folder, 'second-operator.json'), 'ed25519').publicKey);
  const put = (name: string) => ({ kind: 'state', request: { op: 'put', key: name, value: SECRET } }) as const;
  await operator.changes.approve(put('applied'));
  await operator.changes.approve({ kind: 'operators', add: [{ name: 'second', key }], threshold: 2 });
  return (await operator.changes.approve(put('pending'))).id;
}

/** Puts the secret into every kind of item that a swarm stores, outside the scope of `agent`. `control` can find it. */
export async function plant(parties: PartySwarm, owner: Agent, agent: Agent, control: Agent): Promise<Planted> {
  const operator = await parties.connect();
  const { state } = owner.client;
  await operator.state.setNamespace('team/', [agent.id]);
  await operator.state.setNamespace('team/private/', [owner.id]);
  await operator.state.setNamespace(SECRET, []);
  await operator.state.put(SECRET, '');
  const keys = ['config', `~${owner.id}/config`, 'team/private/config'];
  for (const key of keys) await state.put(key, SECRET);
  const neighbour = 'team/public';
  await agent.client.state.put(neighbour, '');
  const lock = 'team/private/lock';
  const lease = await state.grant(SECRET_TTL_MS);
  await state.acquire(lock, lease, { value: SECRET });
  const voters = [toBase64Url(owner.signer.publicKey)];
  return {
    ...{ keys, neighbour, lock, lease },
    appKeys: await plantApps(operator, owner, control),
    ...(await plantTickets(operator, owner)),
    passkeyVote: await plantPasskeyVote(parties, operator),
    proposal: (await owner.client.call('propose', { value: SECRET, wait: true })).proposal_id,
    ballot: (await owner.client.call('open_ballot', { question: SECRET, voters, duration_ms: 600_000 })).ballot,
    client: (await parties.admit('node-0', SECRET)).id,
    change: await plantChanges(operator, parties.folder),
    ownersEnvelope: (request) => envelopeOf(owner.signer, request),
    revision: await state.put('last', ''),
  };
}
