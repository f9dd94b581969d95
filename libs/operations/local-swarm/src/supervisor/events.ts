import { resolve } from 'node:path';
import { commandLine, type Reporter } from '@concordat/tooling';
import { type BrokerEnd } from '../broker/broker';
import { type LivePageRequest } from '../control/live-page-handler';
import { describeEnd } from '../local-swarm';
import { type Missing, missingText, missingValue } from '../members/missing';
import { type MemberEnd } from '../processes/member-process';

const restartText = (restartInMs: number | undefined): string =>
  restartInMs === undefined ? 'it will not be restarted' : `restarting it in ${restartInMs / 1000} s`;

/** Reports that the process of a member or a guard has exited. */
export function reportProcessEnd(output: Reporter, event: 'member_ended' | 'guard_ended', end: MemberEnd): void {
  const { nodeId, pid, code, signal, restartInMs, message } = end;
  const value = { event, node_id: nodeId, pid, code, signal, restart_in_ms: restartInMs ?? null };
  const reasonSuffix = message === undefined ? '' : ` (${message})`;
  output.event(
    { ...value, reason: message ?? null },
    `${nodeId} (pid ${String(pid)}) exited: ${describeEnd(end)}${reasonSuffix}; ${restartText(restartInMs)}`,
  );
}

/** Reports that the swarm cannot start because members have halted, and that its processes keep running. */
export function reportHalted(output: Reporter, missing: readonly Missing[], folder: string): void {
  const save = commandLine('operator', 'snapshot', 'save', 'last.snapshot', '--swarm', resolve(folder));
  const advice = `The swarm cannot decide. Its members run until you stop this command, so that you can save a snapshot: ${save}`;
  output.event(
    { event: 'swarm_halted', missing: missing.map(missingValue) },
    [...missing.map(missingText), advice].join('\n'),
  );
}

/** Reports that the broker has exited. */
export function reportBrokerEnd(output: Reporter, { restartInMs }: BrokerEnd): void {
  const value = { event: 'nats_server_ended', restart_in_ms: restartInMs ?? null };
  output.event(value, `nats-server exited; ${restartText(restartInMs)}`);
}

/** Reports a request from the live page. */
export function reportPageRequest(output: Reporter, order: LivePageRequest): void {
  const text = Object.entries(order).flat().join(' ');
  output.event({ event: 'page_order', ...order }, `request from the live page: ${text}`);
}

/** Reports that a member is restarted to reach the broker through `natsUrl`, or directly if that is undefined. */
export function reportDetour(output: Reporter, node: string, natsUrl: string | undefined): void {
  const what =
    natsUrl === undefined ? 'connects directly to the broker again' : `connects to the broker through ${natsUrl}`;
  output.event({ event: 'detour', node_id: node, nats_url: natsUrl ?? null }, `${node} is restarted and ${what}`);
}
