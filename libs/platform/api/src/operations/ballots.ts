import {
  BALLOT_DURATION_MAX_MS,
  BALLOT_REFUSAL_CODES,
  BALLOT_RULES,
  CHOICE_LENGTH_MAX,
  CHOICES_MAX,
  CHOICES_MIN,
  MOTION_CHOICES,
  QUESTION_LENGTH_MAX,
  THRESHOLD_PERCENT_MIN,
  VOTER_KEY_BYTES,
  VOTER_NAME_LENGTH_MAX,
  VOTER_TAGS,
  VOTER_WEIGHT_MAX,
  VOTERS_MAX,
} from '@concordat/ballots';
import { BALLOT_STAGES, CATEGORIES } from '@concordat/protocol';
import { z } from 'zod';
import { certified, named, text, texts, unchecked, value, valueEncoding, whole, openEnum } from '../answer-fields';
import { NOT_ORDERED } from '../errors';
import { topic } from '../operation';
import { anyText, bytes, fields, integer, isProposalId, oneOf } from '../request-fields';

const DURATION_MIN_MS = 1_000;
/** The latest time that a Date can represent. */
const TIME_MAX_MS = 8_640_000_000_000_000;

const textOf = (lengthMax: number) => {
  const message = `must be a string of 1 to ${lengthMax} characters`;
  return z.string(message).min(1, message).max(lengthMax, message);
};
/** Returns a schema for `length` bytes in base64url. Without `length`, any non-empty value is accepted. */
const bytesOf = (length?: number) => {
  const error = `must be ${length === undefined ? 'bytes' : `${length} bytes`} in base64url`;
  const fits = (read: Uint8Array): boolean => (length === undefined ? read.length > 0 : read.length === length);
  return bytes(error, error).refine(fits, { error, abort: true });
};
const listOf = <T extends z.ZodType>(item: T, min: number, max: number) => {
  const message = `must be a list of ${min} to ${max} items`;
  return z.array(item, message).min(min, message).max(max, message);
};

const tagged = textOf(VOTER_NAME_LENGTH_MAX);
const describedVoter = z.strictObject(
  {
    key: bytesOf(VOTER_KEY_BYTES),
    name: tagged.optional(),
    weight: integer(1, VOTER_WEIGHT_MAX).optional(),
    tags: z
      .partialRecord(oneOf(VOTER_TAGS), tagged, `must be an object with string values for ${VOTER_TAGS.join(', ')}`)
      .optional(),
  },
  'must be a public key in base64url, or an object with a key field',
);
const voter = z
  .preprocess((input) => (typeof input === 'string' ? { key: input } : input), describedVoter)
  .meta({ shorthand: "Only the voter's public key, in base64url." });
const cap = z.strictObject({ tag: oneOf(VOTER_TAGS), percent: integer(1, 99) }, 'must have a tag and a percent');
const question = fields({
  question: textOf(QUESTION_LENGTH_MAX),
  choices: listOf(textOf(CHOICE_LENGTH_MAX), CHOICES_MIN, CHOICES_MAX).default([...MOTION_CHOICES]),
  voters: listOf(voter, 1, VOTERS_MAX),
  secrecy: oneOf(['secret', 'open']).default('secret'),
  rule: oneOf(BALLOT_RULES).optional(),
  threshold_percent: integer(THRESHOLD_PERCENT_MIN, 100).optional(),
  turnout_percent: integer(1, 100).optional(),
  caps: listOf(cap, 1, VOTER_TAGS.length).optional(),
  duration_ms: integer(DURATION_MIN_MS, BALLOT_DURATION_MAX_MS).optional(),
  closes_at: integer(0).optional(),
}).refine((input) => (input.duration_ms === undefined) !== (input.closes_at === undefined), {
  path: ['duration_ms'],
  error: 'is required unless closes_at is set; do not set both',
});
const ofBallot = fields({
  ballot: anyText.refine(isProposalId, 'must be a ballot id, which has the format of a proposal id'),
});
const cast = ofBallot.extend({ voter: integer(0, VOTERS_MAX - 1), vote: bytesOf(), signature: bytesOf() });

const choice = z.object({
  choice: text,
  votes: whole,
  weight: whole.exactOptional(),
  counted_thousandths: whole
    .exactOptional()
    .describe('The weight that counts after the caps are applied, in thousandths of a vote.'),
});
const outcome = z.union([
  z.object({ status: z.enum(['approved', 'rejected', 'undecided']) }),
  z.object({ status: z.literal('chosen'), choice: text }),
]);
const vote = z.object({ voter: whole, name: text.exactOptional(), choice: text, reason: text });
const proposal = z.object({ category: openEnum(CATEGORIES), value, value_encoding: valueEncoding });
const invalid = z.object({ voter: whole, code: openEnum(BALLOT_REFUSAL_CODES) });
const state = z.object({
  ballot: text,
  status: z.enum(BALLOT_STAGES),
  question: text,
  choices: texts,
  secrecy: z.enum(['secret', 'open']),
  voters: whole.describe('The number of eligible voters.'),
  cast: whole.describe('The number of voters who have voted.'),
  closes_at: whole.max(TIME_MAX_MS).describe('When voting closes: log time, in milliseconds since 1970.'),
  paper: unchecked(certified('concordat.ballot-paper.v1', '9.10')).exactOptional(),
  proposal: proposal.exactOptional().describe('The proposal that is decided if all members approve it in this ballot.'),
  votes: z
    .array(vote)
    .exactOptional()
    .describe('Only in an open ballot: the votes cast so far, sorted by voter index.'),
  result: z.array(choice).exactOptional(),
  outcome: outcome.exactOptional(),
  invalid: z.array(invalid).exactOptional().describe('Invalid votes, which are not counted.'),
});
const ballot = named('Ballot', state);

const LOOKUP_ERRORS = ['NO_BALLOTS', 'UNKNOWN_BALLOT', 'BALLOT_UNREADABLE'] as const;

export const BALLOTS = topic('Ballots', ['member'], {
  list_ballots: {
    summary: 'Lists all ballots that the swarm stores, in the order in which they were opened.',
    role: 'reader',
    http: 'GET /api/v1/ballots',
    verb: 'ballots',
    answer: named('Ballots', z.object({ ballots: z.array(ballot) })),
    errors: ['NO_BALLOTS'],
  },
  open_ballot: {
    summary: 'Opens a ballot: a question on which the listed voters vote.',
    role: 'proposer',
    gatewaySigns: true,
    http: 'POST /api/v1/ballots',
    verb: 'ballot.open',
    request: named('BallotQuestion', question),
    example: { question: 'Deploy?', voters: ['11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo'], duration_ms: 60_000 },
    answer: ballot,
    errors: ['NO_BALLOTS', 'BALLOT_REFUSED', 'NOT_EXECUTED', ...NOT_ORDERED],
    waits: true,
  },
  get_ballot: {
    summary: 'Returns one ballot, with the data needed to vote and, once tallied, the result.',
    role: 'reader',
    http: 'GET /api/v1/ballots/{ballot}',
    verb: 'ballots',
    request: ofBallot,
    example: { ballot: 'node-0:0:2' },
    answer: ballot,
    errors: LOOKUP_ERRORS,
    waits: true,
  },
  cast_vote: {
    summary: 'Casts a vote in a ballot. The voter signs the vote and, in a secret ballot, encrypts it.',
    role: 'proposer',
    http: 'POST /api/v1/ballots/{ballot}/votes',
    verb: 'ballot.cast',
    request: named('BallotVote', cast),
    answer: ballot,
    errors: [...LOOKUP_ERRORS, 'HAS_VOTED', 'BALLOT_REFUSED', 'NOT_EXECUTED', ...NOT_ORDERED],
    idempotent: true,
    waits: true,
  },
  get_ballot_record: {
    summary: 'Returns the record of a ballot, with which anyone can verify the result.',
    role: 'reader',
    http: 'GET /api/v1/ballots/{ballot}/record',
    verb: 'ballot.record',
    request: ofBallot,
    example: { ballot: 'node-0:0:2' },
    answer: named('BallotRecord', certified('concordat.ballot.v1', '9.10')),
    errors: [...LOOKUP_ERRORS, 'BALLOT_NOT_TALLIED'],
    waits: true,
  },
});
