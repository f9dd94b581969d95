import { ApiError } from '@concordat/api';
import { view } from '@concordat/protocol';
import { type DecisionRecord } from '@concordat/records';
import { type LiveEvent } from '../events/frames';
import { LiveEvents } from '../events/live-events';
import { blockOf } from '../testing/blocks';
import { BUFFERED_BYTES_MAX, type Channel, Subscriber } from './subscriber';

/** A fixture: one subscriber, and a member that stores the decisions from `oldest` to `executed`. */
class Scene {
  readonly live = new LiveEvents();
  readonly told: string[] = [];
  readonly closed: number[] = [];
  executed = 0;
  oldest = 1;
  /** The number of executed decisions that are not yet in the store. */
  lag = 0;
  reads = 0;
  /** The last sequence that any member has executed. */
  reached = Infinity;
  /** A callback that runs in the middle of each read. */
  meanwhile: () => void = () => undefined;
  readonly channel = {
    bufferedBytes: 0,
    send: (frame: Uint8Array): Promise<void> => {
      const { type, cursor, code } = JSON.parse(new TextDecoder().decode(frame)) as Record<string, string | number>;
      this.told.push(type === 'decided' ? String(cursor) : `${String(code ?? type)}@${String(cursor ?? '')}`);
      return Promise.resolve();
    },
    close: (code: number): void => void this.closed.push(code),
  } satisfies Channel;
  readonly subscriber = new Subscriber(
    this.channel,
    {
      bounds: () => ({ executed: this.executed, oldest: this.oldest }),
      read: async (from, through) => {
        this.reads++;
        await Promise.resolve();
        this.meanwhile();
        const last = Math.min(through, this.executed - this.lag, from + 1);
        this.lag = 0;
        return Array.from({ length: Math.max(0, last - from + 1) }, (_, index) => this.record(from + index));
      },
    },
    this.live,
    (cursor) =>
      cursor <= this.reached ? Promise.resolve(true) : Promise.reject(new ApiError(400, 'FUTURE_CURSOR', '')),
  );

  /** Makes the member execute one more batch. */
  decide(): void {
    this.executed++;
    const { executed } = this;
    this.live.emit('decided', () => ({ type: 'decided', cursor: executed }), executed);
  }

  /** Resolves once the subscriber has received the decision at `cursor`. */
  async upTo(cursor: number): Promise<void> {
    while (this.subscriber.cursor < cursor) await new Promise((resolved) => setImmediate(resolved));
  }

  private record(at: number): DecisionRecord {
    return { ...blockOf(at, view(0)), view: view(0), durationsMs: [] };
  }
}

const DECIDED: readonly LiveEvent[] = ['decided'];
const range = (from: number, to: number): string[] =>
  Array.from({ length: to - from + 1 }, (_, index) => String(from + index));

describe('a subscriber to decisions', () => {
  it('receives only new decisions if it gives no cursor', () => {
    const scene = new Scene();
    scene.executed = 7;
    scene.subscriber.subscribe(DECIDED);
    scene.decide();
    scene.decide();
    expect(scene.told).toEqual(['subscribed@7', '8', '9']);
    expect(scene.reads).toBe(0);
  });

  it('receives each decision exactly once despite new decisions during catch-up', async () => {
    const scene = new Scene();
    scene.executed = 9;
    let more = 6;
    scene.meanwhile = () => {
      if (more-- > 0) scene.decide();
    };
    scene.subscriber.subscribe(DECIDED, 3);
    await scene.upTo(15);
    scene.decide();
    expect(scene.told).toEqual(['subscribed@3', ...range(4, 16)]);
  });

  it('receives only decisions after its cursor when the member is still behind that cursor', () => {
    const scene = new Scene();
    scene.executed = 3;
    scene.subscriber.subscribe(DECIDED, 5);
    for (let more = 0; more < 3; more++) scene.decide();
    expect(scene.told).toEqual(['subscribed@5', '6']);
  });

  it("receives a FUTURE_CURSOR error, followed by new decisions, if it asks to resume beyond the cluster's latest decision", async () => {
    const fresh = new Scene();
    fresh.reached = 0;
    fresh.subscriber.subscribe(DECIDED, 5);
    await new Promise((resolved) => setImmediate(resolved));
    fresh.decide();
    expect(fresh.told).toEqual(['subscribed@5', 'FUTURE_CURSOR@', '1']);
  });

  it('receives a DECISIONS_GONE error if it asks for pruned decisions, followed by the decisions that are still stored', async () => {
    const scene = new Scene();
    [scene.executed, scene.oldest] = [9, 6];
    scene.subscriber.subscribe(DECIDED, 2);
    await scene.upTo(9);
    expect(scene.told).toEqual(['subscribed@2', 'DECISIONS_GONE@', ...range(6, 9)]);
  });

  it('still receives a decision that the member had executed but not yet stored when the subscription began', async () => {
    const scene = new Scene();
    [scene.executed, scene.lag] = [1, 1];
    scene.subscriber.subscribe(DECIDED, 0);
    await scene.upTo(1);
    expect(scene.told).toEqual(['subscribed@0', '1']);
    expect(scene.reads).toBe(2);
  });

  it('receives DECISIONS_GONE for decisions skipped by a state transfer, and continues after them', async () => {
    const scene = new Scene();
    scene.subscriber.subscribe(DECIDED);
    scene.decide();
    [scene.executed, scene.oldest] = [20, 21];
    scene.decide();
    await scene.upTo(21);
    expect(scene.told).toEqual(['subscribed@0', '1', 'DECISIONS_GONE@', '21']);
  });

  it('is disconnected with a resume cursor if it reads too slowly', () => {
    const scene = new Scene();
    scene.subscriber.subscribe(DECIDED);
    scene.decide();
    scene.channel.bufferedBytes = BUFFERED_BYTES_MAX + 1;
    scene.decide();
    scene.decide();
    expect(scene.told).toEqual(['subscribed@0', '1', '2', 'TOO_SLOW@2']);
    expect(scene.closed).toEqual([4008]);
    expect(scene.live.wants('decided')).toBe(false);
  });

  it('can change its event types by subscribing again', () => {
    const scene = new Scene();
    scene.subscriber.subscribe(['threat']);
    scene.decide();
    scene.live.emit('threat', () => ({ type: 'threat' }));
    scene.subscriber.subscribe(DECIDED);
    scene.live.emit('threat', () => ({ type: 'threat' }));
    scene.decide();
    expect(scene.told).toEqual(['subscribed@0', 'threat@', 'subscribed@1', '2']);
  });
});
