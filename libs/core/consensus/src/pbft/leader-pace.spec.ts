import {
  createBatch,
  memberIndex,
  millis,
  portableHash,
  sequence,
  view,
  ZERO_DIGEST,
  type Envelope,
  type Verified,
} from '@concordat/protocol';
import { Driver } from '../testing/driver';
import { envelopeOf, testCommittee } from '../testing/fixtures';

const BATCH_SIZE = 100;

/** Member 3 under the leader 0. Votes take no time, so an honest leader needs only the margin of 5 ms for a batch. */
class Backup extends Driver {
  private created = 0;

  constructor(ports: { idleMs?: () => number; shortestRoundTripMs?: () => number } = {}) {
    const committee = testCommittee(4, { protocol: 2, checkpointInterval: 128, windowSize: 256 });
    super(3, { committee, config: { batchSize: BATCH_SIZE }, ports });
    this.start();
  }

  get hasLeft(): boolean {
    return this.replica.state().promisedView > 0;
  }

  get complains(): boolean {
    return this.replica
      .step({ kind: 'reconcile', ...this.moment })
      .some(
        (effect) =>
          effect.kind === 'broadcast' && effect.draft.kind === 'status' && effect.draft.viewChangesHeld.length > 0,
      );
  }

  envelope(count = 1) {
    return envelopeOf(`client ${String(this.created++)}`, { count });
  }

  /** Admits a request and sends it to the leader. */
  request(): Envelope {
    const envelope = this.envelope();
    this.submit(envelope).drained().timer('relay');
    return envelope;
  }

  /** Receives a request from another member, and returns the members to which this member forwards it. */
  forwardsOf(sender: number, envelope: Envelope): unknown[] {
    const message = this.signAs(sender, {
      kind: 'requests',
      view: view(0),
      sequence: sequence(0),
      envelopes: [envelope],
    });
    const effects = this.replica.step({ kind: 'message', message: message as Verified, ...this.moment });
    return effects.flatMap((effect) => (effect.kind === 'send' ? [effect.to] : []));
  }

  decideAfter(delayMs: number, ...envelopes: Envelope[]): this {
    this.now += delayMs;
    const batch = createBatch(portableHash, millis(this.now), envelopes);
    const slot = { view: view(0), sequence: sequence(this.replica.executed() + 1), digest: batch.digest };
    this.from(0, { kind: 'prePrepare', ...slot, batch });
    return this.from(1, { kind: 'prepare', ...slot }).from(2, { kind: 'prepare', ...slot });
  }

  serve(count: number, delayMs: number): this {
    for (let served = 0; served < count; served++) this.decideAfter(delayMs, this.request());
    return this;
  }

  status(sender: number, complains: boolean, inView = 0): this {
    return this.from(sender, {
      ...{ kind: 'status', view: view(inView), promisedView: view(inView), sequence: this.replica.executed() },
      ...{ stableSequence: sequence(0), oldestSequence: sequence(1), headDigest: ZERO_DIGEST },
      ...{ slots: [], waiting: [], unheard: [] },
      viewChangesHeld: complains ? [{ sender: memberIndex(sender), view: view(inView + 1) }] : [],
    });
  }
}

describe('a PBFT backup', () => {
  it.each([
    ['complains about a leader that stays just inside the timeout', 3, 450, {}, true],
    ['complains about many short delays', 40, 20, {}, true],
    ['accepts one long pause', 1, 1_400, {}, false],
    ['accepts a leader that is as fast as the votes', 120, 5, {}, false],
    ['accepts delays during which it works itself', 10, 450, { idleMs: () => 0 }, false],
    ['accepts a distant leader', 10, 150, { shortestRoundTripMs: () => 150 }, false],
    ['complains about a leader that imitates an excessive distance', 10, 450, { shortestRoundTripMs: () => 450 }, true],
  ])('%s', (_, count, delayMs, ports, complains) => {
    const backup = new Backup(ports).serve(count, delayMs);
    expect([backup.complains, backup.hasLeft]).toEqual([complains, false]);
  });

  it('does not let a leader save time for later delays', () => {
    expect(new Backup().serve(100, 0).serve(3, 450).complains).toBe(true);
  });

  it('does not let fast batches make up for an unfair order', () => {
    const backup = new Backup({ shortestRoundTripMs: () => 200 });
    for (let turn = 0; turn < 12; turn++) {
      const envelope = backup.request();
      for (let count = 0; count < 6; count++) backup.decideAfter(50, backup.envelope());
      backup.decideAfter(0, envelope);
    }
    expect(backup.complains).toBe(true);
  });

  it('forgets rare pauses', () => {
    const backup = new Backup();
    for (let pauses = 0; pauses < 5; pauses++) {
      backup.now += 3_000;
      expect(backup.serve(1, 400).complains).toBe(false);
    }
  });

  it.each([
    ['complains if small batches overtake its request, even while it works', 1, 5, true],
    ['complains if many full batches overtake its request, even while it works', BATCH_SIZE, 14, true],
    ['accepts that a few full batches overtake its request', BATCH_SIZE, 3, false],
  ])('%s', (_, size, batches, complains) => {
    const backup = new Backup({ idleMs: () => 0 });
    backup.request();
    for (let count = 0; count < batches; count++) backup.decideAfter(300, backup.envelope(size));
    expect(backup.complains).toBe(complains);
  });

  it('does not measure the leader by requests that the leader may lack', () => {
    const backup = new Backup();
    for (let count = 0; count < 5; count++) {
      const envelope = backup.envelope();
      expect(backup.forwardsOf(2, envelope)).toEqual([]);
      backup.decideAfter(400, envelope);
    }
    expect(backup.complains).toBe(false);
  });

  it.each([
    ["forwards a complaining member's requests, and leaves the view if they are late", 400, true],
    ["forwards a complaining member's requests, and stays if they are on time", 5, false],
  ])('%s', (_, delayMs, hasLeft) => {
    const backup = new Backup();
    for (let count = 0; count < 3; count++) {
      const envelope = backup.envelope();
      expect(backup.status(2, true).forwardsOf(2, envelope)).toEqual([0]);
      backup.decideAfter(delayMs, envelope);
    }
    expect(backup.hasLeft).toBe(hasLeft);
  });

  it("forwards a complaining member's request even if another member has relayed it first", () => {
    const backup = new Backup().status(2, true);
    const envelope = backup.envelope();
    expect([backup.forwardsOf(1, envelope), backup.forwardsOf(2, envelope)]).toEqual([[], [0]]);
  });

  it('ignores a complaint of the leader about itself', () => {
    expect(new Backup().serve(3, 450).status(0, true).hasLeft).toBe(false);
  });

  it('measures the leader by any request that has waited for two timeouts', () => {
    const backup = new Backup();
    backup.forwardsOf(0, backup.envelope());
    for (let count = 0; count < 6; count++) backup.decideAfter(400, backup.envelope());
    expect(backup.complains).toBe(true);
  });

  it('withdraws a complaint after 2 s, but a repeated one only after 20 s', () => {
    const backup = new Backup();
    for (const lengthMs of [2_000, 20_000]) {
      while (!backup.complains && backup.now < 10_000) backup.serve(1, 450);
      backup.now += lengthMs - 1;
      expect(backup.complains).toBe(true);
      backup.now++;
      expect(backup.complains).toBe(false);
    }
  });

  it('leaves the view only when more than f members complain about it at the same time', () => {
    const backup = new Backup().status(1, true).status(2, true, 4);
    expect(backup.status(1, false).status(2, true).hasLeft).toBe(false);
    expect(backup.status(1, true).hasLeft).toBe(true);
  });

  it.each([
    ['follows a member that has left because of a complaint that has just ended', 499, true],
    ['does not follow a member that leaves long after a complaint', 500, false],
  ])('%s', (_, afterMs, hasLeft) => {
    const backup = new Backup().status(1, true).status(1, false);
    backup.now += afterMs;
    expect(backup.receive(backup.viewChange(2, 1)).hasLeft).toBe(hasLeft);
  });
});
