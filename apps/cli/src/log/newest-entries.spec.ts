import { type DamagedRange, isCovered } from '@concordat/audit-log';
import { FakeServer } from '@concordat/tooling/testing';
import { run, type Captured } from '../testing/captured';
import { type UnverifiedEntry, describeEntry } from './entry-description';

const note = (subject: string, content: object): object => ({
  ...{ kind: 'note', subject, speaker: 'guard' },
  note: { value: { content } },
});
const threat = (id: string, level: string, over = false): object =>
  note('threat', {
    ...{ id, level, over, kind: 'slow-leader', certainty: 'suspected', members: ['node-2'], reasons: ['took long'] },
  });
const response = (action: string, more: object = {}): object =>
  note('response', { action, members: [], done: true, detail: 'standard', ...more });
const decision = (sequence: number): object => ({
  kind: 'decision',
  epoch: 1,
  sequence,
  view: 2,
  batch: 'ff',
  time: 0,
});

describe('`concordat audit log tail` (shows the newest audit log entries)', () => {
  let server: FakeServer;
  let log: readonly object[];
  /** The index of the oldest entry that is still stored. */
  let oldest: number;
  let damaged: DamagedRange[];
  beforeAll(async () => {
    const pageOf = (url: string): object => {
      const { searchParams: query } = new URL(url, 'http://localhost');
      const limit = Number(query.get('limit'));
      const from = query.has('from') ? Number(query.get('from')) : Math.max(oldest, log.length - limit);
      // Return at most 200 entries. A real server also returns fewer entries than requested when the entries are long.
      const entries = log.slice(from, from + Math.min(limit, 200));
      const end = from + entries.length;
      const all = entries.map((event, at) => ({ index: from + at, at: 0, critical: false, event }));
      const intact = all.filter(({ index }) => !isCovered(damaged, index));
      return { from, entries: intact, next: end < log.length ? end : null, damaged_ranges: damaged };
    };
    server = await FakeServer.listen({
      'GET /api/v1/log/entries': ({ url }) => ({ body: pageOf(url) }),
      'GET /api/v1/log/status': () => ({ body: { oldest, damaged_ranges: damaged } }),
    });
  });
  beforeEach(() => {
    oldest = 0;
    damaged = [];
  });
  afterAll(() => server.close());

  const tail = (...args: string[]): Promise<Captured> => run(['audit', 'log', 'tail', '--server', server.url, ...args]);
  const indexesIn = ({ out }: Captured): number[] =>
    (JSON.parse(out) as { entries: { index: number }[] }).entries.map(({ index }) => index);

  it('omits entries that only repeat an earlier threat or countermeasure report, unless --all is given', async () => {
    log = [
      ...[threat('a', 'low'), threat('a', 'low'), decision(1), threat('a', 'high'), threat('b', 'high')],
      ...[response('level', { operator: 'key' }), response('level'), response('reconcile'), threat('a', 'high', true)],
    ];
    expect(indexesIn(await tail('--json'))).toEqual([0, 2, 3, 4, 5, 7, 8]);
    expect(indexesIn(await tail('--json', '--limit', '2'))).toEqual([7, 8]);
    expect(indexesIn(await tail('--json', '--all'))).toHaveLength(log.length);
  });

  it('shows the entries on both sides of a long damaged range, and warns of it', async () => {
    log = Array.from({ length: 9_003 }, (_, at) => decision(at + 1));
    damaged = [{ from: 2, through: 8_900, since: 0, accepted: false }];
    const captured = await tail('--json', '--limit', '256');
    expect(indexesIn(captured).slice(0, 3)).toEqual([0, 1, 8_901]);
    expect(captured.err).toContain('cannot read entries 2 to 8900 (logged after 1970-01-01T00:00:00.000Z)');
  });

  it('searches past hundreds of repeated entries, back to the oldest stored entry', async () => {
    const repeated = (count: number): object[] => Array.from({ length: count }, () => response('level'));
    log = [decision(1), ...repeated(700), decision(2), ...repeated(300)];
    expect(indexesIn(await tail('--json', '--limit', '5'))).toEqual([0, 701]);
    oldest = 650;
    expect(indexesIn(await tail('--json', '--limit', '5'))).toEqual([701]);
  });

  it.each<[object, string]>([
    [decision(7), 'decision: sequence 7, in view 2 of epoch 1'],
    [threat('a', 'high'), 'threat: suspected slow-leader by node-2, high: took long'],
    [threat('a', 'high', true), 'threat: suspected slow-leader by node-2 is over'],
    [response('isolate', { members: ['node-1'], done: false }), 'countermeasure: isolate node-1, not done: standard'],
    [response('level', { operator: 'key' }), 'override: level: standard'],
    [{ kind: 'proof', member: 'node-3', fault: 'equivocation' }, 'proof: of equivocation by node-3'],
    [{ kind: 'gap', from: 3, through: 5 }, 'gap: sequences 3 to 5 are missing, because no member still stored them'],
    [{ kind: 'later', than: 'this' }, 'later: {"than":"this"}'],
  ])('prints a readable one-line description of the event %j', (event, text) => {
    const { about, what } = describeEntry({ index: 0, at: 0, critical: false, event } as UnverifiedEntry);
    expect(`${about}: ${what}`).toBe(text);
  });
});
