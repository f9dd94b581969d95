import type { AnswerOf } from '@concordat/api';
import { type Ask, RefusedRequest } from '../ask-members';
import { checkSurplus } from '../options/check-options';

/**
 * The security status of a swarm, as its guards report it. A field is null if the guard that provides it is
 * unavailable.
 */
export type SwarmSecurityStatus = AnswerOf<'get_security_status'>;
/** A security event: a threat, or an action that was taken in response to one. */
export type SecurityEvent = AnswerOf<'list_security_events'>['events'][number];
/** The level of the most severe current threat, or `none`. */
export type SwarmThreatLevel = SecurityEvent['level'];

/** Returns the error for a request that no orchestrator has answered. */
export const noOrchestrator = (why: string): RefusedRequest =>
  new RefusedRequest(
    503,
    'NO_ORCHESTRATOR',
    `no orchestrator responds (${why}): retry if it is still starting, or start one for this swarm with \`concordat run orchestrator\``,
  );

/**
 * Fetches the swarm's security status from the orchestrator, with a connected client or with the result of
 * `askMembers`. Rejects if no orchestrator responds.
 */
export async function getSwarmSecurityStatus(
  source: Ask | { getSwarmSecurityStatus(): Promise<SwarmSecurityStatus> },
  ...surplus: []
): Promise<SwarmSecurityStatus> {
  checkSurplus('getSwarmSecurityStatus', surplus);
  if (typeof source === 'function') return (await source('protection.status')) as SwarmSecurityStatus;
  // A JavaScript caller can pass anything.
  if (typeof (source as Partial<typeof source> | undefined)?.getSwarmSecurityStatus !== 'function')
    throw new TypeError('getSwarmSecurityStatus needs a client: call `(await connect()).getSwarmSecurityStatus()`');
  return source.getSwarmSecurityStatus();
}
