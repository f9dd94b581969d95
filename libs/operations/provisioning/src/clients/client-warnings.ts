import { isUp, readAddresses } from '@concordat/local-swarm';
import { connectBus } from '@concordat/nats';
import { sumOf } from '@concordat/protocol';
import { defaultPoolShare, type Holdings, POOL } from '@concordat/shared-state';
import { HttpApi } from '@concordat/tooling';
import { type Sponsor } from './sponsor';

const PROBE = { timeoutMs: 2_000 };

const succeeds = (attempt: Promise<unknown>): Promise<boolean> =>
  attempt.then(
    () => true,
    () => false,
  );

/** Returns a warning if a client could avoid its role by calling a member or the local broker without credentials. */
export async function openAccessWarning(sponsor: Sponsor, dir: string): Promise<string | undefined> {
  const { route } = sponsor;
  const members = route?.servers.map((url) => ({ nodeId: url, url, ca: route.ca })) ?? sponsor.members;
  const accepted = await Promise.all(
    members.map(({ url, ca }) => succeeds(new HttpApi(url, undefined, { ca }).call('get_cluster_status', {}, PROBE))),
  );
  const open = members.filter((_, index) => accepted[index]).map(({ nodeId }) => nodeId);
  const url = (await isUp(dir)) ? readAddresses(dir)?.nats_url : undefined;
  if (url && (await succeeds(connectBus({ url, name: 'concordat party' }).then((bus) => bus.close()))))
    open.push('the broker');
  if (open.length === 0) return undefined;
  return `the role does not confine this client, because it can call ${open.join(', ')} without credentials: set API_TOKENS_FILE for each member (REQUIRE_TOKENS=true in Compose, api.allowAnonymous=false in the Helm chart), and use a broker that requires credentials.`;
}

/** The pool's limit of one resource before and after the default shares begin, and what the pool holds. */
export interface PoolCut {
  readonly resource: 'bytes' | 'keys' | 'leases';
  readonly before: number;
  readonly after: number;
  readonly used: number;
}

/**
 * Returns the limits that the next admission would lower, as one member reports them. Returns none after the first
 * admission, or if no member responds. A party has admitted its own client since the founding.
 */
export async function poolCut({ swarm, folder }: Sponsor): Promise<PoolCut[]> {
  if (folder !== undefined) return [];
  const reports = await swarm
    .withClient((member, limits) =>
      Promise.all([member.call('get_quotas', {}, limits), member.call('get_state_usage', {}, limits)]),
    )
    .catch(() => undefined);
  if (reports?.[0].default_shares !== 'after_first_client') return [];
  const [{ quotas }, { limits }] = reports;
  const pool = quotas.find(({ holder }) => holder === POOL);
  return (['bytes', 'keys', 'leases'] as const).flatMap((resource) => {
    const ofParties = quotas.filter((share) => share !== pool).map(({ max }) => max[resource]);
    const assigned = sumOf(ofParties.map((max) => max ?? 0));
    const before = limits[resource] - assigned;
    // The pool keeps its share if the operators have set it, or those of all parties.
    if (pool === undefined || (pool.max[resource] ?? before) !== before || !ofParties.includes(undefined)) return [];
    return {
      resource,
      before,
      after: defaultPoolShare(resource, limits[resource], assigned),
      used: pool.used[resource],
    };
  });
}

/** Returns a warning if the keys that nobody admitted hold more than their share, which the first admission lowers. */
export async function poolWarning({ swarm }: Sponsor): Promise<string | undefined> {
  const report = await swarm.call((clients, limits) => clients.quotas({}, limits)).catch(() => undefined);
  const pool = report?.quotas.find(({ holder }) => holder === POOL);
  const exceeded = Object.entries(pool?.used ?? {}).flatMap(([name, used]) => {
    const max = pool?.max[name as keyof Holdings] ?? Infinity;
    return used > max ? `${used} of ${max} ${name}` : [];
  });
  if (exceeded.length === 0) return undefined;
  return `keys that nobody admitted now hold more than their share (${exceeded.join(', ')}), and cannot add more: admit them with \`concordat client grant --key\`, or change the shares with \`concordat client quota\`.`;
}
