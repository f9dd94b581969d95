import {
  createBatch,
  decodeFrame,
  decodePayload,
  encodeMessage,
  isRejection,
  OBSERVER,
  portableHash,
  wireLimits,
  type Digest,
  type Millis,
  type Sequence,
  type View,
  type NodeId,
} from '@concordat/protocol';
import type { Ledger } from '../ledger';
import type { Address, Effect } from '../replica';
import { Driver } from '../testing/driver';
import { envelopeOf, testCommittee, testLedger } from '../testing/fixtures';

const ZERO = '00'.repeat(32) as Digest;

/** Runs `act`, and returns all effects that the member emits meanwhile. */
function emitted(member: Driver, act: () => void): Effect[] {
  const found: Effect[] = [];
  const step = member.replica.step.bind(member.replica);
  member.replica.step = (event) => {
    const effects = step(event);
    found.push(...effects);
    return effects;
  };
  act();
  member.replica.step = step;
  return found;
}

const fetch = {
  kind: 'fetch',
  origin: 'node-1' as NodeId,
  view: 0 as View,
  sequence: 0 as Sequence,
  batches: [],
  viewChanges: [],
  envelopes: [],
  decided: undefined,
  snapshot: undefined,
} as const;

const status = (executed: number) =>
  ({
    kind: 'status',
    view: 0 as View,
    sequence: executed as Sequence,
    promisedView: 0 as View,
    stableSequence: 0 as Sequence,
    oldestSequence: 1 as Sequence,
    headDigest: ZERO,
    slots: [],
    waiting: [],
    viewChangesHeld: [],
    unheard: [],
  }) as const;

describe('a member under a denial-of-service attack', () => {
  it('sends a batch only once if a peer lists that batch 64 times in one FETCH request', () => {
    const member = new Driver(1);
    member.prePrepare('A');
    const effects = emitted(member, () =>
      member.from(2, {
        kind: 'fetch',
        origin: 'node-1' as NodeId,
        view: 0 as View,
        sequence: 0 as Sequence,
        batches: Array.from({ length: 64 }, () => member.digest('A')),
        viewChanges: [],
        envelopes: [],
        decided: undefined,
        snapshot: undefined,
      }),
    );
    expect(effects.filter((effect) => effect.kind === 'send')).toHaveLength(1);
  });

  it('rate-limits responses to the FETCH requests of one member', () => {
    const member = new Driver(1);
    member.prePrepare('A');
    const effects = emitted(member, () => {
      for (let i = 0; i < 100; i++)
        member.from(2, {
          kind: 'fetch',
          origin: 'node-1' as NodeId,
          view: 0 as View,
          sequence: 0 as Sequence,
          batches: [member.digest('A')],
          viewChanges: [],
          envelopes: [],
          decided: undefined,
          snapshot: undefined,
        });
    });
    expect(effects.filter((effect) => effect.kind === 'send').length).toBeLessThan(20);
  });

  it('rate-limits responses to repeated requests for the same VIEW-CHANGEs', () => {
    const member = new Driver(2);
    const prepared = Array.from({ length: 8 }, (_, i) => member.certificate('A', { sequence: i + 1 }));
    const asking = [1, 3].map((sender) => member.viewChange(sender, 1, prepared));
    for (const message of asking) member.receive(message);
    const sent = emitted(member, () => {
      for (let period = 0; period < 20; period++) {
        member.now += 50;
        for (let i = 0; i < 8; i++) member.from(0, { ...fetch, viewChanges: asking.map(({ digest }) => digest) });
      }
    }).filter((effect) => effect.kind === 'forward' && effect.message.kind === 'viewChange');
    expect(sent.length).toBeGreaterThan(0);
    // The test simulates one second. Resending must be rate-limited, because each VIEW-CHANGE can be as large as the
    // broker's maximum payload.
    expect(sent.length).toBeLessThanOrEqual(4 * asking.length);
  });

  it('applies the shared rate limit for non-voting observers when one of them fetches past decisions', () => {
    const member = new Driver(1);
    member.prePrepare('A').prepare(2, 'A').prepare(3, 'A');
    for (const sender of [0, 2, 3]) member.commit(sender, 'A');
    const stranger = member.signAs(OBSERVER, {
      ...fetch,
      origin: 'me' as NodeId,
      decided: { from: 1 as Sequence, to: 1 as Sequence },
    });
    const effects = emitted(member, () => member.receive(stranger));
    expect(effects).toContainEqual({ kind: 'supply', to: 'me', from: 1, through: 1, isObserver: true });
  });

  it('still sends missed decisions to a lagging non-voting node after many requests from non-voting nodes that lack nothing', () => {
    const member = new Driver(1);
    member.prePrepare('A').prepare(2, 'A').prepare(3, 'A');
    for (const sender of [0, 2, 3]) member.commit(sender, 'A');
    const ask = (origin: string, from: number): void => {
      const decided = { from: from as Sequence, to: 2 as Sequence };
      member.from(OBSERVER, { ...fetch, origin: origin as NodeId, decided });
    };
    const effects = emitted(member, () => {
      for (let i = 0; i < 20; i++) ask(`idle-${String(i)}`, 2);
      ask('lagging', 1);
    });
    expect(effects).toEqual([{ kind: 'supply', to: 'lagging', from: 1, through: 1, isObserver: true }]);
  });

  it('does not treat a replayed heartbeat as a sign that its sender is alive', () => {
    const member = new Driver(1);
    const recorded = member.signAs(2, status(0));
    member.receive(recorded);
    member.now += 10_000;
    const effects = emitted(member, () => member.receive(recorded));
    expect(effects).toMatchObject([{ kind: 'rejected', sender: 2, rejection: { code: 'replayed' } }]);
    expect(member.replica.state().peers).toMatchObject([{ member: 2, receivedAt: member.now - 10_000 }]);
  });

  it("does not count replayed FETCH requests against their signer's rate limit", () => {
    const member = new Driver(1);
    member.prePrepare('A');
    const recorded = Array.from({ length: 20 }, () => member.signAs(2, fetch));
    for (const message of recorded) member.receive(message);
    member.now += 1_000;
    const effects = emitted(member, () => {
      for (const message of recorded) member.receive(message);
      member.from(2, { ...fetch, batches: [member.digest('A')] });
    });
    expect(effects.filter((effect) => effect.kind === 'send')).toHaveLength(1);
  });

  it('rate-limits the PRE-PREPAREs that it resends to a peer whose heartbeats keep reporting no progress', () => {
    const member = new Driver(0, {
      committee: testCommittee(4, { checkpointInterval: 64, windowSize: 128 }),
      config: { pipelineDepth: 64, batchSize: 1 },
    });
    for (let i = 0; i < 64; i++) member.submit(envelopeOf(`c${String(i)}`));
    member.drained();
    let proposals = 0;
    for (let second = 0; second < 20; second++) {
      member.now += 50;
      proposals += emitted(member, () => member.from(2, status(0))).filter(
        (effect) => effect.kind === 'forward' && effect.message.kind === 'prePrepare',
      ).length;
    }
    expect(proposals).toBeLessThanOrEqual(2 * 64); // the limit for one second; each resent batch can be half a megabyte
  });

  it('keeps protocol state for a bounded number of sequences during catch-up, even if no CHECKPOINT message arrives', () => {
    const member = new Driver(3);
    for (let i = 1; i <= 400; i++) {
      const batch = createBatch(portableHash, 1000 as Millis, [envelopeOf(`c${String(i)}`)]);
      const certificate = {
        view: 0 as View,
        sequence: i as Sequence,
        digest: batch.digest,
        signatures: member.certificate('A').signatures,
      };
      member.from(1, { kind: 'decided', view: 0 as View, sequence: i as Sequence, batch, certificate });
    }
    expect(member.replica.state().executed).toBe(400);
    expect(member.replica.state().slots).toBeLessThanOrEqual(4 * 8);
  });

  it('still requests missed decisions from every peer that is ahead, even if a batch listed in a NEW-VIEW never arrives', () => {
    const member = new Driver(0);
    const views = [1, 2, 3].map((sender) => member.viewChange(sender, 1, [member.certificate('A')]));
    member.receive(views[0]!).receive(views[1]!).receive(views[2]!);
    member.receive(member.newView(1, views, ['A'])); // batch A never arrives
    const asked = new Set<Address>();
    member.from(1, { ...status(8), view: 1 as View, promisedView: 1 as View });
    member.from(3, { ...status(8), view: 1 as View, promisedView: 1 as View });
    const effects = emitted(member, () => {
      for (let i = 0; i < 40; i++) {
        member.now += 100;
        member.timer('status');
      }
    });
    for (const effect of effects)
      if (effect.kind === 'send' && effect.draft.kind === 'fetch' && effect.draft.decided !== undefined)
        asked.add(effect.to);
    expect([...asked].sort()).toEqual([1, 3]);
  });

  /**
   * Counts a member's requests for a snapshot offer, while a peer claims to be ahead but does not respond to fetches.
   */
  function offersAsked(isHeard: boolean): number {
    const member = new Driver(1);
    member.from(2, status(8));
    const effects = emitted(member, () => {
      for (let tick = 0; tick < 60; tick++) {
        member.now += 100;
        if (isHeard) member.from(2, status(8));
        member.timer('status');
      }
    });
    return effects.filter(
      (effect) => effect.kind === 'send' && effect.draft.kind === 'fetch' && effect.draft.snapshot !== undefined,
    ).length;
  }

  it('requests a snapshot if a live peer ignores its requests for missed decisions, but not if all peers are silent', () => {
    expect(offersAsked(false)).toBe(0);
    expect(offersAsked(true)).toBeGreaterThan(0);
  });

  it('never proposes a signed request bundle that is too large for other members to decode', () => {
    const committee = testCommittee(4, { batchRequestsMax: 4 });
    const member = new Driver(0, { committee });
    member.submit(envelopeOf('alice', { count: 5 })).drained();
    const proposals = () => member.signed.filter((message) => message.kind === 'prePrepare');
    expect(proposals()).toEqual([]);
    member.submit(envelopeOf('bob', { count: 4 })).drained();
    expect(proposals()).toHaveLength(1);
    const proposal = proposals()[0]!;
    const limits = wireLimits(committee.table);
    const frame = decodeFrame(encodeMessage(proposal), limits);
    expect(isRejection(isRejection(frame) ? frame : decodePayload(portableHash, frame, limits))).toBe(false);
  });
});

describe('exactly-once execution under attack', () => {
  const ledger = (): Ledger => testLedger();
  const run = (of: Ledger, time: number, envelope: ReturnType<typeof envelopeOf>): number[] => [
    ...of.execute((of.executed + 1) as Sequence, createBatch(portableHash, time as Millis, [envelope])).outcomes,
  ];

  it('executes a request once even if it is signed again with a later deadline', () => {
    const state = ledger();
    const first = envelopeOf('alice', { nonce: 5n, expiresAt: 60_000 });
    const retry = envelopeOf('alice', { nonce: 5n, expiresAt: 110_000 }); // same nonce, same value
    expect(run(state, 1000, first)).toEqual([0]);
    expect(run(state, 2000, retry)).toEqual([1]); // a duplicate, as expected
    run(state, 61_000, envelopeOf('bob', { expiresAt: 100_000 }));
    state.checkpoint(); // evicts alice from the client table
    expect(run(state, 62_000, retry)).not.toEqual([0]); // a replay must not be executed
  });
});
