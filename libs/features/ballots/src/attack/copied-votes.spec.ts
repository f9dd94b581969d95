import { ballotDigest, digest, portableHash, utf8Bytes, type Digest } from '@concordat/protocol';
import { castBy, sharedKey, termsOf, voterAt } from '../testing/ballot';
import { validateVotes } from '../vote';

const { key } = sharedKey();
const about = {
  swarmId: digest('11'.repeat(32)),
  tableHash: digest('22'.repeat(32)),
  transcript: new Uint8Array(64).fill(3),
  id: 'n0:0:7',
  question: utf8Bytes('{"question":"lunch?"}'),
};
const digestOf = ({ transcript, id, question, ...domain }: typeof about): Digest =>
  ballotDigest(portableHash, domain, transcript, id, question);
const terms = termsOf(key, 3, digestOf(about));
const vote = castBy(terms, 4, 1);

it('an encrypted vote passes verification for the voter and the poll that it was created for', () => {
  expect(validateVotes(terms, [vote])).toMatchObject([[{}, {}, {}]]);
});

it.each([
  ['by another voter that copied it', { ...voterAt(5), vote: vote.vote }],
  ['with another voter index', { ...vote, voter: 5 }],
  ['with another voter key', { ...vote, voterKey: voterAt(5).voterKey }],
])('an encrypted vote is rejected when submitted %s', (_, copied) => {
  expect(validateVotes(terms, [copied])).toMatchObject([{ code: 'bad_choice' }]);
});

it.each([
  ['swarm', { swarmId: digest('12'.repeat(32)) }],
  ['epoch', { tableHash: digest('23'.repeat(32)) }],
  ['key generation with the same public key', { transcript: new Uint8Array(64).fill(4) }],
  ['ballot about the same question', { id: 'n0:0:8' }],
  ['question', { question: utf8Bytes('{"question":"dinner?"}') }],
])('an encrypted vote is rejected when replayed for another %s', (_, change) => {
  const others = termsOf(key, 3, digestOf({ ...about, ...change }));
  expect(validateVotes(others, [vote])).toMatchObject([{ code: 'bad_choice' }]);
});

it('an encrypted vote is rejected by a poll that has a different encryption key or number of choices', () => {
  expect(validateVotes(termsOf(sharedKey(5n).key, 3, terms.ballot), [vote])).toMatchObject([{ code: 'bad_choice' }]);
  expect(validateVotes(termsOf(key, 2, terms.ballot), [vote])).toMatchObject([{ code: 'wrong_choices' }]);
});
