import { portableHash } from '@concordat/protocol';
import { type PasskeyAssertion, type SignedVote, voteChallenge } from '@concordat/shared-state';
import { type Problem, ProblemError, problemOf } from '../model/problems';
import { digestOf, readReview, type Review } from './review';
import type { Session } from './session';

export interface Verdict {
  readonly approve: boolean;
  readonly reason: string;
}

/** Failures after which the vote may still be executed. */
const UNCERTAIN: readonly Problem[] = ['unreachable', 'party_down', 'no_quorum', 'unexpected'];

/** A person cannot approve what the page cannot show. */
export const mayApprove = ({ json }: Review): boolean => json !== undefined;

function voteOn(shown: Review, voter: string, { approve, reason }: Verdict): SignedVote {
  const { ticket, json, revision } = shown;
  if (approve && !mayApprove(shown)) throw new ProblemError('not_permitted');
  const digest = json === undefined ? ticket.digest : digestOf(ticket, json);
  // The length limit of an input field can split a surrogate pair.
  const wellFormed = reason.replace(/\p{Cs}/gu, '').trim();
  return { voter, revision, ticket: ticket.id, digest, cost_max: ticket.cost_max, approve, reason: wellFormed };
}

/**
 * Votes on the displayed ticket. Only a verified read shows whether the vote counts, whatever the server responds.
 * Rejects if the vote was not sent.
 */
export async function castVote(
  session: Session,
  shown: Review,
  verdict: Verdict,
  sign: (session: Session, challenge: Uint8Array) => Promise<PasskeyAssertion>,
): Promise<{ readonly review: Review; readonly problem: Problem | undefined }> {
  const vote = voteOn(shown, session.id, verdict);
  const assertion = await sign(session, voteChallenge(portableHash, session.swarmId, vote));
  const refusal = await session.server('submit_passkey_vote', { ...vote, assertion }).then(() => undefined, problemOf);
  const review = await readReview(session, vote.ticket, shown).catch(() => shown);
  if (review.ownVote !== undefined)
    return { review, problem: review.ownVote.approve === vote.approve ? undefined : 'has_voted' };
  if (review.ticket.state !== 'asked') return { review, problem: 'decided' };
  return { review, problem: refusal === undefined || UNCERTAIN.includes(refusal) ? 'unconfirmed' : refusal };
}
