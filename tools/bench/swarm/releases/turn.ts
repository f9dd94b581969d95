import { errorMessage } from '@concordat/protocol';
import { quantile } from '../quantile';
import { timeOf } from '../timing';
import type { BuildSwarm } from './build-swarm';
import type { Caller } from './scenarios';

/** The result of one swarm's turn. */
export interface Turn {
  /** The median duration of a call, in milliseconds. */
  readonly latency: number;
  /** Requests per second. */
  readonly throughput: number;
  /** The CPU time of the members and the clients per request, in microseconds. */
  readonly cpu: number;
  /** The two parts of `cpu`. */
  readonly membersCpu: number;
  readonly clientsCpu: number;
}

/** A resumed member first does its overdue periodic work, which is not measured. */
const LEAD_IN_MS = 150;

/**
 * Runs the callers in a closed loop, and waits for their last calls. Those calls count, because a saturated swarm has
 * a large part of a short turn's requests in flight. Rejects if a call fails.
 */
export async function runCallers(
  callers: readonly Caller[],
  durationMs: number,
): Promise<{ requests: number; times: number[] }> {
  const endMs = performance.now() + durationMs;
  const times: number[] = [];
  let requests = 0;
  const loop = async (call: Caller): Promise<void> => {
    while (performance.now() < endMs) times.push(await timeOf(() => call().then((count) => (requests += count))));
  };
  const failure = (await Promise.allSettled(callers.map(loop))).find((result) => result.status === 'rejected');
  if (failure !== undefined) throw failure.reason;
  return { requests, times };
}

const measure = (swarm: BuildSwarm, callers: readonly Caller[], durationMs: number): Promise<Turn> =>
  swarm.run(async () => {
    await runCallers(callers.slice(0, 1), LEAD_IN_MS);
    const membersBeforeUs = swarm.cpuUs();
    const clientsBefore = process.cpuUsage();
    const startMs = performance.now();
    const { requests, times } = await runCallers(callers, durationMs);
    const elapsedMs = performance.now() - startMs;
    const { user, system } = process.cpuUsage(clientsBefore);
    const membersCpu = (swarm.cpuUs() - membersBeforeUs) / requests;
    const clientsCpu = (user + system) / requests;
    const throughput = (1_000 * requests) / elapsedMs;
    return { latency: quantile(times, 0.5), throughput, cpu: membersCpu + clientsCpu, membersCpu, clientsCpu };
  });

/**
 * Resumes a swarm, and measures its callers for about `durationMs`. A pause of the machine can make members refuse
 * calls, so a turn with a failed call is reported and repeated once.
 */
export const runTurn = (swarm: BuildSwarm, callers: readonly Caller[], durationMs: number): Promise<Turn> =>
  measure(swarm, callers, durationMs).catch((error: unknown) => {
    console.log(`A call to ${swarm.build.name} failed, so its turn is repeated: ${errorMessage(error)}`);
    return measure(swarm, callers, durationMs);
  });
