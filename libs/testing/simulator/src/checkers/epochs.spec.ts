import type { CommittedBlock } from '@concordat/consensus';
import {
  Committee,
  Epochs,
  type Authentic,
  type Digest,
  type Epoch,
  type EpochChange,
  type MemberIndex,
  type Sequence,
  type Signed,
  type View,
} from '@concordat/protocol';
import { EpochHistory } from '../world/epoch-history';
import { CALM, Cluster, quickHash, Random, START, Workload } from '../index';
import type { Seat } from '../watch';
import { AdmissionsChecker } from './admissions';
import { BlockIndex } from './blocks';
import { CertificatesChecker } from './certificates';
import { EpochsChecker } from './epochs';

const A = 'a'.repeat(64) as Digest;
const member = (index: number): MemberIndex => index as MemberIndex;

const cluster = new Cluster(1, CALM);
const workload = new Workload(quickHash, new Random(1), cluster.signatures, START, CALM.workload);

/** Runs a scenario, and returns the names of the rules that it breaks. */
function broken(story: (blame: (rule: string) => void) => void): string[] {
  const rules: string[] = [];
  story((rule) => void rules.push(rule));
  return rules;
}

describe("the simulator's checker of membership epochs", () => {
  const { committee, history } = cluster;
  const seat = { committee, self: member(1) };
  const check = (story: (checker: EpochsChecker) => void, isCorrect = true): string[] =>
    broken((blame) => {
      const checker = new EpochsChecker(blame, history, () => isCorrect, new BlockIndex());
      checker.began(member(1), seat);
      story(checker);
    });
  const by = (sender: number, sequence: number, epoch = 0): Signed =>
    ({ kind: 'commit', view: 0, sequence, digest: A, sender, epoch }) as unknown as Signed;
  const next = (isolated: boolean): EpochChange => ({
    certificate: {} as EpochChange['certificate'],
    table: {
      ...committee.table,
      epoch: 1 as Epoch,
      baseSequence: 12 as Sequence,
      members: committee.table.members.map((one, index) => ({ ...one, isolated: isolated && index === 2 })),
    },
  });
  const led = (change: EpochChange): Epochs => {
    const epochs = new Epochs(quickHash, committee.table);
    epochs.add(change);
    return epochs;
  };

  it.each([
    { name: "accepts a vote under the member's own index", story: [by(1, 12)], rules: [] },
    { name: "reports a vote under another member's index", story: [by(2, 12)], rules: ['epochs'] },
    { name: 'reports a vote from a non-voting node', story: [by(0xffff, 12)], rules: ['epochs'] },
    { name: 'reports a vote for an epoch that the voter is not in', story: [by(1, 14, 1)], rules: ['epochs'] },
  ])('$name', ({ story, rules }) => {
    expect(check((checker) => story.forEach((message) => checker.signed(member(1), message)))).toEqual(rules);
  });

  it("reports a vote beyond an epoch's last sequence number, even if the vote was cast before the epoch's end was known", () => {
    const own = new EpochHistory(quickHash, committee.table);
    const found = broken((blame) => {
      const checker = new EpochsChecker(blame, own, () => true, new BlockIndex());
      checker.began(member(1), seat);
      checker.signed(member(1), by(1, 13));
      checker.ended(member(2), next(false), led(next(false)));
    });
    expect(found).toEqual(['epochs']);
  });

  it("reports a violation if members disagree on an epoch's membership, or if an honest member's voting rights are suspended", () => {
    const own = new EpochHistory(quickHash, committee.table);
    const found = broken((blame) => {
      const checker = new EpochsChecker(blame, own, () => true, new BlockIndex());
      checker.ended(member(2), next(false), led(next(false)));
      checker.ended(member(3), next(true), led(next(true)));
    });
    expect(found).toEqual(['epochs', 'framing']);
  });
});

describe("the simulator's checker of certificates with weighted votes", () => {
  const certified = (weights: readonly number[], isolated: readonly number[], ...signers: number[]): string[] => {
    const members = cluster.committee.table.members.map((one, index) => ({
      ...one,
      weight: weights[index] ?? 1,
      isolated: isolated.includes(index),
    }));
    const history = new EpochHistory(quickHash, { ...cluster.committee.table, members, weightedVoting: true });
    const signatures = signers.map((sender) => ({ sender: member(sender), signature: new Uint8Array(32) }));
    const certificate = { view: 0 as View, sequence: 1 as Sequence, digest: A, signatures };
    const block = { sequence: 1 as Sequence, certificate } as unknown as CommittedBlock;
    return broken((blame) => {
      const checker = new CertificatesChecker(blame, history, quickHash, {
        verifyStatement: () => true,
        verifyAggregate: () => false,
      });
      checker.executed(member(1), block);
    });
  };

  it.each([
    {
      name: 'reports a majority below the quorum weight',
      weights: [5, 5, 5, 1],
      isolated: [],
      signers: [0, 1],
      wrong: true,
    },
    { name: 'accepts a quorum by weight', weights: [5, 5, 5, 1], isolated: [], signers: [0, 1, 2], wrong: false },
    {
      name: 'reports a certificate that reaches a quorum only by counting a suspended member',
      weights: [1, 1, 1, 1],
      isolated: [2],
      signers: [0, 1, 2],
      wrong: true,
    },
    {
      name: 'accepts a certificate that reaches a quorum without counting a suspended member',
      weights: [1, 1, 1, 1],
      isolated: [3],
      signers: [0, 1, 2],
      wrong: false,
    },
  ])('$name', ({ weights, isolated, signers, wrong }) => {
    expect(certified(weights, isolated, ...signers)).toEqual(wrong ? ['certificate'] : []);
  });
});

describe("the simulator's rule that a member must complete every request that it accepted", () => {
  const seatIn = (epoch: number, self: number): Seat => ({
    committee: new Committee({ ...cluster.committee.table, epoch: epoch as Epoch }, quickHash),
    self: member(self),
  });
  const owed = (act: (checker: AdmissionsChecker) => void): number => {
    const checker = new AdmissionsChecker();
    checker.began(member(1), seatIn(0, 1));
    checker.admitted(member(1), workload.ofClient(0, { client: 0, text: 'owed' }) as Authentic);
    act(checker);
    return checker.open(() => false).length;
  };

  it.each([
    { name: 'applies while the member runs', act: () => undefined, count: 1 },
    {
      name: 'still applies after a membership change',
      act: (c: AdmissionsChecker) => c.began(member(1), seatIn(1, 1)),
      count: 1,
    },
    {
      name: 'exempts a member that leaves',
      act: (c: AdmissionsChecker) => c.began(member(1), seatIn(1, 0xffff)),
      count: 0,
    },
    { name: 'exempts a member that crashes', act: (c: AdmissionsChecker) => c.stopped(member(1)), count: 0 },
  ])('$name', ({ act, count }) => expect(owed(act)).toBe(count));
});
