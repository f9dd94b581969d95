import { runSweep } from '@concordat/simulator';
import { sweepAll, sweepHere, type Portion, type Sweeper } from './sweepers';

describe('a parallel run of simulation seeds', () => {
  const portions =
    (...list: Portion[]): (() => Portion | undefined) =>
    () =>
      list.shift();

  it('merges all results when workers finish at the same time', async () => {
    const list = [0, 1, 2, 3, 4, 5].map((index) => ({ engine: 'pbft' as const, first: 70 + index * 2, count: 2 }));
    const parts: number[] = [];
    const swept = await sweepAll([sweepHere(), sweepHere(), sweepHere()], portions(...list), ({ figures }) =>
      parts.push(figures.schedules),
    );
    expect(swept).toEqual(runSweep(70, 12));
    expect(parts).toEqual([2, 4, 6, 8, 10, 12]);
  });

  it('fails if a worker fails', async () => {
    const broken: Sweeper = { run: () => Promise.reject(new Error('gone')), stop: () => undefined };
    await expect(sweepAll([broken], portions({ engine: 'pbft', first: 1, count: 1 }), () => undefined)).rejects.toThrow(
      'gone',
    );
  });
});
