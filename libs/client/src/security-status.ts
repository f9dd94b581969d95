import type { AnswerOf } from '@concordat/api';
import type { Ask } from './ask-members';

/** What a swarm's guards know of its security. Null: whoever would know it is not there. */
export type SwarmSecurityStatus = AnswerOf<'get_security_status'>;
/** Something that happened to a swarm's security: a threat, or what was done about it. */
export type SecurityEvent = AnswerOf<'list_security_events'>['events'][number];
/** How high the greatest threat of now is. `none`: there is none. */
export type SwarmThreatLevel = SecurityEvent['level'];

/** Asks a swarm's orchestrator how secure the swarm is. Rejects when none answers. */
export const getSwarmSecurityStatus = async (ask: Ask): Promise<SwarmSecurityStatus> =>
  (await ask('protection.status')) as SwarmSecurityStatus;
