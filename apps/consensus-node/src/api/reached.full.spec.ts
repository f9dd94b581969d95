import 'reflect-metadata';
import { type ReplicaState } from '@concordat/consensus';
import { cursorText, sequence } from '@concordat/protocol';
import { refused, type StateAnswer, StateCalls } from '../testing/state-calls';

let calls: StateCalls;
beforeEach(async () => {
  calls = await StateCalls.open();
  await calls.ask('state/put', { key: 'a', value: '' });
});
afterEach(() => calls.close());

const ask = (path: string): Promise<StateAnswer> => calls.askWhileTimePasses(path);

describe('a read at a key-value revision that the cluster has not reached yet', () => {
  it.each([
    'state/watch?after=2',
    'state/watch?after=2&wait_ms=25000&attest=true&of=tickets',
    'state/key?key=a&at_least=2',
    'state/key?key=a&at_least=2&read=proven',
    'state/key?key=a&at_least=2&read=latest',
    'state/keys?at_least=2',
    'state/keys?at_least=2&read=latest',
    'tickets/ticket?ticket=1&at_least=2',
    'tickets/receipt?ticket=1&at_least=2',
  ])('is rejected with the error FUTURE_REVISION (request: %s)', async (path) => {
    expect(await ask(path)).toMatchObject(refused(400, 'FUTURE_REVISION', { details: { wanted: 2, revision: 1 } }));
  });

  it('returns an empty watch result instead of an error if the member cannot confirm the latest revision through consensus', async () => {
    calls.member.decidesAtOnce = false;
    expect(await ask('state/watch?after=2')).toMatchObject({ status: 200, body: { revision: 2, changes: [] } });
  });
});

describe("a pagination cursor that points beyond the member's last decided sequence number", () => {
  /** Simulates continuous heartbeats from peers that have executed up to the sequences in `heights`. */
  function hear(heights: readonly number[], more: Partial<ReplicaState> = {}): void {
    const { member } = calls;
    const state = member.state();
    const peers = () =>
      state.peers
        .slice(0, heights.length)
        .map((peer, at) => ({ ...peer, receivedAt: member.now(), executed: sequence(heights[at] ?? 0) }));
    member.state = () => ({ ...state, peers: peers(), ...more });
  }
  const pending = { timer: {} } as Partial<ReplicaState>;
  const history = `history?cursor=${cursorText({ sequence: 2, envelopeIndex: 0, requestIndex: 0 })}`;

  it.each(['decisions?after=2', 'decisions?after=2&wait_ms=25000', history])(
    'is rejected with the error FUTURE_CURSOR if no peer has reached that position either (request: %s)',
    async (path) => {
      hear([1, 1, 1]);
      expect(await ask(path)).toMatchObject(refused(400, 'FUTURE_CURSOR', { details: { cursor: 2, executed: 1 } }));
    },
  );

  it.each<[string, number, number[], Partial<ReplicaState>, number]>([
    ['rejected if only one peer claims to have reached it', 2, [9, 1, 1], {}, 400],
    ['rejected if it is beyond any pending sequence', 1_000_000, [1, 1, 1], pending, 400],
    ['accepted if f + 1 peers have reached it', 2, [2, 2, 1], {}, 200],
    ['accepted if no quorum is reachable', 2, [1], {}, 200],
    ['accepted if the sequence may be pending in a view change', 2, [1, 1], pending, 200],
    ['accepted if it is the special value for "latest"', Number.MAX_SAFE_INTEGER, [1, 1, 1], {}, 200],
  ])('is %s', async (_, after, heights, more, status) => {
    hear(heights, more);
    expect(await ask(`decisions?after=${after}`)).toMatchObject({ status });
  });

  it('is accepted while a message backlog prevents the member from knowing how far its peers have advanced', async () => {
    hear([1, 1, 1]);
    calls.member.drainBacklog = () => new Promise(() => undefined);
    expect(await ask('decisions?after=1000000')).toMatchObject({ status: 200 });
  });

  it('is accepted if no peer has reported its progress since the request arrived', async () => {
    expect(await ask('decisions?after=2')).toMatchObject({ status: 200, body: { cursor: 2, executed: 1 } });
  });
});
