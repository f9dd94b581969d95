import { hadFeature } from '@concordat/protocol';
import type { Keyring } from '../../operators/keyring';
import { Outbox } from '../../operators/outbox';
import { upgrades } from '../governance';
import type { Stage } from '../stage';

const ROUND_MS = 30;

/**
 * Upgrades a swarm before its first write, and then restarts a member, which finds an empty state under protocol 4.
 * The members sign system requests, because an operator's approval would change the state. Returns false if the faults
 * leave no time for this.
 */
export function upgradeEmptyState(stage: Pick<Stage, 'cluster' | 'random'>, keyring: Keyring): boolean {
  const { cluster, random } = stage;
  const { table } = cluster.committee;
  if (hadFeature(table, 'admittedClients')) return false;
  const members = table.members.map(({ publicKey }) => keyring.add(cluster.signatures.keyOf(publicKey)));
  const outbox = new Outbox(cluster, random, keyring.add());
  while (cluster.elapsedMs + ROUND_MS < cluster.options.durationMs && !cluster.failed) {
    const upgraded = cluster.correctMembers.find(
      ({ runtime }) => runtime && hadFeature(runtime.committee.table, 'admittedClients'),
    );
    // The nonces must ascend, and the outbox would shuffle the requests of one sender.
    if (outbox.backlog === 0)
      for (const change of upgrades(stage)) outbox.post(keyring.systemRequest(members, change), keyring.add());
    outbox.round();
    cluster.runUntil(cluster.elapsedMs + ROUND_MS);
    if (upgraded === undefined) continue;
    cluster.crash(upgraded.index, 1);
    return true;
  }
  return false;
}
