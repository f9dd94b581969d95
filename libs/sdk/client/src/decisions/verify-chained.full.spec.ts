import type { NamedSignature } from './named-signatures';
import { createHash } from 'node:crypto';
import { NULL_DIGEST, UNDECIDED_MAX, type Digest } from '@concordat/protocol';
import { decisionText } from './decision-certificate';
import type { ChainedDecision, CommittedDecision, DecisionChain } from './decision-format';
import { Decided, primitives } from '../testing/decided';
import { mutants, type Json } from '../testing/mutants';
import { verifyDecision, verifyDecisionText, type DecisionVerdict } from './verify-decision';

/** The timeout for tests that verify thousands of signatures. */
const MANY_MS = 120_000;

const decided = new Decided({ engine: 'hotstuff' });
const whole = decided.decision(0, 1) as ChainedDecision;
const verify = (certificate: unknown): DecisionVerdict => verifyDecision(certificate, decided.genesis, primitives);
const reasonOf = (verdict: DecisionVerdict): string => (verdict.holds ? 'holds' : verdict.reason);
const rowOf = (...views: readonly number[]) => views.map((view) => ({ view, batch: NULL_DIGEST }));

describe('a HotStuff decision certificate', () => {
  it('proves the decided value, its log position, and the voters of the last block', () => {
    expect(verify(whole)).toMatchObject({
      holds: true,
      decided_value: 'two',
      proposal_id: 'n2:0:8',
      view: 3,
      sequence: 12,
      committed_by: ['n0', 'n1', 'n3'],
      weight: 3,
      quorum_weight: 3,
    });
  });

  it('ends with the JSON fields "chain" and "votes", where a PBFT certificate ends with "commits"', () => {
    expect(Object.keys(whole).slice(-3)).toEqual(['batch_digest', 'chain', 'votes']);
    expect(whole.chain).toEqual({
      parent: { view: 2, digest: 'c'.repeat(64) },
      above: [
        { view: 4, batch_digest: NULL_DIGEST },
        { view: 5, batch_digest: NULL_DIGEST },
      ],
    });
    expect(Object.keys(new Decided().decision(0)).slice(-2)).toEqual(['batch_digest', 'commits']);
  });

  it('has votes that sign the chained block digest defined in the specification', () => {
    const u64 = (value: number): Buffer => {
      const bytes = Buffer.alloc(8);
      bytes.writeBigUInt64BE(BigInt(value));
      return bytes;
    };
    const hex = (value: string): Buffer => Buffer.from(value, 'hex');
    let below = whole.chain.parent;
    let height = whole.sequence;
    for (const block of [{ view: whole.view, batch_digest: whole.batch_digest }, ...whole.chain.above]) {
      const digest = createHash('sha256')
        .update('concordat/1 block\n')
        .update(
          Buffer.concat([u64(block.view), u64(height), u64(below.view), hex(below.digest), hex(block.batch_digest)]),
        )
        .digest('hex');
      below = { view: block.view, digest };
      height += 1;
    }
    const asked: string[] = [];
    verifyDecision(whole, decided.genesis, {
      ...primitives,
      verifySignature: (key, message, signature) => {
        asked.push(Buffer.from(message).toString('hex'));
        return primitives.verifySignature(key, message, signature);
      },
    });
    const votes = asked.filter((bytes) => bytes.endsWith(below.digest));
    expect(votes).toHaveLength(3);
    // The signed bytes of each vote must contain the message kind 16 (hex 10), followed by the view and height of the
    // last block.
    for (const bytes of votes) {
      const statement = bytes.slice(2 * ('concordat/1 statement\n'.length + 64));
      expect(statement.slice(0, 2)).toBe('10');
      expect(statement.slice(22, 54)).toBe(Buffer.concat([u64(5), u64(height - 1)]).toString('hex'));
    }
  });

  it.each([
    ['skipped views before the last three blocks', rowOf(7, 9, 10, 11)],
    ['a non-empty descendant block', [{ view: 4, batch: '1'.repeat(64) as Digest }, ...rowOf(5)]],
    ['the maximum number of descendant blocks', rowOf(...Array.from({ length: UNDECIDED_MAX }, (_, i) => 4 + i))],
  ])('is valid with %s', (_, above) => {
    const other = new Decided({ engine: 'hotstuff', above });
    expect(reasonOf(verifyDecision(other.decision(0), other.genesis, primitives))).toBe('holds');
  });

  it.each([
    ['only one descendant block', rowOf(4), /fewer than the three required blocks/],
    ['no descendant block', [], /fewer than the three required blocks/],
    ['a skipped view before the last block', rowOf(4, 6), /last three views are not consecutive/],
    ['a skipped view before the second-to-last block', rowOf(5, 6), /last three views are not consecutive/],
    ['views that do not ascend', rowOf(3, 4, 5), /views are not in ascending order/],
    ['too many blocks', rowOf(...Array.from({ length: UNDECIDED_MAX + 1 }, (_, i) => 4 + i)), /at most 2048 items/],
  ])('is invalid with %s, even if a quorum signed it', (_, above, reason) => {
    const other = new Decided({ engine: 'hotstuff', above });
    expect(reasonOf(verifyDecision(other.decision(0), other.genesis, primitives))).toMatch(reason);
  });

  it('is valid only if the total weight of its signers reaches the quorum', () => {
    const light = new Decided({ engine: 'hotstuff', signers: [0, 3] });
    expect(reasonOf(verifyDecision(light.decision(0), light.genesis, primitives))).toBe(
      'votes: commit certificate: the signers have a total weight of 2, which is below the quorum of 3',
    );
    const weights = [3, 3, 2, 2, 2];
    const heavy = new Decided({ engine: 'hotstuff', weights, signers: [0, 1, 2] });
    expect(reasonOf(verifyDecision(heavy.decision(0), heavy.genesis, primitives))).toBe('holds');
  });
});

describe('a tampered HotStuff decision certificate', () => {
  it(
    'is rejected after a change to any character, number, key or list item',
    () => {
      let tried = 0;
      for (const mutant of mutants(whole as unknown as Json)) {
        const verdict = verify(mutant.value);
        if (verdict.holds) throw new Error(`holds with ${mutant.path}`);
        if (verdict.reason === '') throw new Error(`no reason for ${mutant.path}`);
        tried++;
      }
      expect(tried).toBeGreaterThan(6_000);
    },
    MANY_MS,
  );

  it(
    'is rejected after a bit flip in any byte of its text',
    () => {
      const text = decisionText(whole);
      expect(reasonOf(verifyDecisionText(text, decided.genesis, primitives))).toBe('holds');
      for (let i = 0; i < text.length; i++) {
        const changed = text.slice(0, i) + String.fromCharCode(text.charCodeAt(i) ^ 1) + text.slice(i + 1);
        if (verifyDecisionText(changed, decided.genesis, primitives).holds) throw new Error(`byte ${String(i)} holds`);
      }
    },
    MANY_MS,
  );

  const { chain, votes: named, ...place } = whole;
  const votes = named as readonly NamedSignature[];
  const other = '0'.repeat(64);
  const [first, second] = chain.above;
  const withChain = (change: Partial<Record<keyof DecisionChain, unknown>>): object => ({
    ...whole,
    chain: { ...chain, ...change },
  });
  const rows: readonly [string, unknown, RegExp][] = [
    ['another view', { ...whole, view: 2 }, /do not ascend|not consecutive/],
    ['another sequence', { ...whole, sequence: 13 }, /votes: .*signature of member 0 is invalid/],
    [
      'a sequence of 2^53-1',
      { ...whole, sequence: Number.MAX_SAFE_INTEGER },
      /votes: .*last block exceeds the limit of 2\^53-1/,
    ],
    ['another parent', withChain({ parent: { ...chain.parent, digest: other } }), /signature of member 0 is invalid/],
    ['its parent in another view', withChain({ parent: { ...chain.parent, view: 1 } }), /member 0 is invalid/],
    [
      'the same view for a block and its parent',
      withChain({ parent: { ...chain.parent, view: 3 } }),
      /views are not in ascending order/,
    ],
    [
      'a changed batch in a descendant block',
      withChain({ above: [{ ...first, batch_digest: other }, second] }),
      /member 0 is invalid/,
    ],
    ['another last batch', withChain({ above: [first, { ...second, batch_digest: other }] }), /member 0 is invalid/],
    ['another last view', withChain({ above: [first, { ...second, view: 6 }] }), /not consecutive/],
    ['one block fewer', withChain({ above: [first] }), /fewer than the three required blocks/],
    ['one block more', withChain({ above: [first, second, { ...second, view: 6 }] }), /member 0 is invalid/],
    ['blocks in another order', withChain({ above: [second, first] }), /not consecutive/],
    ['a block that is not an object', withChain({ above: [first, second, 7] }), /chain\.above\[2\] must be an object/],
    [
      'an unknown field in a block',
      withChain({ above: [{ ...first, sequence: 13 }, second] }),
      /above\[0\]\.sequence is not a known field/,
    ],
    ['a block without its batch', withChain({ above: [{ view: 4 }, second] }), /above\[0\]\.batch_digest is missing/],
    ['a null parent', withChain({ parent: null }), /chain\.parent must be an object/],
    ['descendant blocks that are not a list', withChain({ above: {} }), /chain\.above must be a list/],
    ['no chain', { ...whole, chain: null }, /chain must be an object/],
    ['votes without a chain', { ...place, votes }, /votes is not a known field/],
    [
      'votes as COMMITs',
      { ...place, commits: votes },
      /commits: commit certificate: a HotStuff certificate must have a chain/,
    ],
    ['a chain with COMMITs', { ...place, chain, commits: votes }, /commits is not a known field/],
    ['both votes and COMMITs', { ...whole, commits: votes }, /commits is not a known field/],
    [
      'too few votes',
      { ...whole, votes: votes.slice(1) },
      /votes: .*the signers have a total weight of 2, which is below the quorum of 3/,
    ],
    ['a duplicate voter', { ...whole, votes: [votes[0], votes[0], votes[1]] }, /votes\[1\]: n0 appears twice/],
    ['votes in another order', { ...whole, votes: votes.toReversed() }, /out of the member table's order/],
    [
      'a vote from a non-member',
      { ...whole, votes: [...votes, { node_id: 'n9', signature: '' }] },
      /n9 is not a member/,
    ],
  ];
  it.each(rows)('is rejected with %s', (_, certificate, reason) =>
    expect(reasonOf(verify(certificate))).toMatch(reason),
  );

  it('is rejected by the verifier of a PBFT cluster, even if its blocks and votes are copied into a PBFT certificate', () => {
    const plain = new Decided();
    expect(reasonOf(verifyDecision(whole, plain.genesis, primitives))).toMatch(/swarm_id does not match the genesis/);
    const { commits: _, ...own } = plain.decision(0, 1) as CommittedDecision;
    const swapped = { ...own, chain, votes };
    expect(reasonOf(verifyDecision(swapped, plain.genesis, primitives))).toBe(
      'votes: commit certificate: a PBFT certificate must not have a chain',
    );
  });
});
