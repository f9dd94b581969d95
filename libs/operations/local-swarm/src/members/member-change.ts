import { CliError, EXIT } from '@concordat/tooling';
import { type SwarmState } from '../folder/state-folder';
import { type LocalMember, type LocalSwarm } from '../local-swarm';
import { StartWait, type StartWaitOptions } from '../start/start-wait';
import { type MemberCheck, untilMembersPass } from './health-wait';
import { memberApi } from './member-api';

/** A running local swarm whose members are to be changed. */
export interface ChangedSwarm {
  readonly swarm: LocalSwarm;
  readonly state: SwarmState;
  /** The bearer token, if the members require one. */
  readonly token: string | undefined;
}

/** Waits until a member is ready to vote. Rejects with a CliError if its process exits, or the wait times out. */
export async function untilItVotes(member: LocalMember, options?: StartWaitOptions): Promise<void> {
  const wait = new StartWait(options);
  const votes: MemberCheck = async (_, url) => {
    const { ready, reasons } = await memberApi(url).call('get_readiness', {}, { timeoutMs: wait.probeTimeoutMs });
    return ready ? undefined : reasons.join(', and ');
  };
  const [laggard] = await untilMembersPass([member], votes, wait);
  if (laggard === undefined) return;
  const message = `${member.nodeId} has a new key, but does not vote with it yet: ${laggard.reason}.`;
  throw new CliError(EXIT.no, 'NOT_VOTING', message);
}
