import { verifyBallotText } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { Electorate } from '../../../e2e/src/testing/electorate';
import { Swarm } from '../../../e2e/src/testing/swarm';

const VOTERS = 100;
const QUESTIONS = [
  { name: 'yes or no', choices: ['yes', 'no'] },
  { name: 'one of 5', choices: ['a', 'b', 'c', 'd', 'e'] },
];

/** Runs an action, and returns its result and its duration in seconds. */
async function timed<T>(action: () => Promise<T> | T): Promise<readonly [T, number]> {
  const startMs = performance.now();
  const result = await action();
  return [result, (performance.now() - startMs) / 1000];
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

/**
 * Times each phase of one ballot, from the question to the offline verification of its record. Times are in seconds;
 * the time per vote is a median.
 */
async function ballot(swarm: Swarm, name: string, choices: readonly string[]): Promise<readonly (string | number)[]> {
  const voters = new Electorate(swarm, VOTERS);
  const first = swarm.member(0);
  const id = await voters.ask(first, 'Which one?', choices);
  const [paper, key] = await timed(() => voters.paper(first, id));
  const votes: number[] = [];
  for (let voter = 0; voter < VOTERS; voter++) {
    const vote = voters.vote(paper, voter, voter % choices.length);
    const [answer, took] = await timed(() => voters.cast(swarm.member(voter % swarm.members.length), id, vote));
    if (answer.status !== 200) throw new Error(JSON.stringify(answer.body));
    votes.push(took);
  }
  const [, result] = await timed(() => voters.become(first, id, 'tallied'));
  const { body } = await first.get(`/api/v1/ballots/${encodeURIComponent(id)}/record`);
  const text = JSON.stringify(body);
  const [verdict, check] = await timed(() => verifyBallotText(text, swarm.genesis, verifierPrimitives('ed25519')));
  if (!verdict.holds) throw new Error(verdict.reason);
  const seconds = [key, median(votes), result, check].map((value) => value.toFixed(3));
  return [swarm.members.length, name, ...seconds];
}

/** Benchmarks complete ballots on real member processes. */
export async function main(): Promise<void> {
  console.log(
    ['members', 'choices', 'key generation, s', 'one vote, s', 'tally, s', 'record verification, s'].join('\t'),
  );
  for (const nodes of [4, 7]) {
    const swarm = await Swarm.start({ timeouts: 'production', nodes, checkpointInterval: 8 });
    try {
      for (const { name, choices } of QUESTIONS) console.log((await ballot(swarm, name, choices)).join('\t'));
    } finally {
      await swarm.stop();
    }
  }
}
