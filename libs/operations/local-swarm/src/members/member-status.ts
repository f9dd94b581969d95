import { setTimeout as pause } from 'node:timers/promises';
import { type LocalMember, type LocalSwarm } from '../local-swarm';
import { isWell } from './health-wait';
import { memberApi } from './member-api';

const STEP_MS = 100;
const PROBE_TIMEOUT_MS = 2_000;
/** How long to wait, once a quorum is ready, for members that are still starting. */
const LATE_MAX_MS = 10_000;
/**
 * How long to wait, once a quorum is ready and no member is still starting, for the ready members to connect to each
 * other.
 */
const SETTLE_MS = 1_000;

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
}

/** Queries the current status of all members. */
export const statusesOf = (swarm: LocalSwarm): Promise<LocalMemberStatus[]> =>
  Promise.all(swarm.members.map((member) => statusOf(member, swarm)));

async function statusOf(member: LocalMember, swarm: LocalSwarm): Promise<LocalMemberStatus> {
  const unreachable = { member, isWell: false, isIsolated: false, answers: false };
  try {
    const api = memberApi(member.url);
    const [{ ready, reasons }, health] = await Promise.all([
      api.call('get_readiness', {}, { timeoutMs: PROBE_TIMEOUT_MS }),
      api.call('get_health', {}, { timeoutMs: PROBE_TIMEOUT_MS }),
    ]);
    const isIsolated = health.isolated;
    if (ready) swarm.onReady(member.nodeId);
    return {
      member,
      state: ready ? 'ready' : health.votes ? 'coming' : 'out',
      isWell: isWell(health),
      isIsolated,
      answers: true,
      reason: ready ? '' : isIsolated ? 'it is isolated, because evidence proved it Byzantine' : reasons.join(', and '),
    };
  } catch {
    const deaths = swarm.deathsOf(member.nodeId);
    const there = member.process.pid === undefined ? 'its process was stopped' : 'it does not respond';
    if (deaths === undefined) return { ...unreachable, state: 'coming', reason: there };
    const isOut = deaths.count > 1 || !member.process.isToRun;
    return { ...unreachable, state: isOut ? 'out' : 'coming', reason: deaths.reason };
  }
}

const isGone = ({ state, answers }: LocalMemberStatus): boolean => state === 'out' && !answers;

/**
 * Waits until at least one member is ready, which means that a quorum exists. Then waits briefly for the remaining
 * members, and resolves with the status of all members. If `timeoutMs` passes first, or too many members have failed
 * permanently, no member in the result is `ready`. Rejects when `signal` aborts.
 */
export async function untilQuorum(
  swarm: LocalSwarm,
  options: { readonly timeoutMs: number; readonly signal: AbortSignal; readonly onReady: (count: number) => void },
): Promise<readonly LocalMemberStatus[]> {
  const startMs = performance.now();
  let quorumSinceMs: number | undefined;
  let stuckSinceMs: number | undefined;
  for (;;) {
    const statuses = await statusesOf(swarm);
    options.signal.throwIfAborted();
    const nowMs = performance.now();
    const ready = statuses.filter(({ state }) => state === 'ready');
    options.onReady(ready.length);
    quorumSinceMs = ready.length === 0 ? undefined : (quorumSinceMs ?? nowMs);
    if (statuses.every(({ isWell, state }) => isWell && state === 'ready')) return statuses;
    const isAnyoneComing = statuses.some(({ state }) => state === 'coming');
    if (quorumSinceMs !== undefined && nowMs - quorumSinceMs >= (isAnyoneComing ? LATE_MAX_MS : SETTLE_MS))
      return statuses;
    const [gone, there] = [statuses.filter(isGone), statuses.filter(({ answers }) => answers)];
    if (gone.length === statuses.length) return statuses;
    // If every member either responds or has failed permanently, no further member will start. A swarm that has no
    // quorum in that state is probably stuck.
    stuckSinceMs =
      gone.length > 0 && gone.length + there.length === statuses.length ? (stuckSinceMs ?? nowMs) : undefined;
    const isStuck = quorumSinceMs === undefined && stuckSinceMs !== undefined && nowMs - stuckSinceMs >= LATE_MAX_MS;
    if (isStuck || nowMs - startMs >= options.timeoutMs) return statuses;
    await pause(STEP_MS, undefined, { signal: options.signal });
  }
}
