import { isWhole } from './json-checks';
import { refuse, type BallotRefusal } from './refusal';

/**
 * The rules that define how much support a choice needs to win (Spec §9.10). In a ballot without a rule, the choice
 * with the most weight wins.
 */
export const BALLOT_RULES = [
  'majority', // more than half of the weight cast, excluding abstentions
  'two_thirds', // at least two thirds of the weight cast, excluding abstentions
  'unanimous', // every voter in the electorate must select the choice
  'weighted', // a given percentage of the weight of all voters, including those that did not vote
] as const;
type BallotRule = (typeof BALLOT_RULES)[number];

/** The lowest threshold for the rule `weighted`. It is above half, so that two choices cannot both reach it. */
export const THRESHOLD_PERCENT_MIN = 51;

/** The settings that determine the outcome from the votes. */
export interface OutcomeRule {
  readonly rule?: BallotRule;
  /** The threshold for the rule `weighted`, from THRESHOLD_PERCENT_MIN to 100. Not allowed with other rules. */
  readonly thresholdPercent?: number;
  /** The percentage of the total weight that must vote, from 1 to 100. Abstentions count. */
  readonly turnoutPercent?: number;
}

/** Parses the rule from a question's JSON. */
export function readRule(json: Readonly<Record<string, unknown>>): OutcomeRule | BallotRefusal {
  const { threshold_percent: thresholdPercent, turnout_percent: turnoutPercent } = json;
  const rule = BALLOT_RULES.find((each) => each === json['rule']);
  if (rule !== json['rule']) return refuse('bad_question', `rule: must be one of ${BALLOT_RULES.join(', ')}`);
  const isThreshold = isWhole(thresholdPercent, THRESHOLD_PERCENT_MIN, 100);
  if (rule === 'weighted' ? !isThreshold : thresholdPercent !== undefined)
    return refuse(
      'bad_question',
      `threshold_percent: must be ${String(THRESHOLD_PERCENT_MIN)} to 100 with the rule weighted, and is not allowed with other rules`,
    );
  if (turnoutPercent !== undefined && !isWhole(turnoutPercent, 1, 100))
    return refuse('bad_question', 'turnout_percent: must be 1 to 100');
  return {
    ...(rule === undefined ? {} : { rule }),
    ...(isThreshold ? { thresholdPercent } : {}),
    ...(turnoutPercent === undefined ? {} : { turnoutPercent }),
  };
}
