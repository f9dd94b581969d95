import type { AnswerOf } from '@concordat/api';
import { silenceText, type StartWait } from '../start/start-wait';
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
  const { status, clients, clients_max: clientsMax } = health;
  const isExplained = clients >= clientsMax || health.problems.some(({ code }) => code === 'log_time_ahead');
  if (status !== 'degraded' || !isExplained) return status === 'healthy';
  return health.not_voting_because === null && health.out_of_reach.length + health.byzantine_nodes.length === 0;
}

/** Awaits a healthy member. */
export const healthy: MemberCheck = (health) => (isWell(health) ? undefined : `it reports the status ${health.status}`);

/** Awaits a joining member. It reports `degraded`, because it follows the log but does not vote yet. */
export const following: MemberCheck = (health, url) =>
  health.status === 'degraded' ? undefined : healthy(health, url);

/**
 * Waits until each member has passed `check` once. Resolves with the members that had not when the start timed out,
 * or when all their processes had exited. Rejects when the signal of `wait` aborts.
 */
export async function untilMembersPass(
  members: readonly StartedMember[],
  check: MemberCheck,
  wait: StartWait,
): Promise<Laggard[]> {
  const laggards = new Map(members.map((member) => [member, '']));
  const poll = async (member: StartedMember): Promise<void> => {
    const { url, process } = member;
    try {
      const health = await memberApi(url).call('get_health', {}, { timeoutMs: wait.probeTimeoutMs });
      const reason = await check(health, url);
      if (reason === undefined) laggards.delete(member);
      else laggards.set(member, reason);
    } catch {
      laggards.set(member, process.pid === undefined ? 'its process has exited' : silenceText(process.pid));
    }
  };
  const remaining = (): Laggard[] => [...laggards].map(([{ nodeId }, reason]) => ({ nodeId, reason }));
  await wait.until(async () => {
    await Promise.all([...laggards.keys()].map(poll));
    const isOver = [...laggards.keys()].every(({ process }) => process.pid === undefined);
    const waitingFor = remaining().map(({ nodeId, reason }) => `${nodeId} (${reason})`);
    return { result: () => isOver || undefined, waitingFor: waitingFor.join(', ') };
  });
  return remaining();
}
