import { setTimeout as pause } from 'node:timers/promises';
import { nativeHash } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { CliError, EXIT } from '@concordat/tooling';
import { type SwarmState } from '../folder/state-folder';
import { portsFrom } from '../processes/ports';
import { memberApi } from './member-api';

/**
 * How long to wait for leftover members. After `concordat up` is killed, its reaper process stops them within five
 * seconds.
 */
const LEFT_OVER_MAX_MS = 10_000;
const STEP_MS = 200;
const PROBE_TIMEOUT_MS = 1_000;

/**
 * Returns consecutive ports for the members, starting at `base`. If members of a recently killed run still listen on
 * them, waits until they exit. Rejects with a CliError that names a port in use.
 */
export async function memberPorts(state: SwarmState, base: number, host: string): Promise<number[]> {
  const { members, genesis } = state;
  const deadlineMs = performance.now() + LEFT_OVER_MAX_MS;
  for (;;) {
    try {
      return await portsFrom(base, members.length, host);
    } catch (thrown) {
      const id = swarmId(nativeHash, genesis);
      const ports = members.map((_, index) => base + index);
      const left = await Promise.all(ports.map((port) => isMemberOf(id, `http://${host}:${port}`)));
      const port = ports.find((_, index) => left[index]);
      if (port === undefined) throw thrown;
      if (performance.now() >= deadlineMs)
        throw new CliError(EXIT.no, 'PORT_IN_USE', leftOverText(port), { cause: thrown });
    }
    await pause(STEP_MS);
  }
}

/**
 * Waits until no member of the swarm responds at these addresses. On timeout, rejects with a CliError that names the
 * port of a remaining member.
 */
export async function untilMembersAreGone(id: string, urls: readonly string[], timeoutMs: number): Promise<void> {
  const deadlineMs = performance.now() + Math.min(timeoutMs, LEFT_OVER_MAX_MS);
  for (const url of urls) {
    while (await isMemberOf(id, url)) {
      if (performance.now() >= deadlineMs) throw new CliError(EXIT.no, 'LEFT_OVER', leftOverText(new URL(url).port));
      await pause(STEP_MS);
    }
  }
}

const leftOverText = (port: number | string): string =>
  `a member of this swarm still listens on port ${port}, left over by a \`concordat up\` that was killed: stop its process first.`;

const isMemberOf = (id: string, url: string): Promise<boolean> =>
  memberApi(url)
    .call('get_cluster_status', {}, { timeoutMs: PROBE_TIMEOUT_MS })
    .then(
      (status) => status.swarm_id === id,
      () => false,
    );
