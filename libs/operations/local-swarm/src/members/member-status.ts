import { type AnswerOf } from '@concordat/api';
import { type LocalMember, type LocalSwarm } from '../local-swarm';
import { silenceText, type StartWait } from '../start/start-wait';
import { isWell } from './health-wait';
import { memberApi } from './member-api';

const PROBE_TIMEOUT_MS = 2_000;

/** The status of a member of a local swarm. */
export interface LocalMemberStatus {
  readonly member: LocalMember;
  /**
   * `ready`: the member participates. `coming`: the member is expected to become ready. `out`: the member does not
   * participate, and waiting will not help.
   */
  readonly state: 'ready' | 'coming' | 'out';
  /** True if the member reports no problem with itself or its peers. */
  readonly isWell: boolean;
  /** True if the swarm has isolated the member, so that its votes do not count. */
  readonly isIsolated: boolean;
  /** True if the member is running and responds. */
  readonly answers: boolean;
  /** The reason why the member is not participating. Empty if it is ready. */
  readonly reason: string;
  readonly health?: AnswerOf<'get_health'>;
}

/** Queries the current status of all members. During a start, `wait` adapts the timeout to the machine's speed. */
export const statusesOf = (swarm: LocalSwarm, wait?: StartWait): Promise<LocalMemberStatus[]> =>
  Promise.all(swarm.members.map((member) => statusOf(member, swarm, wait)));

async function statusOf(member: LocalMember, swarm: LocalSwarm, wait?: StartWait): Promise<LocalMemberStatus> {
  const unreachable = { member, isWell: false, isIsolated: false, answers: false };
  try {
    const api = memberApi(member.url);
    const timeoutMs = wait?.probeTimeoutMs ?? PROBE_TIMEOUT_MS;
    const [{ ready, reasons }, health] = await Promise.all([
      api.call('get_readiness', {}, { timeoutMs }),
      api.call('get_health', {}, { timeoutMs }),
    ]);
    const isIsolated = health.isolated;
    if (ready) swarm.onReady(member.nodeId);
    return {
      member,
      state: ready ? 'ready' : health.votes && !isHalted({ health }) ? 'coming' : 'out',
      isWell: isWell(health),
      isIsolated,
      answers: true,
      reason: ready ? '' : isIsolated ? 'it is isolated, because evidence proved it Byzantine' : reasons.join(', and '),
      health,
    };
  } catch {
    const deaths = swarm.deathsOf(member.nodeId);
    const { pid } = member.process;
    const there =
      pid === undefined ? 'its process was stopped' : wait === undefined ? 'it does not respond' : silenceText(pid);
    if (deaths === undefined) return { ...unreachable, state: 'coming', reason: there };
    const isOut = deaths.count > 1 || !member.process.isToRun;
    return { ...unreachable, state: isOut ? 'out' : 'coming', reason: deaths.reason };
  }
}

/** Returns true if a member's process has exited repeatedly, or will not be restarted. */
export const isGone = ({ state, answers }: Pick<LocalMemberStatus, 'state' | 'answers'>): boolean =>
  state === 'out' && !answers;

/** Returns true if a member is running, but has stopped executing, or knows that the members' states differ. */
export const isHalted = ({ health }: Pick<LocalMemberStatus, 'health'>): boolean =>
  health?.status === 'halted' || health?.problems.some(({ code }) => code === 'states_differ') === true;
