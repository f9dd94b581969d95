import { POOL, type QuotaReport, shareUse } from '@concordat/shared-state';
import { Gauge } from 'prom-client';
import { type Meters } from './meters';

/** Creates a member's metrics for the parties' shares. No label names a client, because metrics are public. */
export function createShareMetrics({ registry }: Pick<Meters, 'registry'>) {
  const used = new Gauge({
    name: 'state_share_used_ratio',
    help: `Usage of a share divided by its limit, for each current member's party and for \`${POOL}\`; 0 without a limit. In the pool, bytes that tickets free by shrinking early count as unused.`,
    labelNames: ['party', 'limit'],
    registers: [registry],
  });
  const admitted = new Gauge({
    name: 'state_admitted_clients',
    help: "Clients that each current member's party has admitted and not yet freed.",
    labelNames: ['party'],
    registers: [registry],
  });
  return {
    clientsNearQuota: new Gauge({
      name: 'state_clients_near_quota',
      help: "Clients of this member's party that use more than 80 % of their quota of bytes or keys.",
      registers: [registry],
    }),
    clientsExpiring: new Gauge({
      name: 'state_clients_expiring',
      help: "Clients of this member's party that expire within 7 days.",
      registers: [registry],
    }),
    policiesUnsatisfiable: new Gauge({
      name: 'state_policies_unsatisfiable',
      help: 'Policies under which too few approvers can vote, for a rule or for a waiting ticket.',
      registers: [registry],
    }),
    /** Replaces all series, so that those of a party that has left disappear. */
    sample(shares: readonly QuotaReport[]): void {
      used.reset();
      admitted.reset();
      for (const { holder, resource, ratio } of shareUse(shares)) used.set({ party: holder, limit: resource }, ratio);
      for (const share of shares) if (share.holder !== POOL) admitted.set({ party: share.holder }, share.used.clients);
    },
  };
}
