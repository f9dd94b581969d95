import { setTimeout as pause } from 'node:timers/promises';
import type { AnswerOf } from '@concordat/api';
import { messageOf } from '@concordat/tooling';
import { memberApi } from './member-api';

const STEP_MS = 100;
const PROBE_TIMEOUT_MS = 2_000;

/** A member's name and HTTP address. */
export interface MemberAddress {
  readonly nodeId: string;
  readonly url: string;
}

/** A member that did not become healthy in time, with its last status or error. */
export interface Laggard {
  readonly nodeId: string;
  readonly reason: string;
}

/** The options of `waitUntilHealthy`. */
export interface WaitOptions {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly onHealthy: (count: number) => void;
  /**
   * Health statuses to accept in addition to `healthy`. For example, a joining member reports `degraded`, and should
   * not have to wait until all other members are healthy.
   */
  readonly enough?: readonly string[];
}

/**
 * Returns true if a member is healthy, or is degraded only because it tracks the maximum number of clients. The member
 * frees client entries automatically, so this condition must not make the startup fail.
 */
export function isWell(health: AnswerOf<'get_health'>): boolean {
  const { status, clients = 0, clients_max: clientsMax = Infinity } = health;
  if (status !== 'degraded' || clients < clientsMax) return status === 'healthy';
  return health.not_voting_because === null && health.out_of_reach.length + health.byzantine_nodes.length === 0;
}

/**
 * Waits until all members report that they are healthy. Resolves with the members that did not within `timeoutMs`.
 * Resolves immediately when `signal` aborts.
 */
export async function waitUntilHealthy(members: readonly MemberAddress[], options: WaitOptions): Promise<Laggard[]> {
  const deadlineMs = performance.now() + options.timeoutMs;
  let healthy = 0;
  const waitFor = async ({ nodeId, url }: MemberAddress): Promise<Laggard | undefined> => {
    const api = memberApi(url);
    let reason = '';
    while (performance.now() < deadlineMs && !options.signal.aborted) {
      try {
        const health = await api.call('get_health', {}, { timeoutMs: PROBE_TIMEOUT_MS });
        const { status } = health;
        if (isWell(health) || options.enough?.includes(status) === true) {
          healthy += 1;
          options.onHealthy(healthy);
          return undefined;
        }
        reason = `it reports the status ${status}`;
      } catch (thrown) {
        reason = messageOf(thrown);
      }
      await pause(STEP_MS, undefined, { signal: options.signal }).catch(() => undefined);
    }
    return { nodeId, reason };
  };
  const outcomes = await Promise.all(members.map(waitFor));
  return outcomes.filter((outcome) => outcome !== undefined);
}
