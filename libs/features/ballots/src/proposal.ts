import { fromBase64Url, ORDINARY_CATEGORIES, toBase64Url, type Category, unlessThrown } from '@concordat/protocol';
import { refuse, type BallotRefusal } from './refusal';
import type { OutcomeRule } from './rule';

/**
 * The choices in a ballot on a value that all members must approve. There is no `abstain`, because an abstention would
 * have the same effect as a rejection.
 */
export const APPROVAL_CHOICES = ['approve', 'reject'] as const;

/** A value that is decided only if all members approve it. */
export interface BallotProposal {
  /** One of ORDINARY_CATEGORIES. Membership changes are excluded, because they have their own approvals. */
  readonly category: Category;
  /** The value exactly as it will be ordered after the approval. */
  readonly value: Uint8Array;
}

export const proposalToJson = ({ category, value }: BallotProposal): object => ({
  category,
  value: toBase64Url(value),
});

const bytesOf = (text: unknown): Uint8Array | undefined =>
  unlessThrown(() => (typeof text === 'string' && text !== '' ? fromBase64Url(text) : undefined));

/**
 * The fields of a question that `readProposal` checks. A question with a proposal must specify public (non-secret)
 * votes and the rule `unanimous`.
 */
interface Terms extends Pick<OutcomeRule, 'rule'> {
  readonly choices: readonly string[];
  readonly secrecy?: string;
}

/**
 * Parses a question's proposal. Also checks that the question has public (non-secret) votes, the rule `unanimous`, and
 * the choices `approve` and `reject`.
 */
export function readProposal(json: unknown, { choices, secrecy, rule }: Terms): BallotProposal | BallotRefusal {
  const { category: named, value: text } = Object(json) as Readonly<Record<string, unknown>>;
  const category = ORDINARY_CATEGORIES.find((each) => each === named);
  const value = bytesOf(text);
  if (category === undefined || value === undefined)
    return refuse('bad_question', 'proposal: must have a category and a value in base64url');
  const isForAll = secrecy === 'open' && rule === 'unanimous' && choices.join() === APPROVAL_CHOICES.join();
  return isForAll
    ? { category, value }
    : refuse(
        'bad_question',
        'proposal: requires an open ballot with the rule unanimous and the choices approve and reject',
      );
}
