import { moveTo, takeCarried } from './elsewhere';

const sample = { at: 1, rate: 2, latencyMs: null, givenUp: 0 };
const hash = (carried: unknown): string => `#carry=${encodeURIComponent(JSON.stringify(carried))}`;

describe('dashboard state passed in the URL on failover to another server', () => {
  it('includes the chart samples and the colour theme', () => {
    const carried = { from: 'node-0', theme: 'dark', history: { samples: [sample], last: { at: 1, total: 9 } } };
    expect(takeCarried(hash(carried))).toEqual({ ...carried, history: { samples: [sample] } });
  });

  it('includes the place that the user is viewing', () => {
    const search = '?view=tickets&ticket=7';
    let moved = new URL('http://first.test');
    Object.assign(globalThis, { location: { search, replace: (url: string) => (moved = new URL(url)) } });
    moveTo('http://other.test', { from: 'node-0', theme: 'dark', history: { samples: [] } });
    expect([moved.search, takeCarried(moved.hash)?.from]).toEqual([search, 'node-0']);
  });

  it('drops invalid values and limits the number of chart samples', () => {
    const samples = [...Array.from({ length: 1_000 }, () => sample), null, { ...sample, rate: 'much' }];
    const taken = takeCarried(hash({ from: 'node-0', theme: 'red', history: { samples } }));
    expect([taken?.theme, taken?.history.samples.length]).toEqual([undefined, 238]);
  });

  it.each([
    '',
    '#carry=',
    '#carry=%',
    '#elsewhere',
    hash(null),
    hash({ from: 'node-0' }),
    hash({ from: 'your bank', history: { samples: [] } }),
  ])('is ignored for the invalid URL fragment %j', (text) => expect(takeCarried(text)).toBeUndefined());
});
