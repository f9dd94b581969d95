import type { Change } from '@concordat/shared-state';
import { UnprovenError } from '../swarm/errors';
import { Races } from '../swarm/links/races';
import { pause } from '../swarm/waiting';
import { compacted, type MemberBehavior, StateLink } from '../testing/state-link';
import type { SwarmClient } from '../swarm/swarm-client';
import { settled } from '../testing/fake-time';
import type { SwarmState } from './swarm-state';

describe("a client's watch of key changes", () => {
  let link: StateLink;
  let client: SwarmClient;
  let state: SwarmState;
  beforeEach(() => {
    jest.useFakeTimers();
    link = new StateLink();
    client = link.client();
    ({ state } = client);
  });
  afterEach(() => jest.useRealTimers());

  const put = (...keys: string[]): void => keys.forEach((key) => link.run({ op: 'put', key, value: '' }));
  async function first(count: number, changes: AsyncIterable<Change>): Promise<string> {
    const keys: string[] = [];
    for await (const { key } of changes) if (keys.push(key) === count) break;
    return keys.join(' ');
  }

  it('yields only the named key with `exact`, also when it resumes, and for a deleted prefix', async () => {
    put('job/10', 'job/1', 'job/1/a', 'job/1');
    link.run({ op: 'delete_prefix', prefix: 'job/' });
    put('job/11', 'job/1');
    const changes = state.watch('job/1', { exact: true, after: 2 });
    for (const [kind, revision] of [
      ['put', 4],
      ['delete', 5],
      ['put', 7],
    ])
      expect((await settled(changes.next())).value).toMatchObject({ key: 'job/1', kind, revision });
    expect(await settled(first(2, state.watch('job/1', { after: 0 })))).toBe('job/10 job/1');
  });

  it('rejects an exact watch without a key, and an `exact` that is not a boolean', () => {
    expect(() => state.watch('', { exact: true })).toThrow('key: must');
    expect(() => state.watch('k', { exact: 'false' as never })).toThrow('exact: must be true or false');
  });

  it('rejects changes that members have filtered for another reader', async () => {
    put('a');
    const found = { revision: 1, changes: [] };
    const question = { of: 'keys', prefix: '', after: 0, through: 1, reader: 'r'.repeat(43) } as const;
    link.all(() => Promise.resolve({ ...found, epoch: 0, attestations: link.attest(question, found) }));
    await expect(settled(state.changes('', 0))).rejects.toThrow(UnprovenError);
  });

  it('gets a change from a second member if the polled member is silent, and leaves that member only then', async () => {
    const move = jest.fn();
    const races = new Races({ othersThan: () => [1], move });
    const ask = link.ask.bind(link);
    Object.assign(link, { race: races.run.bind(races) });
    link.ask = (endpoint, question, options) =>
      options.raced === 'poll' ? new Promise(() => undefined) : ask(endpoint, question, options);
    const changed = first(1, state.watch('k', { after: 0 }));
    await jest.advanceTimersByTimeAsync(2_000);
    expect(move).not.toHaveBeenCalled();
    put('k1');
    await jest.advanceTimersByTimeAsync(1_000);
    expect(move).toHaveBeenCalledTimes(1);
    expect(await changed).toBe('k1');
  });

  const oldNews =
    (waitMs: number): MemberBehavior =>
    async ({ question }) => {
      await pause(waitMs, undefined);
      const after = Number(question['after']);
      const answer = { revision: after, changes: [] };
      return {
        ...answer,
        epoch: 0,
        attestations: link.attest({ of: 'keys', prefix: 'k', after, through: after }, answer),
      };
    };

  it('starts at the current revision if no revision is given', async () => {
    put('k1');
    const changes = state.watch('k');
    await settled(Promise.all([state.put('k2', ''), state.put('other', '')]));
    expect(await settled(first(1, changes))).toBe('k2');
  });

  it.each<[string, MemberBehavior]>([
    [
      'skips a change',
      async ({ honest }) => honest().then((all) => ({ ...all, changes: (all['changes'] as Change[]).slice(1) })),
    ],
    [
      'reorders changes',
      async ({ honest }) => honest().then((all) => ({ ...all, changes: (all['changes'] as Change[]).toReversed() })),
    ],
    ['answers from a later revision', ({ honest }) => honest({ after: 2 })],
    ['answers from an earlier revision', ({ honest }) => honest({ after: 0 })],
    ['answers about another prefix', ({ honest }) => honest({ prefix: 'k3' })],
    ['falsely responds with COMPACTED', () => Promise.reject(compacted(9))],
    ['is silent', ({ silence }) => silence()],
    ['returns stale responses immediately', oldNews(0)],
    ['returns stale responses slowly', oldNews(2_000)],
  ])('delivers each change once and in order when a member %s', async (_, conduct) => {
    put('k1', 'k2', 'k3');
    link.conduct[0] = conduct;
    expect(await settled(first(2, state.watch('k', { after: 1 })))).toBe('k2 k3');
    expect(performance.now()).toBeLessThan(8_000);
  });

  it('resumes without missing a change after all members were unreachable', async () => {
    const seen = first(4, state.watch('k', { after: 0 }));
    put('k1');
    await jest.advanceTimersByTimeAsync(0);
    link.all(({ honest, silence }) => honest().then(silence));
    put('k2', 'k3');
    await jest.advanceTimersByTimeAsync(60_000);
    put('k4');
    link.all(undefined);
    expect(await settled(seen)).toBe('k1 k2 k3 k4');
  });

  it('does not switch away from an honest member while no watched key changes', async () => {
    const seen = first(1, state.watch('k', { after: 0 }));
    for (const key of ['a', 'b', 'c', 'd', 'k']) {
      await jest.advanceTimersByTimeAsync(1_500);
      put(key);
    }
    expect(await settled(seen)).toBe('k');
    expect(link.asked.filter(({ question, member }) => question['wait_ms'] !== 0 && member !== 0)).toEqual([]);
  });

  it('fails if all members say that the requested history was compacted, or if no member sends a verifiable response', async () => {
    link.all(() => Promise.reject(compacted(9)));
    await expect(settled(first(1, state.watch('k', { after: 0 })))).rejects.toMatchObject({
      name: 'StateError',
      code: 'COMPACTED',
      compacted: 9,
    });
    link.all(() => Promise.resolve({ revision: 1, changes: [] }));
    await expect(settled(first(1, state.watch('k', { after: 0 })))).rejects.toThrow(UnprovenError);
  });

  it('ends when its signal aborts or its client closes', async () => {
    const stop = new AbortController();
    const [stopped, closed] = [first(1, state.watch('k', { signal: stop.signal })), first(1, state.watch('k'))];
    await jest.advanceTimersByTimeAsync(5_000);
    stop.abort();
    expect(await stopped).toBe('');
    await client.close();
    expect([await closed, jest.getTimerCount()]).toEqual(['', 0]);
  });

  it.each([{ after: -1 }, { of: 'leases' as 'keys' }])('rejects the invalid options %j', (options) => {
    expect(() => state.watch('k', options)).toThrow(/^(after|of): must be/);
  });
});
