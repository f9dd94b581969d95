import { setTimeout as pause } from 'node:timers/promises';
import { type NodeId } from '@concordat/protocol';
import { CliError, EXIT } from '@concordat/tooling';
import { type AttackedSwarm } from './attacked-swarm';
import { healthOf } from './member-health';

const STEP_MS = 50;

/** Returns the leader according to a member other than the attacked one, or undefined if that member does not say. */
async function leaderOf(swarm: AttackedSwarm, attacked: NodeId): Promise<NodeId | undefined> {
  const witness = swarm.committee.table.members.find(({ nodeId, isolated }) => nodeId !== attacked && !isolated);
  return (await healthOf(swarm, witness?.nodeId))?.leader_node;
}

/** Makes a member the PBFT leader, by restarting the leaders before it. Rejects with a CliError if that fails. */
export async function makeLeader(
  swarm: AttackedSwarm,
  nodeId: NodeId,
  restart: (leader: NodeId) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  for (let turns = 0; turns < 3 * swarm.committee.n; turns++) {
    const leader = await leaderOf(swarm, nodeId);
    if (leader === nodeId || signal.aborted) return;
    await (leader === undefined ? pause(STEP_MS) : restart(leader));
  }
  throw new CliError(EXIT.no, 'NOT_HEALTHY', `${nodeId} did not become the leader. Choose another with --node-id.`);
}

/** Resolves with the next PBFT leader after `nodeId`, or with undefined when the signal aborts. */
export async function nextLeader(
  swarm: AttackedSwarm,
  nodeId: NodeId,
  signal: AbortSignal,
): Promise<NodeId | undefined> {
  while (!signal.aborted) {
    const leader = await leaderOf(swarm, nodeId);
    if (leader !== undefined && leader !== nodeId) return leader;
    await pause(STEP_MS);
  }
  return undefined;
}
