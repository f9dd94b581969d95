import { ContentChecks } from './content-checks';

const turn = (): Promise<void> => new Promise((done) => setImmediate(done));

describe('the queue of observed messages whose content is still to be verified', () => {
  const bounds = { messagesMax: 3, bytesMax: 100 };

  it('drops and counts messages above its limit, and processes the rest in order', async () => {
    const opened: number[] = [];
    let unchecked = 0;
    const checks = new ContentChecks(
      ({ bytes }) => opened.push(bytes[0] ?? 0),
      () => unchecked++,
      bounds,
    );
    for (const [first, length] of [
      [1, 60],
      [2, 50],
      [3, 40],
      [4, 0],
      [5, 0],
    ] as const)
      checks.add({ bytes: new Uint8Array(Math.max(1, length)).fill(first) });
    expect([checks.size, unchecked]).toEqual([2, 3]);
    while (checks.size > 0) await turn();
    expect(opened).toEqual([1, 3]);
    checks.add({ bytes: Uint8Array.of(6) });
    while (checks.size > 0) await turn();
    expect(opened).toEqual([1, 3, 6]);
  });
});
