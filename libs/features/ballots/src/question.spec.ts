import { canonicalJson, toBase64Url, utf8Bytes, utf8Text, type Millis } from '@concordat/protocol';
import { VOTERS_MAX, type BallotVoter } from './electorate';
import { encodeQuestion, parseQuestion, type BallotQuestion } from './question';

const voter = (value: number): BallotVoter => ({ key: new Uint8Array(32).fill(value).with(0, value >> 8) });
const keyText = ({ key }: BallotVoter): string => toBase64Url(key);
const question = {
  question: 'Où déjeuner ? 🥖',
  choices: ['Sète', 'Metz'],
  voters: [voter(1), voter(2)],
  closesAt: 5000 as Millis,
};
const fields = {
  kind: 'open',
  question: question.question,
  choices: question.choices,
  voters: question.voters.map(keyText),
  closes_at: 5000,
};

it('a poll definition is unchanged by encoding and parsing', () => {
  expect(parseQuestion(encodeQuestion(question))).toEqual(question);
  expect(utf8Text(encodeQuestion(question))).toBe(canonicalJson(fields));
});

const open: BallotQuestion = {
  ...question,
  choices: ['approve', 'reject', 'abstain'],
  voters: [
    voter(1),
    { ...voter(2), name: 'ada', weight: 3, tags: { provider: 'A', model: 'm-1' } },
    { ...voter(3), tags: { provider: 'B' } },
  ],
  secrecy: 'open',
  rule: 'weighted',
  thresholdPercent: 60,
  turnoutPercent: 50,
  caps: [
    { tag: 'model', percent: 20 },
    { tag: 'provider', percent: 40 },
  ],
};
const openFields = JSON.parse(utf8Text(encodeQuestion(open))) as Readonly<Record<string, unknown>>;

it('a poll definition with voter weights, voter tags and weight caps is unchanged by encoding and parsing', () => {
  expect(parseQuestion(encodeQuestion(open))).toEqual(open);
  expect(openFields).toMatchObject({
    voters: [
      keyText(voter(1)),
      { key: keyText(voter(2)), name: 'ada', weight: 3, tags: { model: 'm-1', provider: 'A' } },
      { tags: { provider: 'B' } },
    ],
    ...{ secrecy: 'open', rule: 'weighted', threshold_percent: 60, turnout_percent: 50 },
  });
});

it('a poll on whether to accept a proposed value must be a non-secret yes-or-no poll that requires unanimity', () => {
  const proposal = { category: 'general', value: utf8Bytes('{"a":1}') } as const;
  const asked = { ...question, choices: ['approve', 'reject'], secrecy: 'open', rule: 'unanimous', proposal } as const;
  expect(parseQuestion(encodeQuestion(asked))).toEqual(asked);
  const { secrecy: _, ...secret } = asked;
  const wrong = [
    secret,
    { ...asked, rule: 'majority' },
    { ...asked, choices: ['approve', 'reject', 'abstain'] },
    { ...asked, proposal: { ...proposal, category: 'ballot' } },
    { ...asked, proposal: { ...proposal, value: new Uint8Array(0) } },
  ] as readonly BallotQuestion[];
  for (const each of wrong)
    expect(parseQuestion(encodeQuestion(each))).toMatchObject({
      reason: expect.stringMatching(/^proposal: (must|requires)/) as string,
    });
});

const named = (more: object): object => ({ voters: [{ key: keyText(voter(1)), ...more }] });
it.each([
  ['an unknown secrecy', { secrecy: 'secret' }, /^secrecy: must be open, or omitted/],
  ['weights and secret votes', { secrecy: undefined }, /^secrecy: must be open if the ballot has weights or caps/],
  ['an unknown rule', { rule: 'most' }, /^rule: must be one of majority, two_thirds, unanimous, weighted/],
  ['a threshold without its rule', { rule: 'majority' }, /^threshold_percent: .* is not allowed with other rules/],
  ['a rule without its threshold', { threshold_percent: undefined }, /^threshold_percent/],
  ['a threshold of only 50 percent', { threshold_percent: 50 }, /^threshold_percent: must be 51 to 100/],
  ['a required turnout of 0', { turnout_percent: 0 }, /^turnout_percent/],
  ['an unknown tag', named({ tags: { colour: 'red' } }), /^voters: voter 0: tags must be among model, provider/],
  ['a non-string tag', named({ tags: { model: 1 } }), /^voters: voter 0: tags/],
  ['an empty voter name', named({ name: '' }), /^voters: voter 0: name/],
  ['a voter weight of 0', named({ weight: 0 }), /^voters: voter 0: weight must be an integer from 1 to 1000/],
  ['an explicit default weight', named({ weight: 1 }), /^request: must be canonical/],
  ['an empty tags object', named({ tags: {} }), /^request: must be canonical/],
  ['a voter without a key', { voters: [{ name: 'ada' }] }, /^voters: voter 0: key/],
  ['a null voter', { voters: [null] }, /^voters: voter 0: key/],
  ['an empty list of weight caps', { caps: [] }, /^caps: each cap needs a percent/],
  ['a duplicate cap', { caps: [openFields['caps'], openFields['caps']].flat() }, /^caps: .* each tag at most once/],
  ['a weight cap of 100 percent', { caps: [{ tag: 'host', percent: 100 }] }, /^caps/],
  ['an unknown field in a cap', { caps: [{ tag: 'host', percent: 10, more: 1 }] }, /^request: must be canonical/],
  [
    'a weight cap that cannot be satisfied',
    { ...named({ tags: { host: 'h' } }), caps: [{ tag: 'host', percent: 99 }] },
    /^caps: voters with the same 'host' tag may have at most 99 percent .*number of groups: 1/,
  ],
])('the parser of poll definitions rejects a poll with %s', (_, change, reason) => {
  const fields: object = JSON.parse(JSON.stringify({ ...openFields, ...change })) as object;
  const read = parseQuestion(utf8Bytes(canonicalJson(fields)));
  expect(read).toMatchObject({ code: 'bad_question', reason: expect.stringMatching(reason) as string });
});

it('a poll definition of the maximum size is unchanged by encoding and parsing', () => {
  const largest = {
    question: 'q'.repeat(1024),
    choices: Array.from({ length: 16 }, (_, at) => String(at).padStart(64, '-')),
    voters: Array.from({ length: VOTERS_MAX }, (_, at) => voter(at)),
    closesAt: 1 as Millis,
  };
  expect(parseQuestion(encodeQuestion(largest))).toEqual(largest);
});

it.each([
  ['no text', { question: '' }, /^question/],
  ['text that is too long', { question: 'q'.repeat(1025) }, /^question/],
  ['one choice', { choices: ['a'] }, /^choices/],
  ['17 choices', { choices: Array.from({ length: 17 }, String) }, /^choices/],
  ['a duplicate choice', { choices: ['a', 'a'] }, /^choices/],
  ['a non-string choice', { choices: ['a', 2] }, /^choices/],
  ['a choice that is too long', { choices: ['a', 'b'.repeat(65)] }, /^choices/],
  ['no voters', { voters: [] }, /^voters/],
  ['a duplicate voter', { voters: [fields.voters[0], fields.voters[0]] }, /^voters/],
  ['a short voter key', { voters: ['AAAA'] }, /^voters/],
  ['a voter key that is not base64url', { voters: ['='.repeat(43)] }, /^voters/],
  ['too many voters', { voters: Array.from({ length: VOTERS_MAX + 1 }, (_, at) => keyText(voter(at))) }, /^voters/],
  ['a non-numeric closing time', { closes_at: '5000' }, /^closes_at/],
  ['an unknown request kind', { kind: 'opened' }, /^request/],
  ['an unknown field', { more: 1 }, /^request/],
])('the parser of poll definitions rejects a question with %s', (_, change, reason) => {
  const read = parseQuestion(utf8Bytes(canonicalJson({ ...fields, ...change })));
  expect(read).toMatchObject({ code: 'bad_question', reason: expect.stringMatching(reason) as string });
});

it.each(['null', '[]', '3', '{', ` ${canonicalJson(fields)}`, JSON.stringify(fields)])(
  'the parser of poll definitions rejects input that is not a JSON object in canonical form (input: %s)',
  (text) => {
    expect(parseQuestion(utf8Bytes(text))).toMatchObject({ code: 'bad_question' });
  },
);
