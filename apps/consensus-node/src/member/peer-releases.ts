import { VERSION } from '@concordat/api';
import { type Bus } from '@concordat/nats';
import { type StatusPort } from './member-port';
import { peerHealth, REQUEST_INTERVAL_MS } from './peer-health';

const RELEASE = /^\d{1,4}\.\d{1,4}\.\d{1,4}(?:[-+][\w.+-]{1,32})?$/;

/** Learns which release each member runs, while their states differ. A peer that goes down keeps its last release. */
export class PeerReleases {
  private readonly releases = new Map<string, string>();
  private dueMs = -Infinity;

  constructor(
    private readonly member: StatusPort,
    private readonly bus: Pick<Bus, 'request'>,
  ) {}

  /** Returns the release that a member last reported, if any. */
  of(node: string): string | undefined {
    return node === this.member.nodeId ? VERSION : this.releases.get(node);
  }

  /** Sends the requests that are due. Call this periodically. */
  check(): void {
    const { member } = this;
    const { split, members } = member.swarm();
    if (split === undefined || member.monotonicMs() < this.dueMs) return;
    this.dueMs = member.monotonicMs() + REQUEST_INTERVAL_MS;
    for (const { nodeId } of members) if (nodeId !== member.nodeId) void this.request(nodeId);
  }

  private async request(node: string): Promise<void> {
    const { release } = (await peerHealth(this.bus, this.member.genesis.swarm, node)) ?? {};
    if (typeof release === 'string' && RELEASE.test(release)) this.releases.set(node, release);
  }
}
