import { type CallOptions, type SwarmClient, UnreachableError } from '@concordat/client';
import { type Changes } from '@concordat/shared-state';

// What the commands need of the client, and programs are not offered. The client is bundled with them, and the compiler checks each of these
// private names.

/** For how long no honest member can call one of the client's leases expired; 0 for one that is lost. */
export const leaseLeftMs = ({ state }: SwarmClient, lease: number): number =>
  Math.max(0, (state['leases']['kept'].get(lease)?.endMs ?? 0) - performance.now());

/** Begins a lease that nobody renews, and that outlasts the client. */
export const grantLease = async ({ state }: SwarmClient, ttlMs: number, options: CallOptions): Promise<number> =>
  (await state['order']({ op: 'grant', ttl_ms: ttlMs }, options)).lease;

/** Ends a lease that another process may have begun. Resolves with the revision. */
export const revokeLease = async ({ state }: SwarmClient, lease: number, options: CallOptions): Promise<number> =>
  (await state['order']({ op: 'revoke', lease }, options)).revision;

/** One signed answer of a watch. Unlike the changes alone, it says up to which revision there are no others. */
export function changesAfter(swarm: SwarmClient, prefix: string, after: number, timeoutMs: number): Promise<Changes> {
  const channel = swarm.state['channel'];
  const question = { of: 'keys', prefix, after } as const;
  return channel.members.insist({ startMs: performance.now(), timeoutMs, signal: undefined }, async (options) => {
    const told = await swarm.call('watch_state', { ...question, attest: true }, options);
    const answer = await channel.believe(question, told as Changes);
    if (answer.revision > after) return answer;
    throw new UnreachableError(`no member tells of the changes after revision ${after}`);
  });
}
