import { EXIT } from '@concordat/tooling';
import { FakeServer, type FakeAnswer } from '@concordat/tooling/testing';
import { run, type Captured } from '../../testing/captured';

const decision = (id: number, category = 'general'): object => ({
  ...{ proposal_id: `node-0:0:${id}`, category, decided_value: id, view: 0, vote_count: 3, duration_ms: 2 },
  timestamp: '2026-01-01T00:00:00.000Z',
});

describe('concordat proposal history', () => {
  let server: FakeServer;
  let answer: (query: URLSearchParams) => FakeAnswer;
  beforeAll(async () => {
    server = await FakeServer.listen({
      'GET /api/v1/history': ({ url }) => answer(new URL(url, 'http://localhost').searchParams),
    });
  });
  beforeEach(() => (server.requests.length = 0));
  afterAll(() => server.close());

  const history = (...args: string[]): Promise<Captured> =>
    run(['proposal', 'history', '--unverified', '--server', server.url, ...args]);
  const idsIn = ({ out }: Captured): string[] =>
    (JSON.parse(out) as { recent_decisions: { proposal_id: string }[] }).recent_decisions.map(
      ({ proposal_id: id }) => id,
    );
  const page = (next: string | null, ...decisions: object[]): FakeAnswer => ({
    body: { total_decisions: 5_000, success_rate: 1, recent_decisions: decisions, next_cursor: next },
  });

  it('fetches further pages when a page has fewer entries than --limit', async () => {
    const pages: Record<string, FakeAnswer> = {
      '': page('9-0-0'),
      '9-0-0': page('5-0-0', decision(2)),
      '5-0-0': page(null, decision(1)),
    };
    answer = (query) => pages[query.get('cursor') ?? ''] ?? { status: 400, body: {} };
    expect(idsIn(await history('--json', '--limit', '3'))).toEqual(['node-0:0:2', 'node-0:0:1']);
    expect(server.requests.map(({ url }) => new URL(url, 'http://localhost').search)).toEqual([
      '?scope=proposals&limit=3',
      '?scope=proposals&limit=3&cursor=9-0-0',
      '?scope=proposals&limit=2&cursor=5-0-0',
    ]);
  });

  it('includes internal requests and a category column with --all', async () => {
    answer = (query) => page(null, decision(1, query.get('scope') === 'all' ? 'log_head' : 'general'));
    expect((await history('--all')).out).toMatch(/category.*\n.*\n.*log_head/);
    expect((await history()).out).not.toContain('general');
  });

  it('reports that no proposal has been decided when the history is empty', async () => {
    answer = () => page(null);
    expect(await history()).toMatchObject({
      exitCode: EXIT.done,
      out: expect.stringContaining('No proposal has been decided yet.') as string,
    });
  });
});
