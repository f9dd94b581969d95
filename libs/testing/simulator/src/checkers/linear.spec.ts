import type { CommittedBlock, DurableRecord } from '@concordat/consensus';
import {
  createBatch,
  NULL_DIGEST,
  rootOf,
  signMessage,
  timeoutDigest,
  type Batch,
  type CommitChain,
  type MemberIndex,
  type Millis,
  type BlockProposal,
  type QuorumCertificate,
  type Sequence,
  type Signed,
  type View,
} from '@concordat/protocol';
import { propose, voteFor } from '../adversaries/linear/blocks';
import type { Append } from '../world/append';
import { CALM, Cluster, quickHash } from '../index';
import { BlockIndex } from './blocks';
import { CertificatesChecker } from './certificates';
import { DurabilityChecker } from './durability';
import { LinearChecker } from './linear';
import { PromisesChecker } from './promises';

const { committee, signatures, history } = new Cluster(1, { ...CALM, engine: 'hotstuff' });
const ROOT = rootOf(quickHash, committee);
const member = (index: number): MemberIndex => index as MemberIndex;
const toolsOf = (index: number) => ({ committee, hash: quickHash, signer: signatures.signerOf(member(index)) });
const BATCH = createBatch(quickHash, 1 as Millis, []);

const voteOf = (index: number, block: BlockProposal): Signed => voteFor(toolsOf(index), block);

function certify({ view, sequence, digest }: BlockProposal, ...signers: number[]): QuorumCertificate {
  const votes = (signers.length === 0 ? [0, 1, 2] : signers).map((index) =>
    voteOf(index, { view, sequence, digest } as BlockProposal),
  );
  return { view, sequence, digest, signatures: votes.map(({ sender, signature }) => ({ sender, signature })) };
}

/** Returns a block from the leader of `view` that extends `parent`, or the root if `parent` is undefined. */
function blockOn(parent: BlockProposal | undefined, view: number, batch?: Batch): Signed<BlockProposal> {
  const justify = parent === undefined ? undefined : certify(parent);
  return propose(toolsOf(committee.leaderOf(view as View)), view as View, { justify, timeouts: undefined }, batch);
}

/** Returns a chain of blocks in consecutive views that extends the root. */
function row(length: number): Signed<BlockProposal>[] {
  const blocks: Signed<BlockProposal>[] = [];
  for (let view = 1; view <= length; view++) blocks.push(blockOn(blocks.at(-1), view));
  return blocks;
}

function timeoutOf(index: number, view: number, highest?: BlockProposal): Signed {
  const of = { view: highest?.view ?? ROOT.view, digest: highest?.digest ?? ROOT.digest };
  const justify = highest === undefined ? undefined : certify(highest);
  const place = { kind: 'timeout', view: view as View, sequence: 0 as Sequence } as const;
  return signMessage(toolsOf(index).signer, {
    ...place,
    digest: timeoutDigest(quickHash, of),
    highest: of,
    justify,
    timeouts: undefined,
  });
}

const voted = (message: Signed): Append => ({ kind: 'vote', message });
const record = (kept: DurableRecord): Append => kept;

/**
 * Returns the decision for the first of the blocks. Its proof is the chain of later blocks, with a certificate for the
 * last block.
 */
function decisionOf(blocks: readonly BlockProposal[], ...signers: number[]): CommittedBlock {
  const [first, ...above] = blocks;
  const last = blocks.at(-1);
  if (first === undefined || last === undefined) throw new RangeError('no block');
  const { view, sequence, batchDigest, parent, batch } = first;
  const chain: CommitChain = { parent, above: above.map((block) => ({ view: block.view, batch: block.batchDigest })) };
  const { signatures: votes } = certify(last, ...signers);
  return {
    sequence,
    batch,
    certificate: { view, sequence, digest: batchDigest, signatures: votes, chain },
    logTime: 1 as Millis,
    outcomes: new Uint8Array(0),
    headDigest: batchDigest,
    changes: [],
  };
}

type Blame = (rule: string) => void;

/** Runs a scenario, and returns the names of the rules that it breaks. */
function broken(story: (blame: Blame) => void): string[] {
  const rules: string[] = [];
  story((rule) => void rules.push(rule));
  return rules;
}

describe("the simulator's HotStuff checker", () => {
  const tell = (
    known: readonly BlockProposal[],
    story: (checker: LinearChecker) => void,
    faulty: number[] = [],
  ): string[] =>
    broken((blame) => {
      const index = new BlockIndex();
      for (const block of known) index.received(member(0), block as Signed<BlockProposal>);
      const checker = new LinearChecker(blame, quickHash, history, index, (node) => !faulty.includes(node));
      for (const node of [0, 1, 2, 3]) checker.began(member(node), { committee, self: member(node) });
      story(checker);
    });
  const [a, b, c, d] = row(4) as [
    Signed<BlockProposal>,
    Signed<BlockProposal>,
    Signed<BlockProposal>,
    Signed<BlockProposal>,
  ];
  /** A block that conflicts with the block on which a member locks when it votes for block `c`. */
  const rival = blockOn(undefined, 4, BATCH);
  const durably = (checker: LinearChecker, index: number, block: BlockProposal): void => {
    const message = voteOf(index, block);
    checker.signed(member(index), message);
    checker.durable(member(index), [voted(message)]);
  };

  it('accepts votes for a chain of consecutive blocks', () => {
    expect(tell([a, b, c, d], (checker) => [a, b, c, d].forEach((block) => durably(checker, 1, block)))).toEqual([]);
  });

  it('reports a vote for an unknown block or with the wrong height', () => {
    expect(tell([a], (checker) => checker.signed(member(1), voteOf(1, b)))).toEqual(['lock']);
    const higher = { ...a, sequence: 2 as Sequence };
    expect(tell([a], (checker) => checker.signed(member(1), voteOf(1, higher)))).toEqual(['lock']);
  });

  it('reports a vote that conflicts with the locked block, also after a crash', () => {
    const story = (isKept: boolean) =>
      tell([a, b, c, rival], (checker) => {
        checker.signed(member(1), voteOf(1, c));
        if (isKept) checker.durable(member(1), [voted(voteOf(1, c))]);
        checker.stopped(member(1));
        checker.signed(member(1), voteOf(1, rival));
      });
    expect(story(true)).toEqual(['lock']);
    // A vote that was lost before it became durable does not lock the member.
    expect(story(false)).toEqual([]);
  });

  it("allows a vote justified by a newer certificate to conflict with the voter's locked block, but not with a decided block", () => {
    const newer = blockOn(undefined, 2, BATCH);
    const onNewer = blockOn(newer, 5);
    expect(
      tell([a, b, c, newer, onNewer], (checker) => {
        durably(checker, 1, c);
        checker.signed(member(1), voteOf(1, onNewer));
      }),
    ).toEqual([]);
    // A certificate that is newer than a member's locked block normally allows a conflicting vote. After the member has
    // decided a later block, the same certificate no longer allows that vote.
    const [p, q, r] = [blockOn(undefined, 5), blockOn(blockOn(undefined, 5), 6), blockOn(blockOn(undefined, 5), 7)];
    const beside = blockOn(rival, 8);
    const held = (isDecided: boolean) =>
      tell([a, b, c, d, p, q, r, rival, beside], (checker) => {
        durably(checker, 1, d);
        if (isDecided) checker.executed(member(1), decisionOf([p, q, r]));
        checker.signed(member(1), voteOf(1, beside));
      });
    expect(held(false)).toEqual([]);
    expect(held(true)).toEqual(['lock']);
  });

  it('reports two blocks of one view that could both be certified', () => {
    const twin = blockOn(undefined, 1, BATCH);
    const story = (faulty: number[], first: number[], second: number[]) =>
      tell(
        [a, twin],
        (checker) => {
          for (const index of first) durably(checker, index, a);
          for (const index of second) durably(checker, index, twin);
        },
        faulty,
      );
    expect(story([], [0, 1, 2], [0, 1, 2])).toEqual(['two-quorums']);
    expect(story([2, 3], [0], [1])).toEqual(['two-quorums']);
    expect(story([3], [0, 1], [2])).toEqual([]);
  });

  it('reports each of these violations: proposing without being leader, sending a vote to the wrong member, hiding a certificate in a TIMEOUT', () => {
    const stranger = propose(toolsOf(3), 1 as View, { justify: undefined, timeouts: undefined }, undefined);
    expect(tell([], (checker) => checker.signed(member(3), stranger))).toEqual(['leader']);
    expect(tell([], (checker) => checker.signed(committee.leaderOf(1 as View), a))).toEqual([]);
    const next = committee.leaderOf((a.view + 1) as View);
    const [other] = committee.indexesInOrder.filter((index) => index !== next && index !== 3);
    expect(tell([a], (checker) => checker.sent(member(3), next, voteOf(3, a)))).toEqual([]);
    expect(tell([a], (checker) => checker.sent(member(3), other ?? next, voteOf(3, a)))).toEqual(['vote-path']);
    const after = (highest: BlockProposal | undefined) =>
      tell([a, b, c], (checker) => {
        durably(checker, 1, c);
        checker.signed(member(1), timeoutOf(1, 4, highest));
      });
    expect(after(a)).toEqual(['hidden-certificate']);
    expect(after(b)).toEqual([]);
  });

  it('lets a member omit its highest certificate from a TIMEOUT only after restarting from a checkpoint that covers its last vote', () => {
    const story = (stable: number, restarts: boolean) =>
      tell([a, b, c], (checker) => {
        durably(checker, 1, c);
        checker.durable(member(1), [{ kind: 'stable', certificate: { sequence: stable } } as Append]);
        if (restarts) checker.began(member(1), { committee, self: member(1) });
        checker.signed(member(1), timeoutOf(1, 4));
      });
    expect(story(c.sequence, true)).toEqual([]);
    expect(story(c.sequence, false)).toEqual(['hidden-certificate']);
    expect(story(b.sequence, true)).toEqual(['hidden-certificate']);
  });

  it('reports two blocks decided at one height', () => {
    const other = blockOn(undefined, 2);
    const story = (second: CommittedBlock) =>
      tell([], (checker) => {
        checker.executed(member(1), decisionOf([a, b, c]));
        checker.executed(member(2), second);
      });
    // Both decisions contain the null batch, and differ only in their blocks.
    expect(story(decisionOf([other, blockOn(other, 3), blockOn(blockOn(other, 3), 4)]))).toEqual(['agreement']);
    expect(story(decisionOf([a, b, c]))).toEqual([]);
  });
});

describe("the simulator's certificate checker with HotStuff", () => {
  const check = (story: (checker: CertificatesChecker) => void): string[] =>
    broken((blame) =>
      story(
        new CertificatesChecker(blame, history, quickHash, {
          verifyStatement: signatures.verifyStatement,
          verifyAggregate: () => false,
        }),
      ),
    );
  const [a, b, c] = row(3) as [Signed<BlockProposal>, Signed<BlockProposal>, Signed<BlockProposal>];
  const late = blockOn(b, 4);
  const decide = (block: CommittedBlock) => check((checker) => checker.executed(member(1), block));

  it('accepts a commit proof that ends with three blocks in consecutive views', () => {
    expect(decide(decisionOf([a, b, c]))).toEqual([]);
    expect(decide(decisionOf([a, b, late, blockOn(late, 5), blockOn(blockOn(late, 5), 6)]))).toEqual([]);
  });

  it.each([
    { name: 'only two votes', block: decisionOf([a, b, c], 0, 1) },
    { name: 'a duplicate vote', block: decisionOf([a, b, c], 0, 1, 1) },
    { name: 'only two blocks', block: decisionOf([a, b]) },
    { name: 'a gap between views', block: decisionOf([a, b, late]) },
    { name: 'votes for another block', block: decisionOf([a, b, { ...c, batchDigest: BATCH.digest }]) },
  ])('reports a commit proof with $name', ({ block }) => expect(decide(block)).toEqual(['certificate']));

  it('verifies the quorum certificate and the timeout certificate of a proposal', () => {
    const weak = propose(toolsOf(1), 2 as View, { justify: certify(a, 0, 1), timeouts: undefined }, undefined);
    const leap = propose(toolsOf(1), 3 as View, { justify: certify(a), timeouts: undefined }, undefined);
    const ends = [0, 1, 2].map((index) => timeoutOf(index, 2, a));
    const given = (of: readonly Signed[]) => ({
      view: 2 as View,
      timeouts: of.flatMap((message) =>
        message.kind === 'timeout'
          ? [{ sender: message.sender, highest: message.highest, signature: message.signature }]
          : [],
      ),
    });
    const onEnd = (of: readonly Signed[], justify: QuorumCertificate | undefined) =>
      propose(toolsOf(1), 3 as View, { justify, timeouts: given(of) }, undefined);
    const kept = (message: Signed<BlockProposal>) =>
      check((checker) => checker.durable(member(1), [record({ kind: 'proposal', message })]));
    expect(kept(b)).toEqual([]);
    expect(kept(weak)).toEqual(['certificate']);
    expect(kept(leap)).toEqual(['view-proof']);
    expect(kept(onEnd(ends, certify(a)))).toEqual([]);
    expect(kept(onEnd(ends.slice(1), certify(a)))).toEqual(['certificate']);
    // The proposal's certificate is older than the certificate that the members reported in their timeouts.
    expect(kept(onEnd(ends, undefined))).toEqual(['view-proof']);
  });
});

describe("the simulator's durability checker with HotStuff", () => {
  const [a, b, c] = row(3) as [Signed<BlockProposal>, Signed<BlockProposal>, Signed<BlockProposal>];
  const lock = (view: number): Append =>
    record({ kind: 'lock', epoch: committee.epoch, locked: { view: view as View, digest: a.digest } });
  const tell = (story: (checker: DurabilityChecker) => void): string[] =>
    broken((blame) => {
      const index = new BlockIndex();
      for (const block of [a, b, c]) index.received(member(0), block);
      story(new DurabilityChecker(blame, () => true, history, quickHash, index));
    });

  it.each([
    { name: 'reports a vote sent before anything is stored', kept: [], rules: ['durable-content'] },
    {
      name: 'reports a vote sent before the lock is stored',
      kept: [record({ kind: 'proposal', message: c })],
      rules: ['durable-content'],
    },
    { name: 'reports a vote sent before the block is stored', kept: [lock(1)], rules: ['durable-content'] },
    {
      name: 'accepts a vote sent after block and lock are stored',
      kept: [record({ kind: 'proposal', message: c }), lock(1)],
      rules: [],
    },
    {
      name: "accepts a leader's vote sent after its proposal and lock are stored",
      kept: [voted(c), lock(1)],
      rules: [],
    },
  ])('$name', ({ kept, rules }) => {
    const found = tell((checker) => {
      checker.durable(member(1), kept);
      checker.sent(member(1), member(2), voteOf(1, c));
    });
    expect(found).toEqual(rules);
  });

  it('reports a vote for a block that was stored without its batch', () => {
    const full = blockOn(undefined, 1, BATCH);
    const found = tell((checker) => {
      checker.durable(member(1), [record({ kind: 'proposal', message: { ...full, batch: undefined } })]);
      checker.sent(member(1), member(2), voteOf(1, full));
    });
    expect(found).toEqual(['durable-content']);
  });

  it('reports an acknowledged decision that less than a quorum has stored', () => {
    const keptBy = (...holders: number[]) =>
      tell((checker) => {
        for (const index of holders) checker.durable(member(index), [record({ kind: 'proposal', message: a })]);
        checker.acknowledged(member(0), decisionOf([a, b, c]));
      });
    expect(keptBy(0, 1, 2)).toEqual([]);
    expect(keptBy(0, 1)).toEqual(['acknowledged']);
  });
});

describe("the simulator's voting rule checker with HotStuff", () => {
  const [a, b] = row(2) as [Signed<BlockProposal>, Signed<BlockProposal>];
  const twin = blockOn(undefined, 2, BATCH);
  const tell = (...said: (Signed | 'crash')[]): string[] =>
    broken((blame) => {
      const checker = new PromisesChecker(blame, history);
      checker.began(member(1), { committee, self: member(1) });
      for (const message of said) {
        if (message === 'crash') checker.stopped(member(1));
        else {
          checker.signed(member(1), message);
          checker.durable(member(1), [voted(message)]);
        }
      }
    });

  it.each([
    { name: 'accepts votes in increasing views', said: [voteOf(1, a), voteOf(1, b)], rules: [] },
    {
      name: 'reports a vote in an earlier view after a crash',
      said: [voteOf(1, b), 'crash', voteOf(1, a)],
      rules: ['promised-view'],
    },
    // The two votes are for different sequences, but a member may vote only once per view.
    { name: 'reports two votes in one view', said: [voteOf(1, b), voteOf(1, twin)], rules: ['one-vote'] },
    { name: 'reports two proposals in one view', said: [b, 'crash', twin], rules: ['one-vote'] },
    { name: 'accepts a vote followed by a TIMEOUT', said: [voteOf(1, a), timeoutOf(1, 1)], rules: [] },
    {
      name: 'reports a vote after a TIMEOUT for the same view',
      said: [timeoutOf(1, 1), 'crash', voteOf(1, a)],
      rules: ['promised-view'],
    },
    {
      name: 'reports a proposal after a TIMEOUT for the same view',
      said: [timeoutOf(1, 2), b],
      rules: ['promised-view'],
    },
    { name: 'accepts a vote in the view after a TIMEOUT', said: [timeoutOf(1, 1), voteOf(1, b)], rules: [] },
    {
      name: 'reports two different TIMEOUTs for one view',
      said: [timeoutOf(1, 2), timeoutOf(1, 2, a)],
      rules: ['one-vote'],
    },
  ] as { name: string; said: (Signed | 'crash')[]; rules: string[] }[])('$name', ({ said, rules }) => {
    expect(tell(...said)).toEqual(rules);
  });

  it("reports a vote below the member's current view, unless the member has restarted", () => {
    const story = (isCrashed: boolean) =>
      broken((blame) => {
        const checker = new PromisesChecker(blame, history);
        checker.began(member(1), { committee, self: member(1) });
        checker.entered(member(1), 5 as View);
        if (isCrashed) checker.stopped(member(1));
        checker.signed(member(1), voteOf(1, a));
      });
    expect(story(false)).toEqual(['promised-view']);
    expect(story(true)).toEqual([]);
  });
});

it("the simulator's ancestry check of two HotStuff blocks returns undefined while a block between them is unknown", () => {
  const index = new BlockIndex();
  const [a, b, c] = row(3) as [Signed<BlockProposal>, Signed<BlockProposal>, Signed<BlockProposal>];
  index.received(member(0), a);
  index.received(member(0), c);
  const root = { view: ROOT.view, digest: ROOT.digest };
  expect(index.extends(a, root)).toBe(true);
  expect(index.extends(c, root)).toBeUndefined();
  index.received(member(0), b);
  expect(index.extends(c, root)).toBe(true);
  expect(index.extends(c, { view: 1 as View, digest: NULL_DIGEST })).toBe(false);
});
