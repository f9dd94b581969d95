import { Registry } from 'prom-client';
import { ClosedHistogram, createHistogram } from './histograms';

const SHAPE = { name: 'waits', help: 'Waits.', buckets: [1] };

describe.each([1, 256, 1000])('a histogram with %d observations', (count) => {
  it('counts each observation exactly once in every scrape', async () => {
    const registry = new Registry();
    const histogram = createHistogram(registry, SHAPE);
    for (let i = 0; i < count; i++) histogram.observe(2);
    for (const text of [await registry.metrics(), await registry.metrics()])
      expect(text).toContain(`waits_sum ${2 * count}\nwaits_count ${count}\n`);
  });

  it('counts the observations only under their own label', async () => {
    const registry = new Registry();
    const histogram = new ClosedHistogram(registry, { ...SHAPE, label: 'of', values: ['a', 'b'] });
    for (let i = 0; i < count; i++) histogram.observe('b', 2);
    expect((await registry.metrics()).match(/^waits_count.*/gm)).toEqual([
      'waits_count{of="a"} 0',
      `waits_count{of="b"} ${count}`,
    ]);
  });
});
