import { PROTOCOL_VERSION, hadFeature, type MemberChange, type ProtocolFeature } from '@concordat/protocol';
import { POOL, TICKET_BOUNDS, type OperatorChange, type StateOperation } from '@concordat/shared-state';
import { asChange } from '../operators/proposals';
import { nodeName } from '../world/epoch-history';
import { JOB, NAMESPACES, SHARED } from './names';
import { smallLimits, type Stage } from './stage';

const DEFAULTS = { bytes: null, keys: null, leases: null, tickets: null, records: null, clients: null };

/** Returns the policy of this workload's tickets. Half of the clients are executors, and so see all of them. */
export function jobPolicy({ agents, cluster }: Stage): OperatorChange {
  const executors = agents.filter((_, index) => index % 2 === 0).map(({ id }) => id);
  return asChange({
    op: 'set_policy',
    name: JOB,
    kinds: [JOB],
    requesters: 'anybody',
    rule: 0,
    executors,
    life_ms: 1500,
    ...(cluster.options.clientFocus === 'retention' && { keep_ms: TICKET_BOUNDS.timeMsMin }),
  });
}

/** Returns true once the swarm's protocol has a feature. */
export const isUpgraded = ({ cluster }: Pick<Stage, 'cluster'>, feature: ProtocolFeature): boolean =>
  hadFeature(cluster.history.epochs.newest.table, feature);

/** Returns the changes that raise all members to the newest protocol. */
export const upgrades = ({ cluster }: Pick<Stage, 'cluster'>): Extract<MemberChange, { kind: 'upgrade' }>[] =>
  cluster.history.epochs.newest.table.members
    .filter(({ protocol }) => protocol < PROTOCOL_VERSION)
    .map(({ nodeId }) => ({ kind: 'upgrade', node_id: nodeId, protocol: PROTOCOL_VERSION }));

/** Returns the change with which the first party leaves. Members refuse it unless enough of them remain. */
export const departure = ({ cluster, parties }: Stage): OperatorChange => ({
  kind: 'leave',
  node_id: nodeName(parties[0]),
  f: cluster.options.f,
});

function namespace({ random, agents }: Stage, prefix: string = random.pick(NAMESPACES)): StateOperation {
  const some = (): string[] => agents.filter(() => random.chance(0.4)).map(({ id }) => id);
  return { op: 'set_namespace', prefix, writers: some(), readers: some() };
}

/** Returns the change that protects the shared keys from some of the clients that have written them. */
export const protection = (stage: Stage): OperatorChange => asChange(namespace(stage, SHARED));

function partyShare({ random, parties, view }: Stage): StateOperation {
  const request = { op: 'set_share', party: nodeName(random.pick(parties)) } as const;
  if (random.chance(0.15)) return { ...request, ...DEFAULTS };
  if (random.chance(0.2)) return { ...request, keys: view.limits.keys + random.between(-1, 1) };
  return { ...request, ...smallLimits(random, 2, 0.4), ...(random.chance(0.3) && { clients: random.between(1, 3) }) };
}

/** The other workloads' operators need records in the pool, so a mixed schedule leaves those at their default. */
function poolShare({ random, isMixed }: Stage): StateOperation {
  const records = isMixed || random.chance(0.3) ? null : random.between(4, 20);
  return { op: 'set_share', party: POOL, ...DEFAULTS, ...smallLimits(random, 3, 0.4), records };
}

function access({ random, view }: Stage): StateOperation {
  const { closed, default_shares: defaults } = view.clients.rules;
  return { op: 'set_access', ...(random.chance(0.6) ? { closed: !closed } : { default_shares: defaults !== 'on' }) };
}

/** Returns limits whose default shares a few requests fill. The other workloads' operators must find room for their keys. */
const limits = ({ random, isMixed }: Stage): StateOperation => ({
  op: 'set_limits',
  leases: random.between(8, 30),
  ...(!isMixed && { keys: random.between(15, 50), bytes: random.between(30_000, 60_000) }),
});

function removal({ random, agents, view }: Stage): StateOperation {
  const { id } = random.pick(agents);
  return { op: view.clients.get(id)?.state === 'revoked' ? 'free_client' : 'revoke_client', id };
}

/** Draws a change of the rules for clients. */
export const ruleChange = (stage: Stage): OperatorChange =>
  asChange(
    stage.random.pick([
      namespace,
      namespace,
      partyShare,
      partyShare,
      partyShare,
      poolShare,
      access,
      access,
      limits,
      removal,
    ])(stage),
  );

/** Returns the changes that are still needed so that keys which nobody admitted can finish the schedule. */
export function reopening({ view, cluster }: Stage): OperatorChange[] {
  const { clientsMax } = cluster.committee.table;
  const records = view.clients.quotas().find(({ holder }) => holder === POOL)?.max.records ?? clientsMax;
  return [
    ...(view.clients.rules.closed ? [asChange({ op: 'set_access', closed: false })] : []),
    ...(records < clientsMax / 8 ? [asChange({ op: 'set_share', party: POOL, ...DEFAULTS })] : []),
  ];
}
