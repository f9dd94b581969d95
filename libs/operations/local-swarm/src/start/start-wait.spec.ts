import { FakeWait } from '../testing/fake-wait';

/** Waits for a process that is ready after this many seconds. */
async function outcomeOf(fake: FakeWait, readyAt: number, onPoll?: () => void): Promise<string> {
  const result = await fake.wait.until(() => {
    onPoll?.();
    return { result: () => (fake.seconds >= readyAt ? 'ready' : undefined), waitingFor: 'node-0' };
  });
  return `${result ?? 'timed out'} at ${fake.seconds} s`;
}

describe('waiting for a starting process', () => {
  it.each([
    [undefined, 599, 'ready at 599 s'],
    [undefined, 601, 'timed out at 600 s'],
    ['', 601, 'timed out at 600 s'],
    ['3600000', 1_800, 'ready at 1800 s'],
    ['5000', 6, 'timed out at 5 s'],
  ])('with CONCORDAT_START_TIMEOUT_MS=%s and a start of %i s ends as %s', async (limit, readyAt, outcome) => {
    expect(await outcomeOf(new FakeWait({ CONCORDAT_START_TIMEOUT_MS: limit }), readyAt)).toBe(outcome);
  });

  it.each(['0', '-1', '10m', '1.5'])('rejects CONCORDAT_START_TIMEOUT_MS=%s', (limit) => {
    expect(() => new FakeWait({ CONCORDAT_START_TIMEOUT_MS: limit })).toThrow(`is "${limit}": set it to a positive`);
  });

  it('does not count the time for which the waiting process itself was suspended', async () => {
    const fake = new FakeWait();
    const suspend = (): void => {
      if (fake.seconds === 3) fake.seconds += 3_600;
    };
    expect(await outcomeOf(fake, 3_610, suspend)).toBe('ready at 3610 s');
  });

  it('says what it waits for after 15 s, and then every 30 s', async () => {
    const fake = new FakeWait();
    await outcomeOf(fake, 80);
    expect(fake.notices).toEqual(
      [15, 45, 75].map((seconds) => `after ${seconds} s, still waiting for node-0. Ctrl-C stops the start.`),
    );
  });

  it('gives each request more time on a slow machine', async () => {
    const fake = new FakeWait();
    expect(fake.wait.probeTimeoutMs).toBe(2_000);
    await outcomeOf(fake, 90);
    expect(fake.wait.probeTimeoutMs).toBe(6_000);
  });

  it('ends at Ctrl-C without waiting for a request in flight', async () => {
    const { wait, stop } = new FakeWait();
    const waiting = wait.until(() => new Promise<never>(() => undefined));
    stop.abort(new Error('interrupted'));
    await expect(waiting).rejects.toThrow('interrupted');
  });
});
