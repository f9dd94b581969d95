import { encodeQuestion, isBallotRefusal, parseQuestion } from '@concordat/ballots';
import { toBase64Url } from '@concordat/protocol';
import { ballotRecord, type BallotRecord } from './ballot-format';
import { ballotPaper } from './ballot-paper';
import { openBallotPaper, openBallotRecord } from './open-ballot';
import { balloted, openlyBalloted } from '../testing/balloted';
import { primitives } from '../testing/decided';
import { EpochHistory } from '../testing/epoch-history';
import { mutants, type Json } from '../testing/mutants';
import { verifyBallot, verifyBallotText } from './verify-ballot';
import { verifyBallotPaper, voteFor } from './verify-ballot-paper';

const history = new EpochHistory();
const across = { chain: history.chain() };
const verify = (record: unknown, more = {}) => verifyBallot(record, history.genesis, primitives, more);
const reasonOf = (verdict: ReturnType<typeof verify>): string => (verdict.holds ? 'holds' : verdict.reason);

const parts = balloted(history);
const record = ballotRecord(parts);
const other = ballotRecord(balloted(history, { votes: [1, 1, 1, 1] }));

/** Returns the record of a public (non-secret) ballot. */
const ballotOf = (options?: Parameters<typeof openlyBalloted>[1]) => openBallotRecord(openlyBalloted(history, options));

describe('verification of the result record of a poll with public votes', () => {
  const open = ballotOf();

  it('returns the outcome, each vote with its reason, and a tally that limits the combined weight of related voters', () => {
    const sums = [
      // The two voters of the provider `north` are capped at a quarter of the total weight. So together they count
      // 1.332 instead of 2.
      { choice: 'approve', votes: 3, weight: 3, counted_thousandths: 2332 },
      { choice: 'reject', votes: 1, weight: 2, counted_thousandths: 2000 },
      { choice: 'abstain', votes: 1, weight: 1, counted_thousandths: 1000 },
    ];
    const verdict = verify(open);
    expect(verdict).toMatchObject({ holds: true, ballot: 'n0:0:7', epoch: 0, voters: 5, cast: 5, result: sums });
    expect(verdict).toMatchObject({ outcome: { status: 'approved' }, invalid: [] });
    expect(verdict.holds && verdict.votes?.[2]).toEqual({
      ...{ voter: 2, name: 'cem', choice: 'reject', reason: 'not on a Friday 🗓' },
    });
    expect(verifyBallotText(JSON.stringify(open), history.genesis, primitives)).toEqual(verdict);
  });

  it('accepts a record signed after a membership change only if given the certificate of that change', () => {
    const later = ballotOf({ signedEpoch: 1 });
    expect(verify(later, across)).toMatchObject({ holds: true, epoch: 1 });
    expect(reasonOf(verify(later))).toMatch(/^signed_epoch 1 is unknown to the verifier/);
  });

  const { casts } = open;
  it.each([
    ['a vote left out', { casts: casts.slice(1) }, /^signatures: the signature of member 0 is invalid for these casts/],
    [
      'a vote replaced',
      { casts: [{ ...casts[0]!, vote: casts[2]!.vote }, ...casts.slice(1)] },
      /^casts: the signature/,
    ],
    ['too few signatures', { signatures: open.signatures.slice(1) }, /^signatures: the signers' weight is less/],
    ['a changed tally', { result: open.result.toReversed() }, /^result/],
    ['a changed outcome', { outcome: { status: 'rejected' } }, /^outcome/],
    ['the question of a secret ballot', { question: toBase64Url(parts.question) }, /^question: the ballot is secret/],
    ["another swarm's id", { swarm_id: 'ab'.repeat(32) }, /^swarm_id does not match the genesis/],
  ])('rejects a record with %s', (_, change, reason) => {
    expect(reasonOf(verify({ ...open, ...change }))).toMatch(reason);
  });
});

describe('verification of the result record of a secret poll', () => {
  it("needs only the cluster's genesis file in addition to the record", () => {
    expect(verify(record)).toEqual({
      holds: true,
      swarm: 'test',
      ballot: 'n0:0:7',
      epoch: 0,
      question: 'Which one?',
      result: [
        { choice: 'red', votes: 1 },
        { choice: 'green', votes: 1 },
        { choice: 'blue', votes: 2 },
      ],
      outcome: { status: 'chosen', choice: 'blue' },
      voters: 4,
      cast: 4,
      invalid: [],
    });
    expect(verifyBallotText(JSON.stringify(record, null, 2), history.genesis, primitives)).toEqual(verify(record));
  });

  it('lists invalid votes and excludes them from the tally', () => {
    const copied = ballotRecord(balloted(history, { votes: [2, 1, undefined] }));
    expect(verify(copied)).toMatchObject({
      result: [{ votes: 0 }, { votes: 1 }, { votes: 1 }],
      cast: 3,
      invalid: [{ voter: 2, code: 'bad_choice' }],
    });
  });

  it("rejects a record signed in a membership epoch before that of the poll's encryption key, but accepts a later epoch", () => {
    const later = ballotRecord(balloted(history, { keyEpoch: 1, signedEpoch: 2, signers: [0, 1, 2, 3] }));
    expect(verify(later, across)).toMatchObject({ holds: true, epoch: 1 });
    expect(reasonOf(verify(later))).toMatch(/^epoch 1 .* unknown to the verifier/);
    const before = ballotRecord(balloted(history, { keyEpoch: 1, signedEpoch: 0 }));
    expect(reasonOf(verify(before, across))).toMatch(/^signed_epoch is earlier than/);
  });
});

describe("verification of a poll's tampered result record", () => {
  const { casts } = record;
  const [first, second, ...rest] = casts;
  const question = parseQuestion(parts.question);
  if (isBallotRefusal(question)) throw new Error(question.reason);
  const asked = encodeQuestion({ ...question, question: 'Which other one?' });
  const few = ballotRecord(balloted(history, { signers: [0, 1] }));
  const rows: readonly (readonly [string, Partial<BallotRecord>, RegExp])[] = [
    ['a vote left out', { casts: casts.slice(1) }, /^signatures: the signature of member 0 is invalid for these casts/],
    ['a vote replaced', { casts: [{ ...first!, vote: second!.vote }, ...casts.slice(1)] }, /^casts: the signature of/],
    ['a duplicate vote', { casts: [first!, ...casts] }, /^casts: voter 0 appears twice/],
    ['votes out of order', { casts: [second!, first!, ...rest] }, /^casts: voter 0 appears twice or out of order/],
    ['a vote of an unknown voter', { casts: [...casts, { ...first!, voter: 9 }] }, /^casts: there is no voter 9/],
    ['a changed tally', { result: record.result.toReversed() }, /^result/],
    ['a changed outcome', { outcome: { status: 'undecided' } }, /^outcome/],
    ['a vote declared invalid', { invalid: [{ voter: 0, code: 'bad_sum' }] }, /^invalid/],
    [
      'too few partial decryptions',
      { parts: record.parts.slice(1) },
      /^parts: only 1 members sent valid partial decryptions, but 2 are needed/,
    ],
    [
      'more partial decryptions than needed',
      { parts: [...record.parts, { ...record.parts[0]!, node_id: 'n3' }] },
      /^parts: must come from at most/,
    ],
    ['a duplicate partial decryption', { parts: [record.parts[0]!, record.parts[0]!] }, /^parts\[1\].node_id/],
    ['partial decryptions of another ballot', { parts: other.parts }, /^parts: member 1, choice 0: the proof/],
    [
      'an encryption key signed by too few members',
      { key: few.key },
      /the signers have a total weight of 2, which is below the quorum of 3/,
    ],
    ['too few signatures', { signatures: few.signatures }, /^signatures: the signers' weight is less/],
    ['another question', { question: toBase64Url(asked) }, /^casts: the signature of voter 0/],
    ['another id', { id: 'n0:0:8' }, /^casts: the signature of voter 0/],
  ];
  it.each(rows)('rejects the record of a secret poll with %s', (_, change, reason) => {
    expect(reasonOf(verify({ ...record, ...change }))).toMatch(reason);
  });

  it('rejects a record whose encryption key or public key share was replaced', () => {
    const rogue = toBase64Url(new Uint8Array(32).fill(2).with(0, 4));
    for (const key of [
      { ...record.key, public_key: rogue },
      { ...record.key, public_shares: record.key.public_shares.with(1, rogue) },
    ])
      expect(reasonOf(verify({ ...record, key }))).toMatch(/signature of member 0 is invalid/);
  });

  it.each([
    ['a secret ballot', record],
    ['an open ballot', ballotOf()],
  ])('rejects the record of %s after one value is changed, for a sample of the possible changes', (_, whole) => {
    const changes = [...mutants(whole as unknown as Json)];
    const step = Math.ceil(changes.length / 97);
    for (let at = 0; at < changes.length; at += step)
      expect([changes[at]!.path.slice(0, 80), verify(changes[at]!.value).holds]).toEqual([expect.anything(), false]);
  });
});

describe('the signed description of a poll that a voter receives', () => {
  const paper = ballotPaper(parts);
  const open = (value: unknown) => verifyBallotPaper(value, history.genesis, primitives);

  it("yields the poll's id and question when it passes verification", () => {
    expect(open(paper)).toMatchObject({ holds: true, ballot: 'n0:0:7', question: { question: 'Which one?' } });
  });

  it('lets the voter attach a reason to a public vote, but not to a secret vote', () => {
    const open_ = open(openBallotPaper(openlyBalloted(history)));
    expect(open_).toMatchObject({ holds: true, ballot: 'n0:0:7', question: { secrecy: 'open' } });
    const voter = { voter: 0, voterKey: new Uint8Array(32) };
    const seed = new Uint8Array(32);
    if (!open_.holds) throw new Error(open_.reason);
    expect(voteFor(open_, voter, { choice: 1, reason: 'no' }, seed)).toEqual(Uint8Array.of(1, 110, 111));
    expect(() => voteFor(open_, voter, { choice: 3 }, seed)).toThrow('no choice with index 3');
    const secret = open(paper);
    if (!secret.holds) throw new Error(secret.reason);
    expect(voteFor(secret, voter, { choice: 1 }, seed)).toHaveLength(98 + 3 * 288);
    expect(() => voteFor(secret, voter, { choice: 1, reason: 'no' }, seed)).toThrow(
      'a secret vote cannot have a reason',
    );
  });

  it('is rejected if it contains an encryption key that the members did not sign', () => {
    const { public_key: own } = ballotPaper(balloted(history, { secret: 5n })).key;
    const rogue = { ...paper, key: { ...paper.key, public_key: own } };
    expect(open(rogue)).toEqual({ holds: false, reason: 'swarm key: signature of member 0 is invalid' });
    expect(open({ ...paper, key: { ...paper.key, claims: [] } })).toMatchObject({ holds: false });
  });
});
