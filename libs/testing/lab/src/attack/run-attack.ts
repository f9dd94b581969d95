import { setTimeout as pause } from 'node:timers/promises';
import { type StoredKey } from '@concordat/crypto';
import { type Detours } from '@concordat/local-swarm';
import { type NodeId } from '@concordat/protocol';
import { CliError, EXIT } from '@concordat/tooling';
import { AttackObserver, waitForNoThreats, type Observation } from './attack-observer';
import { type AttackedSwarm } from './attacked-swarm';
import { type Attack } from './attacks';
import { openFilteringLink, type MessageFilter } from './filtering-link';
import { type ForgeryAttack } from './forgeries';
import { makeLeader, nextLeader } from './leadership';
import { LivenessProbe, type ProbeReport } from './liveness-probe';
import { healthOf } from './member-health';
import { type NetworkFault } from './network-faults';
import { StolenKey } from './stolen-key';

/** The attack to run, the members to use for it, and its strength and duration. */
export interface AttackPlan {
  readonly attack: Attack;
  readonly members: readonly { readonly nodeId: NodeId; readonly key: StoredKey }[];
  /** A number in (0, 1]. */
  readonly strength: number;
  readonly durationMs: number;
  /** True to stop the attack once the orchestrator has responded and, if it is provable, its members are isolated. */
  readonly untilAnswered: boolean;
}

/** The dependencies and callbacks of an attack, apart from the broker connection. */
export interface AttackContext {
  readonly natsUrl: string;
  /**
   * Reconnects members to the broker through the given proxy URLs. The members connect directly again when the
   * attacking process exits.
   */
  readonly detour: (detours: Detours) => Promise<unknown>;
  /** Stops the attack early. */
  readonly signal: AbortSignal;
  /** Called when the attack starts. */
  readonly onBegin: () => void;
  readonly onRemark: (remark: Observation) => void;
}

/** The result of an attack. */
export interface AttackOutcome {
  /** The first observation of each kind. */
  readonly first: ReadonlyMap<Observation['kind'], Observation>;
  readonly decisions: ProbeReport;
  /** The attack's members that are isolated at its end, according to the verified member table. */
  readonly isolated: readonly NodeId[];
}

const STEP_MS = 50;
const HEALTHY_WITHIN_MS = 30_000;

/**
 * Runs an attack and observes how the swarm and the guards react. Rejects with a CliError if a member cannot be
 * reconnected through the proxy.
 */
export async function runAttack(
  swarm: AttackedSwarm,
  { attack, members, strength, durationMs, untilAnswered }: AttackPlan,
  context: AttackContext,
): Promise<AttackOutcome> {
  const nodeIds = members.map(({ nodeId }) => nodeId);
  // With HotStuff, every member leads in turn.
  const leader = attack.leads === true && swarm.committee.table.engine === 'pbft' ? nodeIds[0] : undefined;
  const prepared =
    'lying' in attack
      ? prepareForgery(swarm, members, attack.lying, strength)
      : await prepareNetworkFault(swarm, { nodeIds, leader }, attack.networkFault, strength, context);
  await waitForNoThreats(swarm, attack.threats, context.signal);
  const answered = new AbortController();
  const observer = new AttackObserver(swarm, { members: nodeIds, threats: attack.threats }, context.onRemark);
  // The first response to a provable attack is usually `watch-closely`. Isolation takes longer, because the members
  // must decide it and begin a new epoch.
  const isAnswered = (): boolean =>
    observer.first.has(leader === undefined ? 'response' : 'replacement') &&
    (attack.provable !== true || isolatedAmong(swarm, nodeIds).length === nodeIds.length);
  const probe = new LivenessProbe(swarm, nodeIds);
  context.onBegin();
  prepared.begin();
  const poll = setInterval(() => {
    if (untilAnswered && isAnswered()) answered.abort();
  }, STEP_MS);
  const signal = AbortSignal.any([context.signal, answered.signal]);
  const replacement = leader && nextLeader(swarm, leader, signal).then((next) => next && observer.onNewLeader(next));
  await pause(durationMs, undefined, { signal }).catch(() => undefined);
  answered.abort();
  await replacement;
  clearInterval(poll);
  prepared.end();
  const decisions = await probe.stop();
  observer.stop();
  await prepared.cleanUp();
  if (attack.provable === true) await swarm.catchUp();
  return { first: observer.first, decisions, isolated: isolatedAmong(swarm, nodeIds) };
}

const isolatedAmong = ({ committee }: AttackedSwarm, nodeIds: readonly NodeId[]): NodeId[] =>
  nodeIds.filter((id) => committee.table.members.some(({ nodeId, isolated }) => isolated && nodeId === id));

/** An attack that is ready to start. */
interface PreparedAttack {
  readonly begin: () => void;
  readonly end: () => void;
  /** Restores the swarm to its state before the attack. */
  readonly cleanUp: () => Promise<void>;
}

function prepareForgery(
  swarm: AttackedSwarm,
  members: AttackPlan['members'],
  lying: ForgeryAttack,
  strength: number,
): PreparedAttack {
  const keys = members.map(({ nodeId, key }) => new StolenKey(nodeId, key, swarm));
  let stop = (): void => undefined;
  return {
    begin: () => {
      stop = lying(keys, strength);
    },
    end: () => stop(),
    cleanUp: () => Promise.resolve(),
  };
}

/**
 * Reconnects the attacked members to the broker through a proxy. The proxy drops or delays messages only while the
 * attack runs.
 */
async function prepareNetworkFault(
  swarm: AttackedSwarm,
  { nodeIds, leader }: { readonly nodeIds: readonly NodeId[]; readonly leader: NodeId | undefined },
  networkFault: NetworkFault,
  strength: number,
  { natsUrl, detour, signal }: AttackContext,
): Promise<PreparedAttack> {
  const passAll: MessageFilter = () => 0;
  let filter = passAll;
  const link = await openFilteringLink(natsUrl, (direction, subject) => filter(direction, subject));
  const reroute = async (url: string | null, rerouted = nodeIds): Promise<void> => {
    await detour(Object.fromEntries(rerouted.map((nodeId) => [nodeId, url])));
    await Promise.all(rerouted.map((nodeId) => untilHealthy(swarm, nodeId, signal)));
  };
  try {
    await reroute(link.url);
    if (leader !== undefined) await makeLeader(swarm, leader, (earlier) => reroute(null, [earlier]), signal);
  } catch (thrown) {
    link.close();
    throw thrown;
  }
  return {
    begin: () => {
      filter = networkFault(strength, { random: Math.random, nowMs: () => performance.now() });
    },
    end: () => {
      filter = passAll;
    },
    cleanUp: () => reroute(null).finally(() => link.close()),
  };
}

/** A restarted member responds before it has heard from a quorum, and refuses proposals until then. */
async function untilHealthy(swarm: AttackedSwarm, nodeId: NodeId, signal: AbortSignal): Promise<void> {
  const deadlineMs = performance.now() + HEALTHY_WITHIN_MS;
  while (!signal.aborted) {
    const health = await healthOf(swarm, nodeId);
    if (health !== undefined && health.status !== 'partitioned') return;
    if (performance.now() > deadlineMs)
      throw new CliError(EXIT.no, 'NOT_HEALTHY', `${nodeId} was restarted and did not become healthy.`);
    await pause(STEP_MS, undefined, { signal }).catch(() => undefined);
  }
}
