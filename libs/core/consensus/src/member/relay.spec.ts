import { millis, sequence, view } from '@concordat/protocol';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { Driver } from '../testing/driver';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { envelopeOf, testCommittee } from '../testing/fixtures';
import { Relay } from './relay';
import { Timeouts } from './timeouts';

function member({ self = 1, protocol = 2, config = {}, isBusy = false } = {}): Driver {
  const driver = new Driver(self, { committee: testCommittee(4, { protocol }), config, isBusy }).start();
  driver.takeEffects();
  return driver;
}

const submit = (m: Driver, name: string): Driver => m.submit(envelopeOf(name)).drained();
const after = (m: Driver, ms: number): Driver => ((m.now += ms), m);
const tick = (m: Driver, ms: number): Driver => after(m, ms).timer('status');
const decide = (m: Driver, name: string): Driver => m.prePrepare(name).prepare(2, name).prepare(3, name);
const relays = (m: Driver): string[] => m.takeEffects(['start ']).filter((told) => /requests|relay/.test(told));

const TO_LEADER = 'send requests to 0';
const TO_ALL = 'broadcast requests';

describe('a client request accepted by a member', () => {
  it('is forwarded immediately, and only to the leader', () => {
    expect(relays(submit(member(), 'A'))).toEqual([TO_LEADER]);
  });

  it('is delayed and forwarded to the leader together with others, if the member forwarded another request less than 5 ms ago', () => {
    const m = submit(member(), 'A');
    expect(relays(submit(submit(after(m, 2), 'B'), 'C'))).toEqual([TO_LEADER, 'start relay 3']);
    expect(relays(after(m, 3).timer('relay'))).toEqual([TO_LEADER, 'start relay 95']);
    expect(relays(submit(after(m, 5), 'D'))).toEqual([TO_LEADER]);
  });

  it.each([
    ['5 ms if the member is idle', false, 400, {}, 5],
    ['5 ms if a busy member decides quickly', true, 12, {}, 5],
    ['a quarter of the wait of an earlier request if the member is busy', true, 60, {}, 15],
    ['at most 25 ms', true, 400, { phaseTimeoutMs: 2_000 }, 25],
    ['less with a shorter timeout', true, 400, { phaseTimeoutMs: 400 }, 20],
  ])('waits for the next relay for %s', (_, isBusy, waitMs, config, expectedMs) => {
    const m = submit(member({ isBusy, config }), 'A');
    decide(after(m, waitMs), 'A').drained().takeEffects();
    expect(relays(submit(submit(m, 'B'), 'C'))).toEqual([TO_LEADER, `start relay ${expectedMs}`]);
  });

  it('is relayed after 5 ms while the epoch ends, even if a busy member decides slowly', () => {
    const context = contextOfEndingEpoch(new Timeouts(DEFAULT_REPLICA_CONFIG, undefined, () => true));
    const relay = new Relay(context);
    relay.add(envelopeOf('A'));
    context.at = millis(400);
    relay.onDrained();
    relay.add(envelopeOf('B'));
    context.at = millis(402);
    context.pool.takeOver(envelopeOf('B'), context.self);
    relay.onDrained();
    expect(context.drain().at(-1)).toEqual({ kind: 'startTimer', timer: 'relay', delayMs: 3 });
  });

  it('is relayed after 5 ms again when a busy member decides quickly again', () => {
    const m = submit(member({ isBusy: true }), 'A');
    submit(decide(after(m, 400), 'A').drained(), 'B');
    const second = { sequence: 2 };
    after(m, 8).prePrepare('B', second).prepare(2, 'B', second).prepare(3, 'B', second).drained().takeEffects();
    expect(relays(submit(submit(m, 'C'), 'D'))).toEqual([TO_LEADER, 'start relay 5']);
  });

  it.each<[string, (m: Driver) => unknown, string[]]>([
    ['is broadcast if the leader does not propose it within a heartbeat interval', (m) => tick(m, 100), [TO_ALL]],
    [
      'is broadcast after exactly one heartbeat interval',
      (m) => after(tick(m, 30), 70).timer('relay'),
      ['start relay 70', TO_ALL],
    ],
    ['is not broadcast before a heartbeat interval has passed', (m) => tick(m, 99), ['start relay 1']],
    ['is broadcast only once', (m) => tick(tick(m, 100), 500), [TO_ALL]],
    ['is not broadcast after it is decided', (m) => tick(decide(m, 'A'), 500), []],
    ['is not broadcast after it is proposed', (m) => tick(m.prePrepare('A'), 500), []],
    ['is broadcast when the leader skips it', (m) => tick(decide(m, 'B'), 100), [TO_ALL]],
    ['is broadcast on a view change', (m) => m.receive(m.viewChange(2, 2)).receive(m.viewChange(3, 2)), [TO_ALL]],
    [
      'is broadcast on a view change, even if it was already proposed',
      (m) => tick(m.prePrepare('A'), 100).receive(m.viewChange(2, 2)).receive(m.viewChange(3, 2)),
      [TO_ALL],
    ],
  ])('%s', (_, happen, told) => {
    const m = submit(member(), 'A');
    m.takeEffects();
    happen(m);
    expect(relays(m)).toEqual(told);
  });

  it('is broadcast to all members if the leader has not proposed it within a quarter of the view-change timeout', () => {
    const m = submit(member({ config: { statusIntervalMs: 5000 } }), 'A');
    expect(relays(after(m, 125).timer('relay'))).toEqual([TO_LEADER, 'start relay 125', TO_ALL]);
  });

  it('is broadcast in one message with other requests from the same 5 ms, if the member is a leader with a full pipeline', () => {
    const m = submit(member({ self: 0, config: { eagerDepth: 1 } }), 'A');
    for (const name of ['B', 'C', 'D']) submit(after(m, 1), name);
    expect(relays(tick(m, 99))).toEqual(['start relay 3']);
    expect(relays(after(m, 3).timer('relay'))).toEqual([TO_ALL]);
  });

  it('is broadcast immediately during a view change', () => {
    const m = member();
    m.receive(m.viewChange(2, 2)).receive(m.viewChange(3, 2));
    expect(relays(submit(m, 'A'))).toEqual([TO_ALL]);
  });

  it.each<[string, (m: Driver) => Driver]>([
    ['starts the view-change timer when it is broadcast', (m) => tick(m, 100)],
    ['starts the view-change timer when it is proposed', (m) => m.prePrepare('A')],
    [
      'starts the view-change timer when another member relays it',
      (m) => m.from(2, { kind: 'requests', view: view(0), sequence: sequence(0), envelopes: [envelopeOf('A')] }),
    ],
  ])('%s', (_, happen) => {
    const m = submit(member(), 'A');
    expect(m.takeEffects(['start '])).not.toContain('start progress 500');
    expect(happen(m).takeEffects(['start '])).toContain('start progress 500');
  });

  it('leaves a view-change timer that runs for another request unchanged when the member broadcasts it', () => {
    const m = tick(submit(member(), 'A').prePrepare('B'), 100);
    expect(m.replica.state().timer?.envelope).toBe(envelopeOf('B').id);
  });

  it.each([1, 2])(
    'starts the view-change timer and is not forwarded, if the member is the leader and proposes it immediately (protocol version %d)',
    (protocol) => {
      const m = submit(member({ self: 0, protocol }), 'A');
      expect(relays(tick(m, 100))).toEqual([]);
      expect(m.replica.state().timer?.envelope).toBe(envelopeOf('A').id);
    },
  );

  it('is broadcast by a leader that cannot propose it yet', () => {
    const busy = submit(submit(member({ self: 0, config: { eagerDepth: 1 } }), 'A'), 'B');
    expect(relays(tick(busy, 100))).toEqual([TO_ALL]);
  });
});
