import { type Bus } from '@concordat/nats';
import { type Problem } from '@concordat/service';
import { type StatusPort } from './member-port';
import { peerHealth, REQUEST_INTERVAL_MS } from './peer-health';

/** The maximum number of requests per periodic check. */
const REQUESTS_MAX = 4;
const SWARM_ID = /^[0-9a-f]{64}$/;

interface Peer {
  dueMs: number;
  /** The result of the last request. `responded` means that the response showed no different genesis. */
  finding: 'unknown' | 'silent' | 'responded' | 'mismatch';
}

/**
 * Detects peers that run with another genesis. Every signature covers the swarm id, which is the hash of the genesis, so
 * such a peer looks unreachable. This class requests the swarm id from each unreachable peer.
 *
 * The responses are not signed. They are therefore used only in messages for the operator, and never for a peer whose
 * signed heartbeats arrive.
 */
export class GenesisWatch {
  private peers = new Map<string, Peer>();

  constructor(
    private readonly member: StatusPort,
    private readonly bus: Pick<Bus, 'request' | 'status'>,
  ) {}

  /** Sends the requests that are due. Call this periodically. */
  check(): void {
    const nowMs = this.member.monotonicMs();
    const dueMs = nowMs + REQUEST_INTERVAL_MS;
    const unreachable = this.bus.status() === 'connected' ? this.unreachable() : [];
    this.peers = new Map(unreachable.map((node) => [node, this.peers.get(node) ?? { dueMs, finding: 'unknown' }]));
    const due = [...this.peers].filter(([, peer]) => peer.dueMs <= nowMs).sort(([, a], [, b]) => a.dueMs - b.dueMs);
    for (const [node, peer] of due.slice(0, REQUESTS_MAX)) {
      peer.dueMs = dueMs;
      void this.request(node).then((finding) => (peer.finding = finding));
    }
  }

  problems(): readonly Problem[] {
    const { nodeId, swarmId, genesis } = this.member;
    const others = this.member.swarm().members.filter((view) => view.nodeId !== nodeId).length;
    const mismatched = this.peersWith('mismatch');
    if (mismatched.length > 0) {
      const outliers = mismatched.length > others / 2 ? nodeId : mismatched.join(', ');
      const message =
        `the genesis of ${nodeId} (swarm id ${swarmId}) differs from the genesis reported by ${mismatched.join(', ')}, ` +
        `so they reject each other's signatures: check GENESIS_FILE, first on ${outliers}`;
      return [{ code: 'genesis_mismatch', message }];
    }
    if (others === 0 || this.peersWith('silent').length < others) return [];
    const message =
      'no other member responds through the broker: check that the members are running, that their NATS servers are ' +
      `connected, and that their genesis also names the swarm ${genesis.swarm}`;
    return [{ code: 'no_peer_responds', message }];
  }

  private peersWith(finding: Peer['finding']): readonly string[] {
    return this.unreachable().filter((node) => this.peers.get(node)?.finding === finding);
  }

  private unreachable(): readonly string[] {
    const { members } = this.member.swarm();
    return members.filter(({ state }) => state === 'unreachable').map(({ nodeId }) => nodeId);
  }

  private async request(node: string): Promise<Peer['finding']> {
    const health = await peerHealth(this.bus, this.member.genesis.swarm, node);
    if (health === undefined) return 'silent';
    const id = health['swarm_id'];
    return typeof id === 'string' && SWARM_ID.test(id) && id !== this.member.swarmId ? 'mismatch' : 'responded';
  }
}
