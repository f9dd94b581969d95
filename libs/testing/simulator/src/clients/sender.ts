import { OBSERVER, view, type Envelope } from '@concordat/protocol';
import type { StateRequest } from '@concordat/shared-state';
import type { SimulatedKey } from '../keys/key-scheme';
import type { TrafficParts } from '../workloads/traffic';
import { nodeName } from '../world/epoch-history';

/** Members turn an envelope away while its signer has no room in the client table, so the sender must give up. */
const TRIES = 3;

/** Sends envelopes in rounds, and repeats each a few times. The checker takes their results from the log. */
export class Sender {
  private waiting: { readonly envelope: Envelope; tries: number }[] = [];

  constructor(private readonly parts: Pick<TrafficParts, 'cluster' | 'random' | 'signer'>) {}

  /** Queues an envelope of state requests and plain proposals. */
  asClient({ publicKey }: SimulatedKey, requests: readonly (StateRequest | Uint8Array)[]): Envelope {
    const envelope = this.parts.signer.sign({ kind: 'client', publicKey }, requests);
    this.waiting.push({ envelope, tries: 0 });
    return envelope;
  }

  /** Queues an envelope of a node's gateway, unless the node is no member. */
  asGateway(node: number, requests: readonly StateRequest[]): void {
    const { cluster, signer } = this.parts;
    const key = cluster.keys[node]?.in(cluster.history.epochs.newest);
    const gateway = { kind: 'gateway', nodeId: nodeName(node), acceptedView: view(0) } as const;
    if (key !== undefined) this.waiting.push({ envelope: signer.sign(gateway, requests, key), tries: 0 });
  }

  /** Queues an envelope again, if the sender has given up. */
  repeat(envelope: Envelope): void {
    if (!this.isWaiting(envelope)) this.waiting.push({ envelope, tries: 0 });
  }

  /** Returns true until an envelope has an outcome, or the sender has given up. */
  isWaiting(envelope: Envelope): boolean {
    return this.waiting.some((each) => each.envelope === envelope) && !this.parts.cluster.requests.hasOutcome(envelope);
  }

  /** Sends everything to one random member, which may be Byzantine. */
  round(): void {
    const { cluster, random } = this.parts;
    const members = cluster.members.filter(({ runtime }) => runtime !== undefined && runtime.self !== OBSERVER);
    if (members.length === 0) return;
    const { index } = random.pick(members);
    this.waiting = this.waiting.filter((each) => each.tries++ < TRIES && !cluster.requests.hasOutcome(each.envelope));
    for (const { envelope } of this.waiting) cluster.submit(index, envelope);
  }
}
