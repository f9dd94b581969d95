import type { AnswerOf } from '@concordat/api';
import { type StartWait } from '../start/start-wait';
import { memberApi } from './member-api';

type Health = AnswerOf<'get_health'>;

/** A member's name, HTTP address and process. */
export interface StartedMember {
  readonly nodeId: string;
  readonly url: string;
  readonly process: { readonly pid: number | undefined };
}

/** A member that did not reach the awaited state, with the reason. */
export interface Laggard {
  readonly nodeId: string;
  readonly reason: string;
}

/** Returns why a member is not in the awaited state yet, or undefined if it is. A rejection counts as no response. */
export type MemberCheck = (health: Health, url: string) => string | undefined | Promise<string | undefined>;

/**
 * Returns true if a member is healthy, or is degraded only because it tracks the maximum number of clients or
 * log time is ahead. Only a running swarm can recover from these conditions, so they must not make the startup fail.
 */
export function isWell(health: Health): boolean {
  const { status, clients = 0, clients_max: clientsMax = Infinity } = health;
  const isExplained = clients >= clientsMax || health.problems?.some(({ code }) => code === 'log_time_ahead') === true;
  if (status !== 'degraded' || !isExplained) return status === 'healthy';
  return health.not_voting_because === null && health.out_of_reach.length + health.byzantine_nodes.length === 0;
}

/** Awaits a healthy member. */
export const healthy: MemberCheck = (health) => (isWell(health) ? undefined : `it reports the status ${health.status}`);

/** Awaits a joining member. It reports `degraded`, because it follows the log but does not vote yet. */
export const following: MemberCheck = (health, url) =>
  health.status === 'degraded' ? undefined : healthy(health, url);

/** Returns the numbers in a member's health that grow while it starts. Views are not among them: they grow for ever. */
export const reachedBy = (health: Health | undefined): Record<string, number> =>
  health === undefined
    ? {}
    : {
        peers: health.total_nodes - health.out_of_reach.length,
        decisions: health.total_decisions,
        epoch: health.epoch,
      };

/**
 * Waits until each member has passed `check` once. Resolves with the members that had not when the start stalled.
 * Rejects when the signal of `wait` aborts.
 */
export async function untilMembersPass(
  members: readonly StartedMember[],
  check: MemberCheck,
  wait: StartWait,
): Promise<Laggard[]> {
  const laggards = new Map(members.map((member) => [member, '']));
  const poll = async (member: StartedMember): Promise<Health | undefined> => {
    const { url, process } = member;
    try {
      const health = await memberApi(url).call('get_health', {}, { timeoutMs: wait.probeTimeoutMs });
      const reason = await check(health, url);
      if (reason === undefined) laggards.delete(member);
      else laggards.set(member, reason);
      return health;
    } catch {
      laggards.set(member, process.pid === undefined ? 'its process has exited' : wait.silenceText(process.pid));
      return undefined;
    }
  };
  const remaining = (): Laggard[] => [...laggards].map(([{ nodeId }, reason]) => ({ nodeId, reason }));
  await wait.until(async () => {
    const observed = await Promise.all(
      [...laggards.keys()].map(async (member) => {
        const health = await poll(member);
        const { nodeId: name, process } = member;
        const reached = reachedBy(health);
        return { name, pid: process.pid, responds: health !== undefined, reached, unbounded: ['decisions'] };
      }),
    );
    const waitingFor = remaining().map(({ nodeId, reason }) => `${nodeId} (${reason})`);
    return { result: () => laggards.size === 0 || undefined, observed, waitingFor: waitingFor.join(', ') };
  });
  return remaining();
}
