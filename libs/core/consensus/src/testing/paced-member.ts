import {
  createBatch,
  millis,
  portableHash,
  sequence,
  ZERO_DIGEST,
  type Batch,
  type Envelope,
} from '@concordat/protocol';
import { Driver } from './driver';
import { envelopeOf, testCommittee } from './fixtures';

/** A PBFT member that hears from its peers while time passes. With a round trip of 10 ms, a request may take 30 ms. */
export class PacedMember extends Driver {
  /** The peers that send STATUS. */
  running = [0, 1, 2, 3].filter((member) => member !== this.self);
  private created = 0;

  constructor(self: number, ports: { idleMs?: () => number } = {}) {
    const committee = testCommittee(4, { protocol: 2, checkpointInterval: 1024, windowSize: 2048 });
    super(self, { committee, ports: { roundTripMs: () => 10, ...ports } });
    this.start();
  }

  get promisedView(): number {
    return this.replica.state().promisedView;
  }

  /** Lets time pass, and then delivers a STATUS from each running peer. */
  pass(ms: number): this {
    for (let leftMs = ms; leftMs > 0; leftMs -= 100) {
      this.now += Math.min(100, leftMs);
      const { view, executed } = this.replica.state();
      for (const sender of this.running)
        this.from(sender, {
          ...{ kind: 'status', view, promisedView: view, sequence: executed, headDigest: ZERO_DIGEST },
          ...{ stableSequence: sequence(0), oldestSequence: sequence(1) },
          ...{ slots: [], waiting: [], unheard: [], viewChangesHeld: [] },
        });
    }
    return this;
  }

  /** Admits a request, and sends it to the leader or proposes it. */
  request(): Envelope {
    const envelope = envelopeOf(`client ${String(this.created++)}`);
    this.submit(envelope).drained().timer('relay');
    return envelope;
  }

  /** As a backup, receives a proposal of these envelopes, and the votes that decide it. */
  decide(...envelopes: Envelope[]): this {
    const { view, executed, leader } = this.replica.state();
    const batch = createBatch(portableHash, millis(this.now), envelopes);
    this.from(leader, { kind: 'prePrepare', view, sequence: sequence(executed + 1), digest: batch.digest, batch });
    return this.votesFor(batch);
  }

  /** Receives the PREPAREs of the other backups for the next sequence. */
  votesFor({ digest }: Pick<Batch, 'digest'>): this {
    const { view, executed, leader } = this.replica.state();
    for (const sender of this.committee.voters)
      if (sender !== leader && sender !== this.self)
        this.from(sender, { kind: 'prepare', view, sequence: sequence(executed + 1), digest });
    return this;
  }

  /** As a backup, sends one request after the other, each of which the leader proposes after `delayMs`. */
  serve(count: number, delayMs: number): this {
    for (let served = 0; served < count && this.promisedView === this.replica.state().view; served++) {
      const envelope = this.request();
      this.pass(delayMs).decide(envelope);
    }
    return this;
  }
}
