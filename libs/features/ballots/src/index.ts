export { BALLOT_REFUSAL_CODES, isBallotRefusal, type BallotRefusal, type BallotRefusalCode } from './refusal';
export { choiceBytes, CHOICES_MAX, CHOICES_MIN } from './choice-codec';
export { VOTE_SEED_BYTES } from './encrypt-choice';
export {
  CHOICE_LENGTH_MAX,
  encodeQuestion,
  parseQuestion,
  QUESTION_LENGTH_MAX,
  BALLOT_DURATION_MAX_MS,
  type BallotQuestion,
} from './question';
export {
  tooFewGroups,
  type TagCap,
  type VoterTag,
  VOTER_KEY_BYTES,
  VOTER_NAME_LENGTH_MAX,
  VOTER_TAGS,
  VOTER_WEIGHT_MAX,
  VOTERS_MAX,
} from './electorate';
export { APPROVAL_CHOICES } from './proposal';
export { BALLOT_RULES, THRESHOLD_PERCENT_MIN } from './rule';
export { countedWeights, PARTS_PER_VOTE } from './weights';
export {
  ballotOutcome,
  countChoices,
  countSecretly,
  MOTION_CHOICES,
  type BallotOutcome,
  type ChoiceCount,
  type VoterChoice,
} from './outcome';
export { decodeOpenVote, encodeOpenVote, REASON_BYTES_MAX, type OpenVote } from './open-vote';
export { ballotKeyOptions, readBallotKey, writeBallotKey, type TallyKey } from './ballot-key';
export { encryptVote, validateVotes, type BallotTerms, type CastVote, type Voter } from './vote';
export {
  checkTallyParts,
  decryptTally,
  tallyResult,
  tallyVotes,
  type BallotResult,
  type Tally,
  type TallyParts,
} from './tally';
