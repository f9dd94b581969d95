import { type LocalMember } from '../local-swarm';
import { FakeWait } from '../testing/fake-wait';
import { type LocalMemberStatus } from './member-status';
import { missingOf, noQuorum } from './missing';
import { untilQuorum } from './quorum-wait';

const KINDS = {
  ready: { state: 'ready', answers: true, isWell: true, reason: '' },
  alone: { state: 'coming', answers: true, isWell: false, reason: 'it cannot exchange messages with a quorum' },
  silent: { state: 'coming', answers: false, isWell: false, reason: 'it does not respond' },
  gone: { state: 'out', answers: false, isWell: false, reason: 'BATCH_SIZE must be a number' },
} as const;

/** The members' states, by the second from which they apply. */
type Timeline = Readonly<Record<number, string>>;

async function start(timeline: Timeline) {
  const fake = new FakeWait();
  const poll = (): Promise<LocalMemberStatus[]> => {
    const [, kinds = ''] = Object.entries(timeline).findLast(([from]) => Number(from) <= fake.seconds) ?? [];
    const statuses = kinds.split(' ').map((kind, index) => ({
      member: { nodeId: `node-${index}`, process: { pid: index + 1 } } as unknown as LocalMember,
      isIsolated: false,
      ...KINDS[kind as keyof typeof KINDS],
    }));
    return Promise.resolve(statuses);
  };
  return { fake, statuses: await untilQuorum({ wait: fake.wait, poll, onReady: () => undefined }) };
}

describe('waiting for a quorum', () => {
  it.each<[string, Timeline, number, number]>([
    ['slow members', { 0: 'silent silent', 200: 'alone alone', 300: 'ready ready' }, 300, 2],
    ['a member that is late', { 0: 'ready silent' }, 10, 1],
    ['a member that is late on a slow machine', { 0: 'silent silent', 90: 'ready silent', 120: 'ready ready' }, 120, 2],
    ['a quorum that is lost and found again', { 0: 'ready alone', 5: 'alone alone', 12: 'ready alone' }, 12, 1],
    ['slow members beside a failed one', { 0: 'gone silent', 90: 'gone alone', 110: 'gone ready' }, 114, 1],
    ['members that idle without a quorum', { 0: 'alone alone' }, 600, 0],
    ['members that idle beside a failed one', { 0: 'gone alone' }, 10, 0],
    ['members that have all failed', { 0: 'gone gone' }, 0, 0],
  ])('ends at the right time with %s', async (_, timeline, seconds, ready) => {
    const { fake, statuses } = await start(timeline);
    expect([fake.seconds, statuses.filter(({ state }) => state === 'ready').length]).toEqual([seconds, ready]);
  });

  it('names the members that it waits for', async () => {
    const { fake } = await start({ 0: 'alone silent' });
    expect(fake.notices[0]).toContain('for node-0, node-1 (node-1: it does not respond)');
  });

  it.each([
    ['alone silent', 'NO_QUORUM', 'the start has not finished within 600 s'],
    ['gone gone', 'MEMBER_ENDED', 'node-1 is not participating: BATCH_SIZE must be a number'],
  ])('fails without advising to delete data (members: %s)', async (kinds, code, cause) => {
    const { fake, statuses } = await start({ 0: kinds });
    const deaths = code === 'MEMBER_ENDED' ? { count: 2, reason: '' } : undefined;
    const swarm = { deathsOf: () => deaths, lastLinesOf: () => '' };
    const error = noQuorum(missingOf(statuses, 'here'), swarm, 'here', fake.wait);
    expect(error.code).toBe(code);
    expect(error.message).toContain(cause);
    expect(error.message).toMatch(/in here are unchanged: keep this directory\..* repeat the command/);
    expect(error.message).not.toMatch(/delete/i);
  });
});
