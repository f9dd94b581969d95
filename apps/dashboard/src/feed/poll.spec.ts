import { poll } from './poll';

describe("the dashboard's polling of the server", () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  function polling(answer: (count: number) => Promise<number>) {
    const scene = { asked: 0, isHidden: false, heard: [] as unknown[] };
    const stop = poll({
      ask: () => answer(++scene.asked),
      onAnswer: (each) => scene.heard.push(each),
      onFailure: (thrown) => scene.heard.push(String(thrown)),
      isHidden: () => scene.isHidden,
    });
    return { scene, stop };
  }

  it('sends a request every second until stopped, also after a failure', async () => {
    const { scene, stop } = polling((count) =>
      count === 2 ? Promise.reject(new Error('no')) : Promise.resolve(count),
    );
    await jest.advanceTimersByTimeAsync(2_000);
    stop();
    await jest.advanceTimersByTimeAsync(5_000);
    expect(scene).toMatchObject({ asked: 3, heard: [1, 'Error: no', 3] });
  });

  it('pauses while the browser tab is hidden', async () => {
    const { scene, stop } = polling((count) => Promise.resolve(count));
    scene.isHidden = true;
    await jest.advanceTimersByTimeAsync(5_000);
    scene.isHidden = false;
    await jest.advanceTimersByTimeAsync(1_000);
    stop();
    expect(scene.heard).toEqual([1, 2]);
  });

  it('sends one request at a time, and ignores a response that arrives after the stop', async () => {
    const { scene, stop } = polling((count) => new Promise((answer) => setTimeout(answer, 3_000, count)));
    await jest.advanceTimersByTimeAsync(2_500);
    stop();
    await jest.advanceTimersByTimeAsync(5_000);
    expect(scene).toMatchObject({ asked: 1, heard: [] });
  });
});
