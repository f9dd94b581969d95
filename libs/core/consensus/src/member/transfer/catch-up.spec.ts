import {
  NULL_DIGEST,
  SLOT_FLAGS,
  ZERO_DIGEST,
  type Digest,
  type DraftOf,
  type MemberIndex,
  type NodeId,
  type Sequence,
  type Signed,
  type SlotStatus,
  type View,
} from '@concordat/protocol';
import { Driver } from '../../testing/driver';
import { envelopeOf } from '../../testing/fixtures';

interface Standing {
  readonly view?: number;
  readonly promised?: number;
  readonly executed?: number;
  readonly stable?: number;
  readonly slots?: readonly SlotStatus[];
  readonly waiting?: readonly Digest[];
  readonly held?: readonly (readonly [sender: number, view: number])[];
}

function status({
  view = 0,
  promised = view,
  executed = 0,
  stable = 0,
  slots = [],
  waiting = [],
  held = [],
}: Standing): DraftOf<'status'> {
  return {
    kind: 'status',
    view: view as View,
    sequence: executed as Sequence,
    promisedView: promised as View,
    stableSequence: stable as Sequence,
    oldestSequence: 1 as Sequence,
    headDigest: ZERO_DIGEST,
    slots,
    waiting,
    viewChangesHeld: held.map(([sender, of]) => ({ sender: sender as MemberIndex, view: of as View })),
    unheard: [],
  };
}

/** Delivers the same STATUS twice, 100 ms apart, so that the sender appears to make no progress. */
function stuck(member: Driver, sender: number, standing: Standing): void {
  member.from(sender, status(standing));
  member.now += 100;
  member.from(sender, status(standing));
}

describe("a member's response to a peer's STATUS (a heartbeat that reports progress)", () => {
  it("resends the leader's PRE-PREPARE and COMMIT for a batch that the peer has not decided, if the responding member is the leader", () => {
    const leader = new Driver(0);
    leader.submit(envelopeOf('A')).drained();
    leader.batch('A');
    leader.prepare(1, 'A').prepare(2, 'A');
    leader.takeEffects();
    stuck(leader, 3, {});
    expect(new Set(leader.takeEffects())).toEqual(new Set(['forward commit to 3', 'forward prePrepare to 3']));
  });

  it('resends the original signed vote instead of signing again', () => {
    const member = new Driver(1);
    member.prePrepare('A');
    const own = member.signed[0] as Signed;
    const forwarded: Signed[] = [];
    for (const at of [1100, 1200]) {
      for (const effect of member.replica.step({
        kind: 'message',
        at: at as never,
        clock: at as never,
        message: member.signAs(2, status({})) as never,
      })) {
        if (effect.kind === 'forward') forwarded.push(effect.message);
      }
    }
    expect(forwarded.length).toBeGreaterThan(0);
    for (const message of forwarded) expect(message).toBe(own);
  });

  it('resends no vote for a slot that the peer has decided', () => {
    const member = new Driver(1);
    member.prePrepare('A').prepare(2, 'A');
    member.takeEffects();
    stuck(member, 2, {
      slots: [{ sequence: 1 as Sequence, flags: SLOT_FLAGS.batch | SLOT_FLAGS.prepared | SLOT_FLAGS.decided }],
    });
    expect(member.takeEffects()).toEqual([]);
  });

  it('is sent at most once for a burst of identical STATUS messages', () => {
    const member = new Driver(1);
    member.prePrepare('A');
    member.takeEffects();
    for (let i = 0; i < 100; i++) member.from(2, status({}));
    expect(member.takeEffects().length).toBeLessThanOrEqual(1);
  });

  it('forwards the current NEW-VIEW to a peer in an older view', () => {
    const leader = new Driver(1);
    leader.submit(envelopeOf('A'));
    leader.receive(leader.viewChange(2, 1)).receive(leader.viewChange(3, 1));
    leader.takeEffects();
    leader.from(0, status({ view: 0 }));
    expect(leader.takeEffects()).toContain('forward newView to 0');
  });

  it('forwards missing VIEW-CHANGEs to a peer that is changing views', () => {
    const member = new Driver(2);
    member.receive(member.viewChange(0, 1)).receive(member.viewChange(3, 1));
    member.takeEffects();
    member.from(1, status({ promised: 1, held: [[0, 1]] }));
    expect(new Set(member.takeEffects().filter((text) => text.startsWith('forward')))).toEqual(
      new Set(['forward viewChange to 1']),
    );
  });

  it('asks the peer for a client request that the member lacks, once two heartbeats have listed that request as pending', () => {
    const member = new Driver(1);
    stuck(member, 2, { waiting: [envelopeOf('A').id] });
    expect(member.takeEffects()).toEqual(['send fetch to 2']);
  });
});

describe('response to a FETCH request', () => {
  const fetch = (what: Partial<DraftOf<'fetch'>>): DraftOf<'fetch'> => ({
    kind: 'fetch',
    origin: 'node-1' as NodeId,
    view: 0 as View,
    sequence: 0 as Sequence,
    batches: [],
    viewChanges: [],
    envelopes: [],
    decided: undefined,
    snapshot: undefined,
    ...what,
  });

  it('contains the requested batches, pending requests and VIEW-CHANGEs', () => {
    const member = new Driver(1);
    member.prePrepare('A').submit(envelopeOf('B'));
    const held = member.viewChange(3, 1);
    member.receive(held);
    member.takeEffects();
    member.from(
      2,
      fetch({ batches: [member.digest('A')], envelopes: [envelopeOf('B').id], viewChanges: [held.digest] }),
    );
    expect(member.takeEffects()).toEqual(['send batch to 2', 'forward viewChange to 2', 'send requests to 2']);
  });

  it('contains the requested decisions up to the last executed sequence', () => {
    const member = new Driver(1);
    for (const sequence of [1, 2]) {
      member.prePrepare(`X${String(sequence)}`, { sequence });
      for (const sender of [0, 2, 3]) member.commit(sender, `X${String(sequence)}`, { sequence });
    }
    member.takeEffects();
    member.from(2, fetch({ decided: { from: 1 as Sequence, to: 99 as Sequence } }));
    expect(member.takeEffects()).toEqual(['supply 1..2 to 2']);
  });
});

describe('a lagging member', () => {
  it('fetches decisions from one peer after another while it makes no progress', () => {
    const member = new Driver(1);
    for (const sender of [0, 2, 3]) member.from(sender, status({ executed: 100 }));
    const asked = [
      member.timer('status').takeEffects(),
      member.timer('status').takeEffects(),
      member.timer('status').takeEffects(),
      member.timer('status').takeEffects(),
    ].flat();
    expect(asked.length).toBe(3);
    expect(new Set(asked).size).toBe(3);
  });

  it('fetches the next range of decisions as soon as the previous range is executed', () => {
    const member = new Driver(1);
    member.from(2, status({ executed: 40 }));
    member.timer('status').timer('status');
    expect(member.takeEffects()).toEqual(['send fetch to 2']);
    for (let sequence = 1; sequence <= 32; sequence++) {
      const name = `X${String(sequence)}`;
      member.from(2, {
        kind: 'decided',
        view: 0 as View,
        sequence: sequence as Sequence,
        batch: member.batch(name),
        certificate: { view: 0 as View, sequence: sequence as Sequence, digest: member.digest(name), signatures: [] },
      });
    }
    expect(member.takeEffects().filter((text) => text.startsWith('send fetch'))).toEqual(['send fetch to 2']);
  });

  it('rejects a decision far ahead of its last executed sequence', () => {
    const member = new Driver(1);
    member.from(2, {
      kind: 'decided',
      view: 0 as View,
      sequence: 1000 as Sequence,
      batch: member.batch('A'),
      certificate: { view: 0 as View, sequence: 1000 as Sequence, digest: member.digest('A'), signatures: [] },
    });
    expect(member.takeEffects()).toEqual(['reject unsolicited']);
    expect(member.replica.state().slots).toBe(0);
  });
});

describe('the back-off of requests for decisions', () => {
  const DECISIONS = 96;
  /** Returns the time at which a decision arrives that is requested from a peer at `nowMs`. */
  type Link = (peer: number, nowMs: number) => number;

  /** `aheadAt` returns the peers that report being ahead. */
  function catchUp(link: Link, aheadAt = (_nowMs: number): number[] => [0, 2, 3]) {
    const member = new Driver(1);
    const result = { elapsedMs: 0, requested: 0, offers: 0 };
    let inFlight: { peer: number; sequence: Sequence; atMs: number }[] = [];
    const step = member.replica.step.bind(member.replica);
    jest.spyOn(member.replica, 'step').mockImplementation((event) => {
      const effects = step(event);
      for (const effect of effects) {
        if (effect.kind !== 'send' || effect.draft.kind !== 'fetch') continue;
        const { from = 1, to = 0 } = effect.draft.decided ?? {};
        const peer = Number(effect.to);
        if (effect.draft.snapshot !== undefined) result.offers++;
        for (let at: number = from; at <= to; at++, result.requested++)
          inFlight.push({ peer, sequence: at as Sequence, atMs: link(peer, result.elapsedMs) });
      }
      return effects;
    });
    for (; member.replica.state().executed < DECISIONS && result.elapsedMs < 200_000; result.elapsedMs += 50) {
      member.now += 50;
      const arrived = inFlight.filter(({ atMs }) => atMs <= result.elapsedMs);
      inFlight = inFlight.filter(({ atMs }) => atMs > result.elapsedMs);
      for (const { peer, sequence } of arrived) {
        const slot = { view: 0 as View, sequence };
        const certificate = { ...slot, digest: NULL_DIGEST, signatures: [] };
        member.from(peer, { kind: 'decided', ...slot, batch: undefined, certificate });
      }
      if (result.elapsedMs % 300 === 0)
        for (const peer of aheadAt(result.elapsedMs)) member.from(peer, status({ executed: DECISIONS }));
      if (result.elapsedMs % 100 === 0) member.timer('status');
    }
    return result;
  }

  /** A link that carries one decision at a time. */
  function queue(decisionMs: number): Link {
    let freeAtMs = 0;
    return (_peer, nowMs) => (freeAtMs = Math.max(freeAtMs, nowMs) + decisionMs);
  }

  it.each([150, 400, 1000])('requests few decisions twice if each takes %i ms to arrive', (decisionMs) => {
    const { requested, elapsedMs } = catchUp(queue(decisionMs));
    expect(requested).toBeLessThan(1.5 * DECISIONS);
    expect(elapsedMs).toBeLessThan(1.5 * DECISIONS * decisionMs);
  });

  it.each([300, 1000, 3000])('requests whole ranges on a fast link with a round trip of %i ms', (roundTripMs) => {
    const { requested, elapsedMs } = catchUp((_peer, nowMs) => nowMs + roundTripMs);
    expect(elapsedMs / roundTripMs).toBeLessThan(5);
    expect(requested).toBeLessThan(1.5 * DECISIONS);
  });

  it('does not start a state transfer while decisions arrive slowly', () => {
    expect(catchUp(queue(400)).offers).toBe(0);
  });

  it('leaves a silent peer after one tick', () => {
    expect(catchUp((peer) => (peer === 0 ? Infinity : 0)).elapsedMs).toBeLessThan(800);
  });

  it('keeps a short timeout on a fast link that loses decisions, although one peer is silent', () => {
    let sent = 0;
    expect(catchUp((peer) => (peer === 0 || ++sent % 7 === 0 ? Infinity : 0)).elapsedMs).toBeLessThan(10_000);
  });

  it('asks an honest peer at once, although a silent peer has long claimed to be ahead', () => {
    const aheadAt = (nowMs: number): number[] => (nowMs < 6600 ? [0] : [0, 2]);
    expect(catchUp((peer) => (peer === 0 ? Infinity : 0), aheadAt).elapsedMs).toBeLessThan(6600 + 800);
  });

  it('leaves a peer that stays just within the timeout that an outage has caused', () => {
    const slow = queue(3000);
    const link: Link = (peer, nowMs) => {
      if (peer === 0) return slow(peer, Math.max(nowMs, 4000));
      return nowMs < 7000 ? Infinity : 0;
    };
    expect(catchUp(link).elapsedMs).toBeLessThan(20_000);
  });

  it('recovers from a lost response of the only peer that is ahead', () => {
    expect(
      catchUp(
        (_peer, nowMs) => (nowMs < 150 ? Infinity : 0),
        () => [0],
      ).elapsedMs,
    ).toBeLessThan(2000);
  });
});
