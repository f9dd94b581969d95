import { setTimeout as pause } from 'node:timers/promises';
import { CliError, EXIT, messageOf } from '@concordat/tooling';
import { type SwarmState } from '../folder/state-folder';
import { type LocalMember, type LocalSwarm } from '../local-swarm';
import { memberApi } from './member-api';

const VOTES_TIMEOUT_MS = 30_000;
const STEP_MS = 100;

/** A running local swarm whose members are to be changed. */
export interface ChangedSwarm {
  readonly swarm: LocalSwarm;
  readonly state: SwarmState;
  /** The bearer token, if the members require one. */
  readonly token: string | undefined;
}

/** Waits until a member is ready to vote. Rejects with a CliError on timeout. */
export async function untilItVotes({ nodeId, url }: LocalMember): Promise<void> {
  const api = memberApi(url);
  const deadlineMs = performance.now() + VOTES_TIMEOUT_MS;
  let reason = '';
  while (performance.now() < deadlineMs) {
    try {
      const { ready, reasons } = await api.call('get_readiness');
      if (ready) return;
      reason = reasons.join(', and ');
    } catch (thrown) {
      reason = messageOf(thrown);
    }
    await pause(STEP_MS);
  }
  throw new CliError(EXIT.no, 'NOT_VOTING', `${nodeId} has a new key, but does not vote with it yet: ${reason}.`);
}
