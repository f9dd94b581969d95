import { ATTESTED_ENVELOPES_MAX } from '@concordat/api';
import { isRecord, type NodeId } from '@concordat/protocol';

/** Requests a member's signatures on the results of envelopes. Rejects if it returns none. They are verified later. */
export type AskForGroup = (node: NodeId, envelopes: readonly string[]) => Promise<unknown>;

/** How long a member waits to catch up with the member that requests its attestation. */
export const ATTEST_WAIT_MS = 1_500;

interface Wanted {
  readonly envelope: string;
  /** The request is not repeated after this time, from `performance.now()`. */
  readonly untilMs: number;
  readonly resolve: (attestation: unknown) => void;
}

interface Peer {
  unsent: Wanted[];
  /** The number of messages without a response. */
  open: number;
  isScheduled: boolean;
}

/**
 * Combines the requests for one member's attestations into few messages (Spec §14.7). That member responds when it has
 * executed a batch with one of the first four envelopes. The early requests of a busy member wait for that response, so
 * it sends about one message for each batch.
 */
export class AttestationGroups {
  private readonly peers = new Map<NodeId, Peer>();

  constructor(
    private readonly ask: AskForGroup,
    private readonly isBusy: () => boolean,
  ) {}

  /**
   * Resolves with a member's unverified attestation, or with undefined if it returns none. `isEarly` means that this
   * member has not executed the envelope yet.
   */
  request(node: NodeId, envelope: string, isEarly: boolean): Promise<unknown> {
    const peer = this.peers.getOrInsertComputed(node, () => ({ unsent: [], open: 0, isScheduled: false }));
    return new Promise((resolve) => {
      peer.unsent.push({ envelope, untilMs: performance.now() + ATTEST_WAIT_MS, resolve });
      if (isEarly && (peer.open === 0 || peer.unsent.length >= ATTESTED_ENVELOPES_MAX)) this.send(node, peer);
      else if (!isEarly || !this.isBusy()) this.sendAfterTurn(node, peer);
    });
  }

  /** Sends an early request that still waits. The envelopes of the open message may never be executed. */
  onExecuted(node: NodeId, envelope: string): void {
    const peer = this.peers.get(node);
    if (peer?.unsent.some((wanted) => wanted.envelope === envelope) === true) this.sendAfterTurn(node, peer);
  }

  private sendAfterTurn(node: NodeId, peer: Peer): void {
    if (peer.isScheduled) return;
    peer.isScheduled = true;
    setImmediate(() => {
      peer.isScheduled = false;
      this.send(node, peer);
    });
  }

  private send(node: NodeId, peer: Peer): void {
    while (peer.unsent.length > 0) {
      const group = peer.unsent.splice(0, ATTESTED_ENVELOPES_MAX);
      const take = (response: unknown): void => this.onResponse(node, peer, group, response);
      peer.open++;
      const envelopes = group.map(({ envelope }) => envelope);
      this.ask(node, envelopes).then(take, () => take(undefined));
    }
    if (peer.open === 0 && !peer.isScheduled) this.peers.delete(node);
  }

  /** A response without a signature ends all its requests, so a faulty member cannot have a group repeated at once. */
  private onResponse(node: NodeId, peer: Peer, group: readonly Wanted[], response: unknown): void {
    const signatures: unknown = isRecord(response) ? response['signatures'] : undefined;
    const unsigned: Wanted[] = [];
    for (const [index, wanted] of group.entries()) {
      const signature: unknown = Array.isArray(signatures) ? signatures[index] : undefined;
      if (typeof signature === 'string') wanted.resolve({ node_id: node, signature });
      else unsigned.push(wanted);
    }
    const nowMs = performance.now();
    const repeated = unsigned.length < group.length ? unsigned.filter(({ untilMs }) => nowMs < untilMs) : [];
    peer.unsent.unshift(...repeated);
    for (const wanted of unsigned) if (!repeated.includes(wanted)) wanted.resolve(undefined);
    peer.open--;
    this.send(node, peer);
  }
}
