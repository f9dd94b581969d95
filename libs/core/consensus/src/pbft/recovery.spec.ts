import type { Sequence, Signed, View } from '@concordat/protocol';
import { NOTHING_RECOVERED, type DurableRecord, type Recovered } from '../replica';
import { Driver } from '../testing/driver';
import { envelopeOf } from '../testing/fixtures';

/** A driver that also collects the records that a host would have written to disk. */
class Durable extends Driver {
  private readonly decided: Recovered['decided'][number][] = [];

  constructor(self: number) {
    super(self);
    const step = this.replica.step.bind(this.replica);
    this.replica.step = (event) => {
      const effects = step(event);
      for (const effect of effects) if (effect.kind === 'commit') this.decided.push(effect.block);
      return effects;
    };
  }

  /** Returns the same member after a crash and restart. */
  restarted({ tornTail = false, decided = true }: { tornTail?: boolean; decided?: boolean } = {}): Driver {
    const of = <K extends DurableRecord['kind']>(kind: K): Extract<DurableRecord, { kind: K }>[] =>
      this.records.filter((record): record is Extract<DurableRecord, { kind: K }> => record.kind === kind);
    const state = of('state').at(-1);
    const recovered: Recovered = {
      ...NOTHING_RECOVERED,
      state: state === undefined ? undefined : { sequence: state.sequence, bytes: state.state },
      stable: of('stable').at(-1)?.certificate,
      votes: this.signed,
      batches: of('batch'),
      prepared: of('prepared').map((record) => record.certificate),
      newViews: of('newView').map((record) => record.message),
      evidence: of('evidence').map((record) => record.evidence),
      decided: decided ? this.decided.filter((block) => block.certificate.sequence > (state?.sequence ?? 0)) : [],
      tornTail,
    };
    return new Driver(this.self, { recovered });
  }
}

describe('a restarted PBFT member', () => {
  it('signs no second vote for a slot, for the same or a different proposal', () => {
    const member = new Durable(1);
    member.prePrepare('A');
    const again = member.restarted();
    expect(again.start().takeEffects()).toEqual([]);
    expect(again.prePrepare('A').takeEffects()).toEqual([]);
    const other = member.restarted();
    expect(other.prePrepare('B').takeEffects()).toEqual([]);
  });

  it('resends its original signed vote', () => {
    const member = new Durable(1);
    member.prePrepare('A');
    const again = member.restarted();
    const forwarded: Signed[] = [];
    for (const at of [2000, 2100]) {
      const status = again.signAs(2, {
        kind: 'status',
        view: 0 as View,
        sequence: 0 as Sequence,
        promisedView: 0 as View,
        stableSequence: 0 as Sequence,
        oldestSequence: 1 as Sequence,
        headDigest: again.digest('null'),
        slots: [],
        waiting: [],
        viewChangesHeld: [],
        unheard: [],
      });
      for (const effect of again.replica.step({
        kind: 'message',
        at: at as never,
        clock: at as never,
        message: status as never,
      })) {
        if (effect.kind === 'forward') forwarded.push(effect.message);
      }
    }
    expect(forwarded[0]).toBe(member.signed[0]);
  });

  it('decides a prepared batch when peers resend their COMMITs', () => {
    const member = new Durable(1);
    member.prePrepare('A').prepare(2, 'A');
    const again = member.restarted();
    again.batch('A');
    expect(again.commit(2, 'A').commit(3, 'A').takeEffects()).toEqual(['execute 1 A [0]']);
  });

  it('reports in VIEW-CHANGE the batch that it prepared before the crash', () => {
    const member = new Durable(1);
    member.prePrepare('A').prepare(2, 'A');
    const again = member.restarted();
    again.batch('A');
    expect(again.timer('progress').takeEffects()).toEqual(['leave view 0: timeout', 'viewChange 1 {0/1 A}']);
  });

  it('stays out of the view that it had left, and repeats its VIEW-CHANGE', () => {
    const member = new Durable(1);
    member.submitIgnored(envelopeOf('A')).timer('progress');
    const again = member.restarted();
    expect(again.start().takeEffects()).toEqual([
      'forward viewChange to 0',
      'forward viewChange to 2',
      'forward viewChange to 3',
    ]);
    expect(again.prePrepare('A').takeEffects()).toEqual([]);
    expect(again.replica.state()).toMatchObject({ view: 0, promisedView: 1 });
  });

  it('resumes in the last view that it entered, and continues voting on the batches re-proposed in that view', () => {
    const member = new Durable(2);
    member.prePrepare('A').prepare(1, 'A').timer('progress');
    const own = member.signed.at(-1) as Signed;
    const others = [member.viewChange(1, 1), member.viewChange(3, 1)];
    for (const message of others) member.receive(message);
    member.receive(member.newView(1, [own, ...others], ['A']));
    const again = member.restarted();
    expect(again.replica.state()).toMatchObject({ view: 1, promisedView: 1, leader: 1 });
    again.batch('A');
    expect(again.start().takeEffects()).toEqual([]);
    expect(again.prepare(3, 'A', { view: 1 }).takeEffects()).toEqual(['persist prepared', 'commit 1/1 A']);
    expect(again.prePrepare('B', { view: 0, sequence: 2 }).takeEffects()).toEqual(['reject stale_view']);
  });

  it('as leader, continues after the last sequence that it proposed', () => {
    const leader = new Durable(0);
    leader.submit(envelopeOf('A')).drained();
    const again = leader.restarted();
    again.batch('B');
    again.submit(envelopeOf('B')).drained();
    expect(again.takeEffects()).toContain('prePrepare 0/2 B');
  });

  it('rebuilds its state from the committed batches after its last snapshot, without announcing them as new decisions', () => {
    const member = new Durable(1);
    for (let sequence = 1; sequence <= 6; sequence++) {
      member.prePrepare(`X${String(sequence)}`, { sequence });
      for (const sender of [0, 2, 3]) member.commit(sender, `X${String(sequence)}`, { sequence });
    }
    const again = member.restarted();
    expect(again.start().takeEffects()).toEqual([]);
    expect(again.replica.state()).toMatchObject({
      executed: 6,
      headDigest: member.replica.state().headDigest,
      totalDecided: 6,
    });
  });

  it('starts the view-change timer for its undecided requests', () => {
    const member = new Durable(1);
    member.prePrepare('A').prepare(2, 'A');
    const again = member.restarted();
    expect(again.start().takeEffects(['start '])).toContain('start progress 500');
  });

  it('requests a view change if its write-ahead log ends in a torn write, since votes may have been lost', () => {
    const member = new Durable(1);
    member.prePrepare('A');
    const again = member.restarted({ tornTail: true });
    expect(again.start().takeEffects()).toEqual(['leave view 0: torn-log', 'viewChange 1 {}']);
    expect(again.prePrepare('B', { sequence: 2 }).takeEffects()).toEqual([]);
  });

  it('skips the view that it last requested and requests the next, if its write-ahead log ends in a torn write', () => {
    const member = new Durable(1);
    member.submitIgnored(envelopeOf('A')).timer('progress');
    const again = member.restarted({ tornTail: true });
    expect(again.start().takeEffects()).toContain('viewChange 2 {}');
    const parts = [0, 2, 3].map((sender) => again.viewChange(sender, 1));
    for (const part of parts) again.receive(part);
    again.receive(again.newView(1, parts, ['A']));
    expect(again.replica.state()).toMatchObject({ view: 0, promisedView: 2 });
  });

  it('remembers its proof that a peer equivocated, and does not report that peer again', () => {
    const member = new Durable(1);
    member.prepare(2, 'A').prepare(2, 'B');
    expect(member.replica.state().proven).toEqual([2]);
    const again = member.restarted();
    expect(again.replica.state().proven).toEqual([2]);
    again.prepare(2, 'A').prepare(2, 'B');
    expect(again.takeEffects()).toEqual([]);
    expect(again.replica.base().records.map((record) => record.kind)).toEqual(['state', 'evidence']);
  });

  it('carries its state and its pending VIEW-CHANGE over into a new write-ahead log file', () => {
    const member = new Durable(1);
    member.submitIgnored(envelopeOf('A')).timer('progress');
    const { records, votes } = member.replica.base();
    expect(records.map((record) => record.kind)).toEqual(['state']);
    expect(votes.map((message) => message.kind)).toEqual(['viewChange']);
  });
});
