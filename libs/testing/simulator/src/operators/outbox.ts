import { fromBase64Url, OBSERVER, type Envelope, type Millis, type Request } from '@concordat/protocol';
import { encodeStateRequest, type StateOperation } from '@concordat/shared-state';
import type { Random } from '../random';
import type { Cluster } from '../world/cluster';

/** A state request, or an encoded system request. */
export type Posted = StateOperation | Uint8Array;

/** A deadline that no simulated run reaches. */
const FAR_MS = 100_000;

/** Sends requests in rounds, with one envelope for each sender, and repeats each envelope until it is executed. */
export class Outbox {
  private readonly unsent = new Map<string, Posted[]>();
  private sent: Envelope[] = [];
  private readonly nonces = new Map<string, bigint>();

  /** `courier` is the key of an ordinary client, which submits what operators and members have signed. */
  constructor(
    private readonly cluster: Cluster,
    private readonly random: Random,
    private readonly courier: string,
  ) {}

  /** The number of envelopes that were sent and are not executed yet. */
  get backlog(): number {
    this.sent = this.sent.filter((envelope) => !this.cluster.requests.hasOutcome(envelope));
    return this.sent.length;
  }

  post(request: Posted, sender = this.courier): void {
    this.unsent.set(sender, [...(this.unsent.get(sender) ?? []), request]);
  }

  /** Sends everything to one random member, which may be Byzantine. The requests of a round are in random order. */
  round(): void {
    const { cluster, random } = this;
    for (const [sender, requests] of this.unsent) this.sent.push(this.envelopeOf(sender, random.shuffled(requests)));
    this.unsent.clear();
    const members = cluster.members.filter(({ runtime }) => runtime !== undefined && runtime.self !== OBSERVER);
    if (members.length === 0 || this.backlog === 0) return;
    const { index } = random.pick(members);
    for (const envelope of this.sent) cluster.submit(index, envelope);
  }

  private envelopeOf(sender: string, posted: readonly Posted[]): Envelope {
    const { signatures, queue } = this.cluster;
    const firstNonce = this.nonces.get(sender) ?? 1n;
    this.nonces.set(sender, firstNonce + BigInt(posted.length));
    const expiresAt = Math.floor(queue.now + FAR_MS) as Millis;
    const common = { priority: 'normal', proposer: '', metadata: new Uint8Array(0), expiresAt } as const;
    const requests = posted.map((each): Request =>
      'op' in each
        ? { ...common, category: 'state', value: encodeStateRequest(each) }
        : { ...common, category: 'system', value: each },
    );
    return signatures.signEnvelope({
      signer: { kind: 'client', publicKey: fromBase64Url(sender) },
      firstNonce,
      requests,
    });
  }
}
