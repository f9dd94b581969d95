import { millis } from '@concordat/protocol';
import { clusterStatusAnswer, healthAnswer } from '../api/status-answers';
import { FakeMember } from '../testing/fake-member';
import { timeProblems } from './time-problems';
import { unreadyBecause } from './unready';

function memberWith(ageMs: number, aheadMs: number, clockAheadMs = 0): FakeMember {
  const member = new FakeMember();
  const state = member.state();
  const swarm = member.swarm();
  member.state = () => state;
  member.swarm = () => ({
    ...swarm,
    health: 'healthy',
    members: swarm.members.map((each) => ({ ...each, clockAheadMs })),
  });
  member.clock = () => millis(state.logTime - aheadMs);
  member.oldestWait = () => ({ ageMs, limitMs: 5_000 });
  return member;
}

it.each([
  [5_000, 20_000, 'healthy', []],
  [0, -86_400_000, 'healthy', []],
  [5_001, 0, 'degraded', ['slow_progress']],
  [0, 20_001, 'degraded', ['log_time_ahead']],
])('with a wait of %i ms and log time %i ms ahead, a member is %s and ready', (ageMs, aheadMs, status, codes) => {
  const member = memberWith(ageMs, aheadMs);
  expect(timeProblems(member).map(({ code }) => code)).toEqual(codes);
  expect(healthAnswer(member)).toMatchObject({ status, oldest_waiting_ms: ageMs });
  expect(clusterStatusAnswer(member, undefined).status).toBe(status);
  expect(unreadyBecause(member)).toEqual([]);
});

it('a member whose own clock is behind does not report log time', () => {
  expect(timeProblems(memberWith(0, 60_000, -60_000))).toEqual([]);
});
