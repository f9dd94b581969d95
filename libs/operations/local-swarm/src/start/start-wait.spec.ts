import { FakeWait } from '../testing/fake-wait';
import { type ProcessUsage } from './process-usage';
import { type Observation } from './start-progress';

/** One process, as functions of the seconds since its start. By default it does no work and never responds. */
interface Scenario {
  readonly usage?: (seconds: number) => ProcessUsage | undefined;
  readonly seen?: (seconds: number) => Partial<Observation>;
  readonly readyAt?: number;
}

const cpu = (share: number) => (seconds: number) => ({ cpuMs: seconds * share * 1_000, ioCalls: 0 });
const responds = (): Partial<Observation> => ({ responds: true });

async function outcomeOf({ usage, seen, readyAt = Infinity }: Scenario, fake = new FakeWait(usage)): Promise<string> {
  const result = await fake.wait.until(() => ({
    result: () => (fake.seconds >= readyAt ? 'ready' : undefined),
    observed: [{ name: 'node-0', pid: 7, responds: false, ...seen?.(fake.seconds) }],
    waitingFor: 'node-0',
  }));
  return `${result ?? 'stalled'} at ${fake.seconds} s`;
}

describe('waiting for a starting process', () => {
  it.each<[string, Scenario]>([
    ['gets 2 % of a core', { usage: cpu(0.02), readyAt: 200 }],
    ['replays its state for half an hour', { usage: cpu(1), readyAt: 1_800 }],
    ['completes a disk write every 20 s', { usage: (s) => ({ cpuMs: 0, ioCalls: Math.floor(s / 20) }), readyAt: 300 }],
    ['has an unknown usage', { usage: () => undefined, readyAt: 300 }],
    ['responds and catches up', { seen: (s) => ({ responds: true, reached: { decisions: s } }), readyAt: 1_000 }],
    ['responds and is busy with a state transfer', { usage: cpu(0.8), seen: responds, readyAt: 300 }],
    [
      'needs 120 s to respond, and then 100 s to find its peers',
      { usage: cpu(0.02), seen: (s) => ({ responds: s >= 120 }), readyAt: 220 },
    ],
  ])('continues while the process %s', async (_, scenario) => {
    expect(await outcomeOf(scenario)).toBe(`ready at ${String(scenario.readyAt)} s`);
  });

  it.each<[string, number, Scenario]>([
    ['is frozen from the start', 30, {}],
    ['freezes after 20 s', 50, { usage: (s) => cpu(1)(Math.min(s, 20)) }],
    ['freezes after 100 s', 200, { usage: (s) => cpu(1)(Math.min(s, 100)) }],
    ['freezes after 1,000 s', 1_300, { usage: (s) => cpu(1)(Math.min(s, 1_000)) }],
    ['responds, and only sends heartbeats', 30, { usage: (s) => ({ cpuMs: s * 50, ioCalls: s * 9 }), seen: responds }],
    ['gains and loses the same peer', 31, { seen: (s) => ({ responds: true, reached: { peers: s % 2 } }) }],
    ['responds, and has an unknown usage', 30, { usage: () => undefined, seen: responds }],
    ['responds, and is busy for ever', 900, { usage: cpu(1), seen: responds }],
    [
      "follows other clients' decisions for ever",
      900,
      { seen: (s) => ({ responds: true, reached: { decisions: s }, unbounded: ['decisions'] }) },
    ],
    ['never responds, and only runs its timers', 900, { usage: cpu(0.003) }],
    ['never responds, and has an unknown usage', 900, { usage: () => undefined }],
    ['has exited for good', 30, { usage: cpu(1), seen: () => ({ pid: undefined }) }],
  ])('ends if the process %s (after %i s)', async (_, seconds, scenario) => {
    expect(await outcomeOf(scenario)).toBe(`stalled at ${seconds} s`);
  });

  it('does not count the time for which the waiting process itself was suspended', async () => {
    const fake = new FakeWait();
    const seen = (seconds: number): object => {
      if (seconds === 3) fake.seconds += 3_600;
      return {};
    };
    expect(await outcomeOf({ seen, readyAt: 3_610 }, fake)).toBe('ready at 3610 s');
  });

  it('says what it waits for after 15 s, and then every 30 s', async () => {
    const fake = new FakeWait(cpu(0.02));
    await outcomeOf({ readyAt: 80 }, fake);
    expect(fake.notices).toEqual(
      [15, 45, 75].map((seconds) => `after ${seconds} s, still waiting for node-0. Ctrl-C stops the start.`),
    );
  });

  it('gives each request more time on a slow machine', async () => {
    const fake = new FakeWait(cpu(0.02));
    expect(fake.wait.probeTimeoutMs).toBe(2_000);
    await outcomeOf({ readyAt: 91 }, fake);
    expect(fake.wait.probeTimeoutMs).toBe(6_000);
  });

  it.each([
    ['works', cpu(0.02), 'its process (pid 7) is working, but does not respond yet'],
    [
      'is frozen',
      cpu(0),
      'its process (pid 7) does not respond and has done no work for at least 15 s, so it may be suspended',
    ],
  ])('describes a silent process that %s', async (_, usage, text) => {
    const fake = new FakeWait(usage);
    await outcomeOf({ readyAt: 21 }, fake);
    expect(fake.wait.silenceText(7)).toContain(text);
  });

  it('ends at Ctrl-C without waiting for a request in flight', async () => {
    const { wait, stop } = new FakeWait();
    const waiting = wait.until(() => new Promise<never>(() => undefined));
    stop.abort(new Error('interrupted'));
    await expect(waiting).rejects.toThrow('interrupted');
  });
});
