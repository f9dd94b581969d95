import { POOL } from '@concordat/shared-state';
import { settle } from '../../schedules/settle';
import type { TrafficParts } from '../../workloads/traffic';
import type { Identity } from '../client-keys';
import type { Stage } from '../stage';

/** A member admits all sessions that arrive together, so execution has to refuse those beyond a quota. */
const SESSIONS_AT_ONCE = 24;

/**
 * Fills the records of a client, the pool and an operator with session keys, waits for their expiry, and opens further
 * sessions. The wait exceeds the deadlines of all other requests, so the swarm must have settled.
 */
export function outliveRecords({ cluster, random, keys, agents, view }: Stage, signer: TrafficParts['signer']): void {
  const { operators, requestLifetimeMaxMs, logTimeBoundMs } = cluster.history.epochs.newest.table;
  const openSessions = (owner: Identity): void => {
    const { index } = random.pick(cluster.correctMembers);
    for (let count = 0; count < SESSIONS_AT_ONCE; count++) {
      const session = keys.add();
      const tick = { op: 'tick', as: keys.delegation(owner, session) } as const;
      cluster.submit(index, signer.sign({ kind: 'client', publicKey: session.publicKey }, [tick]));
    }
    settle(cluster);
  };
  const client = agents.find(({ id }) => view.clients.get(id)?.state === 'admitted') ?? random.pick(agents);
  const operator = keys.add(cluster.signatures.keyOf(random.pick(operators)));
  const share = view.clients.quotas().find(({ holder }) => holder === POOL)?.max.records ?? 0;
  for (let opened = 0; opened <= share; opened += SESSIONS_AT_ONCE) openSessions(operator);
  openSessions(client);
  // After a shorter wait, only the older records have expired.
  cluster.runUntil(cluster.elapsedMs + requestLifetimeMaxMs + logTimeBoundMs + random.between(-1000, 1000));
  for (const owner of random.shuffled([client, operator])) openSessions(owner);
}
