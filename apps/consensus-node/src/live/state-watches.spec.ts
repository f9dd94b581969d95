import { setImmediate as aTurn } from 'node:timers/promises';
import { errorReply } from '@concordat/api';
import { nativeHash } from '@concordat/crypto';
import { clientId } from '@concordat/protocol';
import { type Change, encodeStateRequest, type StateRequest } from '@concordat/shared-state';
import { pastDecisions } from '../api/past-decisions';
import { FakeMember, OPERATOR } from '../testing/fake-member';
import { PROGRESS_EVERY_MS, StateWatches, WATCHES_MAX, watchRequest } from './state-watches';
import { BUFFERED_BYTES_MAX, type Channel, Subscriber } from './subscriber';

interface Told {
  readonly type: string;
  readonly watch_id?: number;
  readonly revision?: number;
  readonly changes?: readonly Change[];
}

const BY_OPERATOR = {
  signer: { kind: 'client', publicKey: OPERATOR.publicKey },
  signerKey: `c:${clientId(nativeHash, OPERATOR.publicKey)}`,
} as const;
/** A value so large that three of them fill a frame. */
const LARGE = 'x'.repeat(60_000);

/** A fixture: a member with the real shared state, and one client connection. */
class Scene {
  readonly member = new FakeMember();
  readonly told: Told[] = [];
  readonly closed: number[] = [];
  /** Callbacks that each complete one pending send. While this field is undefined, sends complete immediately. */
  unsent: (() => void)[] | undefined;
  readonly channel = {
    bufferedBytes: 0,
    send: (frame: Uint8Array): Promise<void> => {
      this.told.push(JSON.parse(new TextDecoder().decode(frame)) as Told);
      return new Promise((left) => (this.unsent === undefined ? left() : void this.unsent.push(left)));
    },
    close: (code: number): void => void this.closed.push(code),
  } satisfies Channel;
  private readonly subscriber = new Subscriber(this.channel, pastDecisions(this.member, 1), this.member.live);
  readonly watches = new StateWatches({
    member: this.member,
    subscriber: this.subscriber,
    refuse: (thrown, about) => this.subscriber.sendFrame({ type: 'error', ...errorReply(thrown).body.error, ...about }),
  });

  watch(fields: object = {}): void {
    this.watches.watch(watchRequest.parse(fields), {});
  }

  /** Makes the member execute one batch. */
  execute(...requests: readonly StateRequest[]): void {
    const { state } = this.member.sharing;
    for (const request of requests) state.executorOf(BY_OPERATOR, 0)(encodeStateRequest(request));
    state.endBatch();
    this.member.shared.look();
  }

  put(key: string, value = ''): void {
    this.execute({ op: 'put', key, value });
  }

  revisions(id = 1): number[] {
    const frames = this.told.filter(({ watch_id: of }) => of === id);
    return frames.flatMap(({ changes = [] }) => changes.map(({ revision }) => revision));
  }

  /** Waits until the condition is true. Only the test's timeout limits the wait. */
  async until(holds: () => boolean): Promise<void> {
    while (!holds()) await aTurn();
  }

  async upTo(revision: number, id = 1): Promise<void> {
    await this.until(() => this.revisions(id).includes(revision));
  }
}

const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, at) => from + at);
const refusal = (code: string): unknown => expect.objectContaining({ code });

describe('key watches on a WebSocket connection', () => {
  let scene: Scene;
  beforeEach(() => (scene = new Scene()));
  afterEach(() => scene.member.shared.stop());

  it('report only new changes to keys with the watched prefix if no start revision is given', async () => {
    scene.put('a/old');
    scene.watch({ prefix: 'a/' });
    scene.put('b/other');
    scene.execute({ op: 'put', key: 'a/new', value: 'v' }, { op: 'delete', key: 'a/old' });
    await scene.upTo(4);
    expect(scene.told).toMatchObject([
      { type: 'watching', watch_id: 1, revision: 1 },
      { type: 'changes', watch_id: 1, revision: 4, changes: [{ kind: 'put', value: 'v' }, { kind: 'delete' }] },
    ]);
  });

  it('continue after the last change of a full frame', async () => {
    for (let key = 0; key < 5; key++) scene.put(`k${key}`, LARGE);
    scene.watch({ after: 0 });
    await scene.upTo(1);
    scene.put('last');
    await scene.upTo(6);
    expect(scene.revisions()).toEqual(range(1, 6));
  });

  it('deliver each change exactly once despite writes during catch-up', async () => {
    for (let key = 0; key < 10; key++) scene.put(`k${key}`, LARGE);
    scene.watch({ after: 2 });
    for (let key = 0; key < 10; key++) {
      scene.put(`k${key}`, LARGE);
      await aTurn();
    }
    await scene.upTo(20);
    scene.put('last');
    await scene.upTo(21);
    expect(scene.revisions()).toEqual(range(3, 21));
  });

  it('send only changes after the requested revision when the member is still behind it', async () => {
    scene.watch({ after: 2 });
    for (const key of 'abc') scene.put(key);
    await scene.upTo(3);
    expect(scene.revisions()).toEqual([3]);
  });

  it("replay old changes at the client's reading speed, without disconnecting it", async () => {
    for (let key = 0; key < 9; key++) scene.put(`k${key}`, LARGE);
    scene.unsent = [];
    scene.watch({ after: 0 });
    scene.channel.bufferedBytes = BUFFERED_BYTES_MAX + 1;
    for (const revision of [3, 6, 9]) {
      await scene.upTo(revision);
      await aTurn();
      await aTurn();
      expect(scene.revisions().at(-1)).toBe(revision);
      scene.unsent.at(-1)?.();
    }
    expect(scene.closed).toEqual([]);
  });

  it('disconnect a client that cannot keep up with new changes', async () => {
    scene.put('old');
    scene.watch({ after: 0 });
    await scene.upTo(1);
    scene.channel.bufferedBytes = BUFFERED_BYTES_MAX + 1;
    scene.put('new');
    await scene.upTo(2);
    expect(scene.told.at(-1)).toMatchObject({ type: 'error', code: 'TOO_SLOW' });
    expect(scene.closed).toEqual([4008]);
  });

  it('periodically report the current revision when no change matches their prefix', async () => {
    scene.watch({ prefix: 'quiet/' });
    scene.watch();
    scene.put('a');
    await scene.upTo(1, 2);
    scene.member.elapsedMs += PROGRESS_EVERY_MS;
    scene.put('b');
    await scene.upTo(2, 2);
    expect(scene.told.filter(({ watch_id: id }) => id === 1).slice(1)).toEqual([
      { type: 'changes', watch_id: 1, revision: 2, changes: [] },
    ]);
  });

  it('fail with FUTURE_REVISION if the start revision is ahead of the whole cluster, but wait if only the serving member is behind', async () => {
    scene.watch({ after: 1 });
    scene.watch({ after: 9 });
    scene.put('a');
    scene.member.elapsedMs += 100;
    scene.put('b');
    await scene.until(() => scene.told.length === 4);
    expect(scene.revisions()).toEqual([2]);
    expect(scene.told).toContainEqual(expect.objectContaining({ code: 'FUTURE_REVISION', watch_id: 2 }));
  });

  it('fail with COMPACTED instead of skipping compacted changes', async () => {
    scene.execute({ op: 'set_limits', history_bytes: 100_000 });
    scene.watch();
    for (const key of 'abc') scene.put(key, LARGE);
    await scene.until(() => scene.told.length > 1);
    expect(() => scene.watch({ after: 2 })).toThrow(refusal('COMPACTED') as Error);
    scene.watch({ after: 3 });
    await scene.upTo(4, 2);
    expect(scene.told.filter(({ watch_id: id }) => id === 1).slice(1)).toMatchObject([
      { type: 'error', code: 'COMPACTED', details: { after: 1, compacted: 3 } },
    ]);
  });

  it('send nothing after `unwatch`, not even pending changes', async () => {
    scene.put('a');
    scene.watch({ after: 0 });
    scene.watch({ after: 0 });
    scene.watches.unwatch(1);
    await scene.upTo(1, 2);
    expect(scene.revisions(1)).toEqual([]);
  });

  it("are limited to 32, and together occupy only one of the member's slots for waiting requests", async () => {
    const until = jest.spyOn(scene.member.shared, 'until');
    for (let count = 0; count < WATCHES_MAX; count++) scene.watch();
    expect(() => scene.watch()).toThrow('one connection may have at most 32 watches');
    scene.watches.unwatch(1);
    scene.watch();
    scene.watches.end();
    scene.watch();
    scene.member.shared.look();
    await until.mock.results[0]?.value;
    await aTurn();
    expect(until).toHaveBeenCalledTimes(1);
    expect(scene.told).toHaveLength(WATCHES_MAX + 1);
  });

  it('end with a LEAVING error when the member stops', async () => {
    scene.watch();
    scene.member.shared.stop();
    await scene.until(() => scene.told.length > 1);
    expect(scene.told[1]).toMatchObject({ type: 'error', code: 'LEAVING', watch_id: 1 });
  });
});
