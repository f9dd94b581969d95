import { randomUUID } from 'node:crypto';
import type { SwarmClient } from '@concordat/client';
import { VALUE } from './measured-swarm';

const KIND = 'quick';

/** Immediately approves every new ticket, until `signal` is aborted. */
async function approveAll({ tickets }: SwarmClient, after: number, signal: AbortSignal): Promise<void> {
  const seen = new Set<number>();
  for await (const change of tickets.watch({ after, signal }))
    if ('ticket' in change && seen.size < seen.add(change.ticket.id).size) await tickets.vote(change.ticket, true);
}

/**
 * Sets a policy that needs the votes of all `approvers`, and lets them vote immediately. The returned function stops
 * the approvers, and waits for their last votes.
 */
export async function startApprovers(
  operator: SwarmClient,
  approvers: readonly SwarmClient[],
): Promise<() => Promise<unknown>> {
  await operator.tickets.setPolicy({
    name: KIND,
    kinds: [KIND],
    requesters: 'anybody',
    approvers: approvers.map(({ tickets }) => ({ id: tickets.id ?? '' })),
    rule: approvers.length,
    executors: [],
  });
  const { revision } = await operator.tickets.list();
  const stopping = new AbortController();
  const approving = approvers.map((approver) => approveAll(approver, revision, stopping.signal));
  return () => {
    stopping.abort();
    return Promise.all(approving);
  };
}

/** Requests a ticket, and waits until the approvers of `startApprovers` have granted it. */
export async function requestUntilGranted({ tickets }: SwarmClient): Promise<void> {
  const { state } = await tickets.wait(await tickets.request({ kind: KIND, key: randomUUID(), arguments: VALUE }));
  if (state !== 'granted') throw new Error(`a ticket is ${state}`);
}
