import { asciiBytes } from '@concordat/protocol';
import type { StateOperation } from '@concordat/shared-state';
import type { Identity } from './client-keys';
import { JOB, NAMESPACES, SHARED } from './names';
import type { Stage } from './stage';

const TTL_MS = 500;

function keyOf({ random, agents }: Stage, id: string): string {
  const own = id === '' ? SHARED : `~${id}/`;
  return `${random.pick([own, own, own, SHARED, SHARED, ...NAMESPACES, `~${random.pick(agents).id}/`])}${random.below(4)}`;
}

function keyRequest(stage: Stage, id: string): StateOperation {
  const { random } = stage;
  const put = { op: 'put', key: keyOf(stage, id), value: 'v'.repeat(random.below(300)) } as const;
  const other = keyOf(stage, id);
  if (other === put.key || random.chance(0.65)) return put;
  return random.pick<StateOperation>([
    { op: 'delete', key: other },
    { op: 'delete_prefix', prefix: other.slice(0, -1) },
    { op: 'txn', then: [put, { ...put, key: other }] },
    { op: 'txn', then: [put, { op: 'delete', key: other }] },
    { ...put, if_revision: 0 },
  ]);
}

function leaseRequest(stage: Stage, id: string): StateOperation {
  const { random, view } = stage;
  const lease = [...view.leases.values()].find(({ owner }) => owner === id)?.id;
  const name = keyOf(stage, id);
  if (random.chance(0.25)) return { op: 'lock', name, ttl_ms: TTL_MS, call_id: String(random.u32()).padStart(16, '0') };
  if (lease === undefined || random.chance(0.3)) return { op: 'grant', ttl_ms: TTL_MS };
  return random.pick<StateOperation>([
    { op: 'put', key: name, value: '', lease },
    { op: 'put', key: name, value: 'leased', lease },
    { op: 'acquire', name, lease },
    { op: 'renew', leases: [lease] },
    { op: 'revoke', lease },
  ]);
}

function ticketRequest({ random, view }: Stage, id: string): StateOperation {
  const open = [...view.tickets.registry.open.values()].filter(({ kind }) => kind === JOB);
  if (open.length === 0 || random.chance(0.55))
    return { op: 'ask', kind: JOB, key: `job-${random.u32()}`, arguments: '{}' };
  const {
    id: ticket,
    state,
    digest,
    resource,
    requester,
  } = open.find(({ executor }) => executor === id) ?? random.pick(open);
  if (state !== 'granted') return { op: 'finish', ticket, outcome: random.pick(['done', 'failed', 'no_effect']) };
  if (requester === id && random.chance(0.5)) return { op: 'revoke_ticket', ticket };
  return { op: 'start', ticket, kind: JOB, resource, digest, store: 'store' };
}

function readRequest(stage: Stage, id: string): StateOperation {
  const { random, view } = stage;
  const key = keyOf(stage, id);
  return random.pick<StateOperation>([
    { op: 'get', key },
    { op: 'get', key },
    { op: 'get_lock', name: key },
    { op: 'txn', then: [{ op: 'get', key }] },
    { op: 'txn', if: [{ key, version: 0 }] },
    { op: 'list', prefix: random.pick(['', SHARED, '~']), keys_only: true },
    { op: 'get_ticket', ticket: random.pick([1, ...view.tickets.registry.open.keys()]) },
    { op: 'list_tickets' },
    { op: 'list_clients' },
  ]);
}

/** Draws the requests of one envelope. `id` is empty for a caller without a key. */
export const requestsOf = (stage: Stage, id: string): StateOperation[] =>
  Array.from({ length: stage.random.between(2, 5) }, () =>
    stage.random.pick([keyRequest, keyRequest, leaseRequest, ticketRequest, readRequest])(stage, id),
  );

/** Lets a key act, whether or not it is admitted: by itself, or through new session keys. */
export function act(stage: Stage, agent: Identity): void {
  const { random, keys, sender } = stage;
  if (random.chance(0.75)) {
    sender.asClient(agent, [...requestsOf(stage, agent.id), ...(random.chance(0.3) ? [asciiBytes('1')] : [])]);
    return;
  }
  // A member admits all sessions that arrive together, so execution has to refuse those beyond the quota.
  for (let count = random.between(1, 3); count > 0; count--) {
    const session = keys.add();
    const as = keys.delegation(agent, session);
    const requests = requestsOf(stage, agent.id)
      .slice(0, 2)
      .map((request) => ({ ...request, as }));
    const isStolen = random.chance(0.1);
    sender.asClient(isStolen ? keys.add() : session, requests);
  }
}
