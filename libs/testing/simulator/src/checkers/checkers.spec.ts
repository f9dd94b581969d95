import type { CommittedBlock, Replica, ReplicaState } from '@concordat/consensus';
import type { Evidence } from '@concordat/evidence';
import {
  createBatch,
  NULL_DIGEST,
  type Batch,
  type Digest,
  type MemberIndex,
  type Millis,
  type Sequence,
  type Signed,
  type View,
  type VoteSignature,
} from '@concordat/protocol';
import { alteredEnvelope } from '@concordat/protocol/testing';
import { CALM, Cluster, quickHash, Random, START, Workload } from '../index';
import type { Append } from '../world/append';
import { AgreementChecker } from './agreement';
import { BlockIndex } from './blocks';
import { CertificatesChecker } from './certificates';
import { ConductChecker } from './conduct';
import { DurabilityChecker } from './durability';
import { EvidenceChecker } from './evidence';
import { PromisesChecker } from './promises';
import { RequestsChecker } from './requests';
import { StatesChecker } from './states';

const [A, B] = ['a', 'b'].map((digit) => digit.repeat(64)) as [Digest, Digest];
const member = (index: number): MemberIndex => index as MemberIndex;

const cluster = new Cluster(1, CALM);
const workload = new Workload(quickHash, new Random(1), cluster.signatures, START, CALM.workload);

const block = (sequence: number, digest: Digest, batch?: Batch, outcomes: number[] = []): CommittedBlock => ({
  sequence: sequence as Sequence,
  batch,
  certificate: {
    view: 0 as View,
    sequence: sequence as Sequence,
    digest,
    signatures: [0, 1, 2].map((sender) => ({ sender: member(sender), signature: new Uint8Array(32) })),
  },
  logTime: START,
  outcomes: Uint8Array.from(outcomes),
  headDigest: digest,
  changes: [],
});

const batchOf = (...envelopes: Batch['envelopes'][number][]): Batch => createBatch(quickHash, START, envelopes);

const vote = (
  kind: 'prePrepare' | 'prepare' | 'commit' | 'viewChange',
  view: number,
  digest: Digest,
  sequence = 1,
): Signed =>
  ({
    kind,
    epoch: 0,
    view,
    sequence: kind === 'viewChange' ? 0 : sequence,
    digest,
    sender: 1,
    signature: new Uint8Array(32),
    prepared: [],
    batch: undefined,
  }) as unknown as Signed;

const durable = (message: Signed): Append => ({ kind: 'vote', message });
const replicaAt = (executed: number, headDigest: Digest): Replica =>
  ({ state: () => ({ executed, headDigest }) as unknown as ReplicaState }) as Replica;

/** Runs a scenario, and returns the names of the rules that it breaks. */
function broken(story: (blame: (rule: string) => void) => void): string[] {
  const rules: string[] = [];
  story((rule) => void rules.push(rule));
  return rules;
}

describe("the simulator's checker that members' logs agree", () => {
  it.each([
    {
      name: 'reports different digests at one sequence',
      story: [
        [1, A],
        [1, B, 2],
      ],
      rules: ['agreement'],
    },
    {
      name: 'reports a skipped sequence',
      story: [
        [1, A],
        [3, A],
      ],
      rules: ['prefix'],
    },
    {
      name: 'reports a repeated sequence',
      story: [
        [1, A],
        [1, A],
      ],
      rules: ['prefix'],
    },
    {
      name: 'accepts identical logs at two members',
      story: [
        [1, A],
        [1, A, 2],
        [2, B],
        [2, B, 2],
      ],
      rules: [],
    },
  ] as { name: string; story: [number, Digest, number?][]; rules: string[] }[])('$name', ({ story, rules }) => {
    const found = broken((blame) => {
      const checker = new AgreementChecker(blame);
      for (const [sequence, digest, by] of story) checker.executed(member(by ?? 1), block(sequence, digest));
    });
    expect(found).toEqual(rules);
  });

  it.each([
    { name: 'reports a restart with a different history', executed: 1, head: B, decided: [1], rules: ['prefix'] },
    {
      name: 'reports a restart at a sequence that no member executed',
      executed: 2,
      head: A,
      decided: [1, 2],
      rules: ['prefix'],
    },
    { name: 'reports a restart that lost a durable decision', executed: 0, head: A, decided: [1], rules: ['prefix'] },
    { name: 'accepts a restart with the same history', executed: 1, head: A, decided: [1], rules: [] },
  ])('$name', ({ executed, head, decided, rules }) => {
    const found = broken((blame) => {
      const checker = new AgreementChecker(blame);
      checker.executed(member(1), block(1, A));
      checker.started(member(1), replicaAt(executed, head), decided);
    });
    expect(found).toEqual(rules);
  });
});

describe("the simulator's voting rule checker", () => {
  const stories: { name: string; tell: (checker: PromisesChecker) => void; rules: string[] }[] = [
    {
      name: 'reports two conflicting votes for one slot',
      tell: (checker) => {
        checker.signed(member(1), vote('prepare', 0, A));
        checker.signed(member(1), vote('prepare', 0, B));
      },
      rules: ['one-vote'],
    },
    {
      name: 'reports a vote that conflicts with a durable vote from before a crash',
      tell: (checker) => {
        checker.signed(member(1), vote('commit', 0, A));
        checker.durable(member(1), [durable(vote('commit', 0, A))]);
        checker.stopped(member(1));
        checker.signed(member(1), vote('commit', 0, B));
      },
      rules: ['one-vote'],
    },
    {
      name: 'accepts a different vote if a crash lost the first, unsent vote',
      tell: (checker) => {
        checker.signed(member(1), vote('prepare', 0, A));
        checker.stopped(member(1));
        checker.signed(member(1), vote('prepare', 0, B));
      },
      rules: [],
    },
    {
      name: 'reports a COMMIT in an old view after a VIEW-CHANGE',
      tell: (checker) => {
        checker.signed(member(1), vote('viewChange', 1, A));
        checker.durable(member(1), [durable(vote('viewChange', 1, A))]);
        checker.stopped(member(1));
        checker.signed(member(1), vote('commit', 0, A));
      },
      rules: ['promised-view'],
    },
    {
      name: 'reports a vote that is sent before it is durable',
      tell: (checker) => {
        checker.signed(member(1), vote('prepare', 0, A));
        checker.sent(member(1), member(2), vote('prepare', 0, A));
      },
      rules: ['durable-first'],
    },
  ];
  it.each(stories)('$name', ({ tell, rules }) => {
    expect(broken((blame) => tell(new PromisesChecker(blame, cluster.history)))).toEqual(rules);
  });
});

describe("the simulator's checker that members store data before they vote or acknowledge", () => {
  it('reports a member that sends a COMMIT or acknowledges a decision before the batch and its certificate are on disk', () => {
    const found = broken((blame) => {
      const checker = new DurabilityChecker(
        blame,
        (index) => index === 1,
        cluster.history,
        quickHash,
        new BlockIndex(),
      );
      checker.sent(member(1), member(2), vote('commit', 0, A));
      checker.acknowledged(member(2), block(1, A));
    });
    expect(found).toEqual(['durable-content', 'acknowledged']);
  });

  it('accepts a COMMIT whose prepared certificate is durable', () => {
    const certificate = {
      view: 0 as View,
      sequence: 1 as Sequence,
      digest: NULL_DIGEST,
      leaderSignature: new Uint8Array(0),
      signatures: [],
    };
    const found = broken((blame) => {
      const checker = new DurabilityChecker(
        blame,
        (index) => index === 1,
        cluster.history,
        quickHash,
        new BlockIndex(),
      );
      checker.durable(member(1), [{ kind: 'prepared', certificate }]);
      checker.sent(member(1), member(2), vote('commit', 0, NULL_DIGEST));
      checker.acknowledged(member(2), block(1, NULL_DIGEST));
    });
    expect(found).toEqual([]);
  });
});

describe("the simulator's checker of request execution", () => {
  const genuine = workload.ofGateway(member(0), 0, 'x');
  const rows: { name: string; blocks: CommittedBlock[]; rules: string[] }[] = [
    { name: 'accepts a request that is executed once', blocks: [block(1, A, batchOf(genuine), [0])], rules: [] },
    {
      name: 'reports a request that is executed twice',
      blocks: [block(1, A, batchOf(genuine), [0]), block(2, B, batchOf(genuine), [0])],
      rules: ['exactly-once'],
    },
    {
      name: 'accepts a repeated request that is marked as a duplicate',
      blocks: [block(1, A, batchOf(genuine), [0]), block(2, B, batchOf(genuine), [1])],
      rules: [],
    },
    {
      name: 'reports more outcomes than requests',
      blocks: [block(1, A, batchOf(genuine), [0, 0])],
      rules: ['validity'],
    },
    {
      name: 'reports an executed request without a valid signature',
      blocks: [block(1, A, batchOf(alteredEnvelope(genuine, { id: B })), [0])],
      rules: ['validity'],
    },
  ];
  it.each(rows)('$name', ({ blocks, rules }) => {
    const found = broken((blame) => {
      const checker = new RequestsChecker(blame, (envelope) => cluster.signatures.isGenuine(envelope));
      for (const next of blocks) checker.executed(member(1), next);
    });
    expect(found).toEqual(rules);
  });
});

describe("the simulator's member behaviour checker", () => {
  const statement = {
    kind: 'prepare',
    epoch: cluster.committee.epoch,
    view: 0 as View,
    sequence: 1 as Sequence,
    digest: A,
    sender: member(2),
  } as const;
  const { sign } = cluster.signatures.signerOf(member(2));
  const first = { statement, signature: sign(statement) };
  const other = { ...statement, digest: B };
  const second = { statement: other, signature: sign(other) };
  const { verifyStatement } = cluster.signatures;
  const { table } = cluster.committee;

  it.each([
    { name: 'accepts evidence against a Byzantine member', liar: 2, evidence: { first, second }, rules: [] },
    { name: 'reports evidence against an honest member', liar: 3, evidence: { first, second }, rules: ['framing'] },
    {
      name: 'reports evidence whose messages do not conflict',
      liar: 2,
      evidence: { first, second: first },
      rules: ['evidence'],
    },
    {
      name: 'reports evidence with a forged signature',
      liar: 2,
      evidence: { first, second: { ...second, signature: first.signature } },
      rules: ['evidence'],
    },
  ])('$name', ({ liar, evidence, rules }) => {
    const found = broken((blame) => {
      const checker = new ConductChecker(blame, (index) => index !== liar, verifyStatement, cluster.history);
      checker.accused(member(1), { kind: 'equivocation', accused: member(2), ...evidence });
    });
    expect(found).toEqual(rules);
  });

  it('reports a member that keeps too many log slots in memory, or whose view number decreases', () => {
    const state = {
      slots: 3 * table.windowSize + 1,
      peers: [],
      view: 1,
      promisedView: 1,
      logTime: 0 as Millis,
    } as unknown as ReplicaState;
    const found = broken((blame) => {
      const checker = new ConductChecker(blame, () => true, verifyStatement, cluster.history);
      checker.inspected(member(1), state);
      checker.inspected(member(1), { ...state, slots: 0, view: 0 as View, promisedView: 0 as View });
    });
    expect(found).toEqual(['bounds', 'views']);
  });

  it('reports a member whose request pool exceeds its limits, or that tracks more peers than the cluster has members', () => {
    const full = 2 + 2 * table.windowSize * 5;
    const state = { slots: 0, view: 0, promisedView: 0, poolEnvelopes: full + 1, poolBytes: 10, peers: [] };
    const found = broken((blame) => {
      const limits = { poolEnvelopesMax: 2, poolBytesMax: 100, batchSize: 5 };
      const checker = new ConductChecker(blame, () => true, verifyStatement, cluster.history, limits);
      checker.inspected(member(1), state as unknown as ReplicaState);
      checker.inspected(member(1), { ...state, poolEnvelopes: 2, poolBytes: 101 } as unknown as ReplicaState);
      checker.inspected(member(1), { ...state, poolEnvelopes: 2, peers: [1, 2, 3, 4, 5] } as unknown as ReplicaState);
      checker.inspected(member(1), { ...state, poolEnvelopes: full } as unknown as ReplicaState);
    });
    expect(found).toEqual(['bounds', 'bounds', 'bounds']);
  });
});

describe("the simulator's certificate checker", () => {
  const { committee, signatures } = cluster;
  const signed = (kind: 'commit' | 'prepare' | 'prePrepare', sender: number, digest = A): VoteSignature => {
    const statement = { kind, epoch: committee.epoch, view: 0 as View, sequence: 1 as Sequence, digest };
    const { sign } = signatures.signerOf(member(sender));
    return { sender: member(sender), signature: sign({ ...statement, sender: member(sender) }) };
  };
  const commits = (...senders: number[]): VoteSignature[] => senders.map((sender) => signed('commit', sender));
  const certified = (votes: readonly VoteSignature[]): CommittedBlock => {
    const plain = block(1, A);
    return { ...plain, certificate: { ...plain.certificate, signatures: votes } };
  };
  const check = (story: (checker: CertificatesChecker) => void): string[] =>
    broken((blame) =>
      story(
        new CertificatesChecker(blame, cluster.history, quickHash, {
          verifyStatement: signatures.verifyStatement,
          verifyAggregate: () => false,
        }),
      ),
    );

  it.each([
    { name: 'accepts a quorum', votes: commits(0, 1, 2), rules: [] },
    { name: 'reports too few votes', votes: commits(0, 1), rules: ['certificate'] },
    { name: 'reports a duplicate signer', votes: commits(0, 1, 1), rules: ['certificate'] },
    {
      name: 'reports a vote for another digest',
      votes: [...commits(0, 1), signed('commit', 2, B)],
      rules: ['certificate'],
    },
    { name: 'reports a PREPARE vote', votes: [...commits(0, 1), signed('prepare', 2)], rules: ['certificate'] },
    {
      name: 'reports an unknown signer',
      votes: [...commits(0, 1), { ...signed('commit', 2), sender: member(9) }],
      rules: ['certificate'],
    },
  ])('for a commit certificate, $name', ({ votes, rules }) => {
    expect(check((checker) => checker.executed(member(1), certified(votes)))).toEqual(rules);
  });

  it('reports a batch that is executed with a commit certificate for a different sequence number', () => {
    const rules = check((checker) =>
      checker.executed(member(1), { ...certified(commits(0, 1, 2)), sequence: 2 as Sequence }),
    );
    expect(rules).toEqual(['certificate']);
  });

  it.each([
    { name: 'accepts the leader and two other members', leader: 0, votes: [1, 2], rules: [] },
    { name: 'reports a leader that is counted twice', leader: 0, votes: [0, 1], rules: ['certificate'] },
    { name: 'reports a proposal from a non-leader', leader: 1, votes: [1, 2], rules: ['certificate'] },
  ])('for a prepared certificate, $name', ({ leader, votes, rules }) => {
    const certificate = {
      view: 0 as View,
      sequence: 1 as Sequence,
      digest: A,
      leaderSignature: signed('prePrepare', leader).signature,
      signatures: votes.map((sender) => signed('prepare', sender)),
    };
    const append: Append = { kind: 'prepared', certificate };
    expect(check((checker) => checker.durable(member(1), [append]))).toEqual(rules);
  });
});

describe("the simulator's checker that members' states agree", () => {
  const checkpoint = (sequence: number, digest: Digest): Signed =>
    ({ kind: 'checkpoint', sequence, digest, content: { stateDigest: digest } }) as unknown as Signed;

  it('reports different state digests at one checkpoint', () => {
    const found = broken((blame) => {
      const checker = new StatesChecker(blame);
      checker.signed(member(0), checkpoint(4, A));
      checker.signed(member(1), checkpoint(8, B));
      checker.signed(member(2), checkpoint(4, A));
      checker.signed(member(3), checkpoint(4, B));
    });
    expect(found).toEqual(['state-digest']);
  });

  it('reports different state digests of idle members at one sequence', () => {
    const status = (sequence: number, stateDigest: Digest): Signed =>
      ({ kind: 'status', sequence, stateDigest }) as unknown as Signed;
    const found = broken((blame) => {
      const checker = new StatesChecker(blame);
      checker.sent(member(0), member(3), status(5, A));
      checker.sent(member(1), member(3), status(6, B));
      checker.sent(member(2), member(3), status(5, B));
    });
    expect(found).toEqual(['state-digest']);
  });
});

describe("the simulator's check that members detect equivocation", () => {
  const of = (kind: Parameters<typeof vote>[0], view: number, digest: Digest): Signed => vote(kind, view, digest);
  const proof = (kind: 'prepare'): Evidence =>
    ({
      kind: 'equivocation',
      accused: 1,
      first: { statement: { kind, epoch: 0, sender: 1 } },
      second: {},
    }) as unknown as Evidence;
  const finish = (story: (checker: EvidenceChecker) => void): string[] =>
    broken((blame) => {
      const checker = new EvidenceChecker(blame, cluster.history, quickHash);
      story(checker);
      checker.finish();
    });

  it.each([
    {
      name: 'expects evidence for conflicting votes in one slot',
      votes: [of('prepare', 1, A), of('prepare', 1, B)],
      rules: ['evidence-owed'],
    },
    { name: 'expects no evidence for a repeated vote', votes: [of('prepare', 1, A), of('prepare', 1, A)], rules: [] },
    {
      name: 'expects no evidence for votes in different views',
      votes: [of('prepare', 1, A), of('prepare', 2, B)],
      rules: [],
    },
    {
      name: 'expects no evidence for votes of different phases',
      votes: [of('prepare', 1, A), of('commit', 1, B)],
      rules: [],
    },
    {
      name: 'expects no evidence for VIEW-CHANGEs for different views',
      votes: [of('viewChange', 2, A), of('viewChange', 1, B)],
      rules: [],
    },
    {
      name: 'expects evidence for conflicting VIEW-CHANGEs for one view',
      votes: [of('viewChange', 2, A), of('viewChange', 2, B)],
      rules: ['evidence-owed'],
    },
  ])('$name', ({ votes, rules }) => {
    const found = finish((checker) => {
      for (const message of votes) checker.received(member(0), message);
    });
    expect(found).toEqual(rules);
  });

  it.each([
    {
      name: 'passes if that member produces evidence',
      rules: [],
      act: (checker: EvidenceChecker) => checker.found(member(0), proof('prepare')),
    },
    {
      name: 'fails if only another member produces evidence',
      rules: ['evidence-owed'],
      act: (checker: EvidenceChecker) => checker.found(member(2), proof('prepare')),
    },
    {
      name: 'requires no evidence if that member crashes',
      rules: [],
      act: (checker: EvidenceChecker) => checker.stopped(member(0)),
    },
    {
      name: 'requires no evidence if that member discarded one vote as being for a future view',
      rules: [],
      act: (checker: EvidenceChecker) => checker.refused(member(0), of('prepare', 1, B), 'future_view'),
    },
    {
      name: 'fails if that member rejects the second vote without producing evidence',
      rules: ['evidence-owed'],
      act: (checker: EvidenceChecker) => checker.refused(member(0), of('prepare', 1, B), 'conflicting_proposal'),
    },
  ])('after a member receives conflicting votes, $name', ({ act, rules }) => {
    const found = finish((checker) => {
      checker.received(member(0), of('prepare', 1, A));
      checker.received(member(0), of('prepare', 1, B));
      act(checker);
    });
    expect(found).toEqual(rules);
  });

  it("does not require a restarted member to prove a peer's equivocation again if it has an earlier proof on disk", () => {
    const kept: Append = { kind: 'evidence', evidence: proof('prepare') };
    const story = (append: readonly Append[]) => (checker: EvidenceChecker) => {
      checker.durable(member(0), append);
      checker.stopped(member(0));
      checker.received(member(0), of('prepare', 2, A));
      checker.received(member(0), of('prepare', 2, B));
    };
    expect(finish(story([kept]))).toEqual([]);
    expect(finish(story([]))).toEqual(['evidence-owed']);
  });
});
