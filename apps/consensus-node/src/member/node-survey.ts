import { setTimeout as delay } from 'node:timers/promises';
import { OPERATIONS } from '@concordat/api';
import { askMembers } from '@concordat/client';
import { type NodeReport } from '@concordat/consensus';
import { type Bus } from '@concordat/nats';
import { equalBytes, fromBase64Url, type NodeId, PROTOCOL_VERSION } from '@concordat/protocol';
import { type KeyringPort, type StatusPort } from './member-port';

/** Requests a node's health. Rejects if the node does not respond. The response is not validated. */
export type AskHealth = (node: NodeId) => Promise<unknown>;

/** A node that takes longer counts as not running. Clients wait longer for the result of a check. */
const SURVEY_TIMEOUT_MS = 2_000;

/** How often, and at which interval, a check looks for the first message of a member that has just started or joined. */
const SILENCE = { looks: 20, intervalMs: 50 };

const surveyed = OPERATIONS.get_health.answer.pick({ status: true, swarm_id: true, protocol: true, public_keys: true });

/** Returns a function that requests the health over the bus. Every release serves it, also before it is a member. */
export const askHealth =
  (bus: Pick<Bus, 'request'>, swarm: string): AskHealth =>
  (node) =>
    askMembers(bus, swarm)('health', {}, { node, timeoutMs: SURVEY_TIMEOUT_MS });

/**
 * Finds out which nodes run now, with which keys and which release (Spec §7.14). It asks the nodes, because heartbeats
 * name no release and no unused key, and because their absence is noticed only after some seconds.
 */
export class NodeSurvey {
  /** Concurrent checks share the open requests, so callers cannot multiply the load on other members. */
  private readonly open = new Map<NodeId, Promise<NodeReport>>();

  constructor(
    private readonly member: StatusPort & KeyringPort,
    private readonly ask: AskHealth,
  ) {}

  /** Never rejects. */
  async reportsOf(nodes: readonly NodeId[]): Promise<ReadonlyMap<string, NodeReport>> {
    return new Map(await Promise.all(nodes.map(async (node) => [node, await this.reportOf(node)] as const)));
  }

  private async reportOf(node: NodeId): Promise<NodeReport> {
    const { member } = this;
    const view = member.swarm().members.find(({ nodeId }) => nodeId === node);
    if (view?.state === 'wrong-clock') return { unavailable: 'has a wrong clock' };
    if (node === member.nodeId) return { protocol: PROTOCOL_VERSION, publicKeys: member.publicKeys() };
    const listed = view && member.committee.member(view.member);
    const report = await this.open.getOrInsertComputed(node, () =>
      this.request(node).finally(() => this.open.delete(node)),
    );
    if ('unavailable' in report || listed === undefined) return report;
    // A node that has the listed key, but whose signed messages do not arrive, will not be heard after the change either.
    const hasListedKey = report.publicKeys.some((key) => equalBytes(key, listed.publicKey));
    if (hasListedKey && !listed.isolated && (await this.staysSilent(node)))
      return { unavailable: 'sends no signed messages' };
    return report;
  }

  private async staysSilent(node: NodeId): Promise<boolean> {
    for (let looks = 0; looks < SILENCE.looks && this.isSilent(node); looks++) await delay(SILENCE.intervalMs);
    return this.isSilent(node);
  }

  private isSilent(node: NodeId): boolean {
    return this.member.swarm().members.some(({ nodeId, executed }) => nodeId === node && executed === undefined);
  }

  private async request(node: NodeId): Promise<NodeReport> {
    try {
      const { status, swarm_id: swarmId, protocol, public_keys: keys } = surveyed.parse(await this.ask(node));
      if (swarmId !== this.member.swarmId) return { unavailable: 'runs with another genesis' };
      if (status === 'halted') return { unavailable: 'has halted' };
      return { protocol, publicKeys: keys.map(fromBase64Url) };
    } catch {
      return { unavailable: 'does not respond' };
    }
  }
}
