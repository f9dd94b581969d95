import { recentRate } from '../model/history';
import { answerWith, swarm } from '../testing/answers';
import { ask } from './requests';
import { Store } from './store';

jest.mock('./requests');
jest.mock('./live-stream');

describe("the live dashboard after the browser's clock is set back", () => {
  let store: Store;

  // Simulate ten decisions per second. Then leave one proposal pending and set the clock back.
  beforeAll(async () => {
    jest.useFakeTimers();
    const document = { hidden: false, addEventListener: jest.fn() };
    Object.assign(globalThis, { document, location: { hash: '' }, requestAnimationFrame: jest.fn() });
    let looks = 0;
    jest.mocked(ask).mockImplementation(() =>
      Promise.resolve({
        ...answerWith(swarm(4, {}, { oldest_waiting: ++looks < 5 ? null : 'node-0:0:1' })),
        decisions: { total_decisions: 10 * Math.min(looks, 5), avg_duration_ms: null, recent: [] },
      }),
    );
    store = new Store(jest.fn());
    store.start();
    await jest.advanceTimersByTimeAsync(5_500);
    jest.setSystemTime(Date.now() - 3_600_000);
    await jest.advanceTimersByTimeAsync(10_000);
  });
  afterAll(() => jest.useRealTimers());

  it('still reports a stuck proposal', () => expect(store.state.stuck).toBe('node-0:0:1'));

  it('shows the current decision rate', () => expect(recentRate(store.state.history, store.state.now)).toBe(0));
});
