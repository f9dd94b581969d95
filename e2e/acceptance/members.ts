import { readdirSync, readFileSync } from 'node:fs';
import { until } from '@concordat/until';
import type { Deployment } from './deployments/deployment';

export interface MemberStatus {
  readonly node_id: string;
  readonly is_leader: boolean;
  readonly state: string;
  readonly protocol: number;
}

function processFile(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    // The process has exited.
    return '';
  }
}

/** Returns the ids of a member's processes. The test host sees only its own processes, including those in containers. */
export const processesOf = (member: string): number[] =>
  readdirSync('/proc')
    .filter((pid) => processFile(pid, 'environ').split('\0').includes(`NODE_ID=${member}`))
    .filter((pid) => processFile(pid, 'cmdline').includes('main.cjs'))
    .map(Number);

/** Suspends a member's process during `run`. A killed process would be restarted at once. */
export async function whileSuspended(member: string, run: () => Promise<void>): Promise<void> {
  expect(processesOf(member)).toHaveLength(1);
  for (const pid of processesOf(member)) process.kill(pid, 'SIGSTOP');
  try {
    await run();
  } finally {
    for (const pid of processesOf(member)) process.kill(pid, 'SIGCONT');
  }
}

/** Waits until all members are healthy, and returns their states. */
export const healthyMembers = (deployment: Deployment): Promise<readonly MemberStatus[]> =>
  until(
    'all members are healthy',
    async () => {
      const status = JSON.parse(await deployment.operator('status --json')) as { node_statuses: MemberStatus[] };
      expect(status.node_statuses.filter((member) => member.state !== 'healthy')).toEqual([]);
      return status.node_statuses;
    },
    180_000,
  );
