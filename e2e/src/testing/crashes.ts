import { until } from '@concordat/until';
import { signersOf } from './certificates';
import { type Load } from './load';
import { type Swarm } from './swarm';

/** Waits until the clients have received the given number of further decisions. */
export async function moreDecisions(load: Load, count: number): Promise<void> {
  const wanted = load.acknowledged.length + count;
  await until(`${String(count)} more decisions`, () => load.acknowledged.length >= wanted);
}

/** Restarts one of four members, and asserts that it votes while the next member is frozen, so that a quorum needs it. */
export async function expectVotesAfterRestart(swarm: Swarm, index: number): Promise<void> {
  const member = swarm.member(index);
  const frozen = swarm.member((index + 1) % 4);
  member.start();
  await member.serving();
  frozen.freeze();
  const decided = await until('a decision that needs its vote', () =>
    swarm.member((index + 2) % 4).decide({ after: member.name }),
  );
  expect(signersOf(decided)).toContain(member.name);
  frozen.thaw();
}
