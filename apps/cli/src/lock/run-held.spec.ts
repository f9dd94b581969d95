import { EXIT } from '@concordat/tooling';
import { type Hold, runHeld } from './run-held';
import { type Supervisor } from './supervisor';

const signal = new AbortController().signal;
const hold = (leftMs: number): Hold => ({ name: 'a', fence: 2, lease: 1, ttlMs: 10_000, signal, leftMs: () => leftMs });

/** Creates a fake supervisor that has already exited. */
const ended = (outcome: 'idle' | 'gone'): Supervisor => ({
  ready: Promise.resolve(true),
  outcome: Promise.resolve(outcome),
  update: () => undefined,
  close: () => undefined,
});

describe('an external command run under a distributed lock', () => {
  it.each(['gone', 'idle'] as const)(
    'fails with the "lock lost" exit code if the watchdog process that supervises it exits first (watchdog status: %s)',
    async (outcome) => {
      await expect(runHeld(hold(10_000), ['sleep', '600'], ended(outcome), process.env)).rejects.toMatchObject({
        exitCode: EXIT.lockLost,
      });
    },
  );

  it('reports a lock that was lost during a suspension, even if the command exits before it can be stopped', async () => {
    let leftMs = 60_000;
    let exit = (): void => undefined;
    const supervisor: Supervisor = {
      ...ended('idle'),
      outcome: new Promise((resolve) => (exit = () => resolve('idle'))),
      update: ({ pid }) => {
        if (leftMs === 0) exit();
        if (pid !== undefined) leftMs = 0;
      },
    };
    const suspended = { ...hold(0), ttlMs: 60_000, leftMs: () => leftMs };
    await expect(runHeld(suspended, ['true'], supervisor, process.env)).rejects.toMatchObject({
      exitCode: EXIT.lockLost,
    });
  });

  it('does not start if the lease is about to expire', async () => {
    await expect(runHeld(hold(2_000), ['true'], ended('idle'), process.env)).rejects.toThrow(
      'before the command started',
    );
  });

  it('fails with the "not runnable" exit code if it is not executable', async () => {
    const supervisor = { ...ended('idle'), outcome: new Promise<never>(() => undefined) };
    await expect(runHeld(hold(10_000), [__dirname], supervisor, process.env)).rejects.toMatchObject({
      exitCode: EXIT.notRunnable,
    });
  });
});
