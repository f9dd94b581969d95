import { simulate } from './simulate';

describe('the event trace of a seeded fault simulation', () => {
  it('does not depend on the hash seed, compiler or heap size of Node.js', async () => {
    const args = ['--seed', 600, '--count', 15, '--jobs', 1];
    const reports = await Promise.all([
      simulate(args),
      simulate(args, ['--hash-seed=1', '--random-seed=1', '--no-opt']),
      simulate(args, ['--hash-seed=77', '--random-seed=9', '--max-semi-space-size=1', '--no-lazy']),
    ]);
    expect(new Set(reports.map((report) => report.trace_hash)).size).toBe(1);
  });

  it('is the same whether the simulation runs alone or in one process with the simulation of another seed', async () => {
    const [alone, counted, next, both] = await Promise.all([
      simulate(['--seed', 800]),
      simulate(['--seed', 800, '--count', 1]),
      simulate(['--seed', 801]),
      simulate(['--seed', 800, '--count', 2, '--jobs', 1]),
    ]);
    expect(alone).toMatchObject({ schedules: 1, real_signatures: 1, canary: null });
    expect(counted.trace_hash).toBe(alone.trace_hash);
    expect(BigInt(`0x${both.trace_hash}`)).toBe(BigInt(`0x${alone.trace_hash}`) ^ BigInt(`0x${next.trace_hash}`));
  });
});
