import type { EvidenceVerdict } from '@concordat/evidence';
import { nodeId, type Digest, type MemberIndex, type Sequence, type Signed, type View } from '@concordat/protocol';
import { CALM, Cluster } from '../index';
import { quickHash } from '../keys/quick-hash';
import { WatchdogChecker } from './watchdog';

const cluster = new Cluster(1, CALM);
const liar = 2 as MemberIndex;
const [first, second] = ['a', 'b'].map((digit) => {
  const place = { epoch: cluster.committee.epoch, view: 0 as View, sequence: 1 as Sequence, sender: liar };
  const statement = { kind: 'prepare', digest: digit.repeat(64) as Digest, ...place } as const;
  return { statement, signature: cluster.signatures.signerOf(liar).sign(statement) };
}) as [Pair, Pair];

interface Pair {
  readonly statement: Omit<Extract<Signed, { kind: 'prepare' }>, 'signature'>;
  readonly signature: Uint8Array;
}

describe("the simulator's check of the external equivocation detector", () => {
  const messages = [first, second].map(({ statement, signature }) => ({ ...statement, signature }));
  const evidence = { kind: 'equivocation', accused: liar, first, second } as const;

  it.each([
    {
      name: 'passes if both a member and the detector identify a Byzantine member',
      heard: messages,
      isCorrect: false,
      rules: [],
    },
    {
      name: 'fails if the detector accuses an honest member',
      heard: messages,
      isCorrect: true,
      rules: ['watchdog-framing'],
    },
    {
      name: 'fails if the detector misses evidence that a member found',
      heard: messages.slice(1),
      isCorrect: false,
      rules: ['watchdog-owed'],
    },
    { name: 'ignores invalid evidence from a member', heard: [], isCorrect: true, holds: false, rules: [] },
  ])('$name', ({ heard, isCorrect, rules, holds = true }) => {
    const found: string[] = [];
    const { verifyStatement } = cluster.signatures;
    const blame = (rule: string): void => void found.push(rule);
    const judge = (): EvidenceVerdict =>
      holds ? { holds, accused: nodeId('node-2'), evidence } : { holds, reason: 'none' };
    const checker = new WatchdogChecker(blame, cluster.history, () => isCorrect, verifyStatement, judge, quickHash);
    for (const message of heard) checker.received(0 as MemberIndex, message);
    checker.found(0 as MemberIndex, evidence);
    expect(found).toEqual(rules);
  });

  it('feeds the detector every sent message, even one that no honest member received', () => {
    const found: string[] = [];
    const blame = (rule: string): void => void found.push(rule);
    const judge = (): EvidenceVerdict => ({ holds: true, accused: nodeId('node-2'), evidence });
    const checker = new WatchdogChecker(
      blame,
      cluster.history,
      () => true,
      cluster.signatures.verifyStatement,
      judge,
      quickHash,
    );
    for (const message of messages) checker.sent(liar, 3 as MemberIndex, message);
    expect(found).toEqual(['watchdog-framing']);
  });
});
