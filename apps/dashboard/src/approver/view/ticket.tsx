import { TICKET_BOUNDS } from '@concordat/shared-state';
import { useState } from 'preact/hooks';
import { useLoaded, useTask } from '../feed/hooks';
import { signChallenge } from '../feed/passkey';
import { readReview, type Review } from '../feed/review';
import type { Session } from '../feed/session';
import { castVote, mayApprove } from '../feed/vote';
import { ProblemError } from '../model/problems';
import { REJECTIONS } from '../model/rejection';
import { REQUESTER_WARNINGS, statusOf } from '../model/wording';
import { EarlierRejections } from './earlier-rejections';
import { Button, Notice, Pending, ProblemNotice, Title } from './parts';
import { Action, Details, Summary, Votes, Warnings } from './ticket-facts';

const EVERY_MS = 5_000;
/** A UTF-16 code unit takes at most 3 bytes in UTF-8. */
const REASON_LENGTH_MAX = Math.floor(TICKET_BOUNDS.reasonBytes / 3);

function Outcome({ ticket, ownVote }: Review) {
  const now = ticket.state === 'asked' ? 'It is waiting for other people.' : `Status: ${statusOf(ticket).text}.`;
  if (ownVote === undefined)
    return (
      <Notice tone="plain" title="This request does not need your vote">
        {now}
      </Notice>
    );
  return (
    <Notice
      tone={ownVote.approve ? 'good' : 'plain'}
      title={`You ${ownVote.approve ? 'approved' : 'rejected'} this request`}
    >
      Your vote is recorded. {now}
    </Notice>
  );
}

/** One ticket. The buttons follow everything that a vote covers, and appear only while the latest read is verified. */
export function TicketScreen({ session, id }: { readonly session: Session; readonly id: number }) {
  const { value: review, problem, reload } = useLoaded<Review>((last) => readReview(session, id, last), EVERY_MS);
  const [reason, setReason] = useState('');
  const task = useTask();
  if (review === undefined)
    return (
      <>
        <Title>Ticket {id}</Title>
        <Pending problem={problem} />
      </>
    );

  const vote = (approve: boolean): void =>
    task.run(async () => {
      const result = await castVote(session, review, { approve, reason }, signChallenge);
      reload(result.review);
      if (result.problem !== undefined) throw new ProblemError(result.problem);
    });
  const isProblemCurrent = review.isAwaited || task.problem === 'has_voted' || task.problem === 'decided';
  return (
    <>
      <Summary {...review} />
      <EarlierRejections {...review} />
      <Warnings {...review} />
      <Action {...review} />
      <Votes {...review} />
      <ProblemNotice problem={isProblemCurrent ? task.problem : undefined} />
      <ProblemNotice problem={problem} />
      {review.isAwaited && problem === undefined && (
        <>
          {!mayApprove(review) && (
            <Notice tone="care" title="You can only reject this request here">
              The requester keeps its content secret, so this page cannot show what you would approve.
            </Notice>
          )}
          <label>
            <small>Your reason (optional, visible to others)</small>
            <input
              value={reason}
              maxLength={REASON_LENGTH_MAX}
              readOnly={task.isBusy}
              onInput={(event) => setReason(event.currentTarget.value)}
            />
          </label>
          {review.requester !== 'active' && (
            <div role="alert">
              <Notice tone="bad" title={REQUESTER_WARNINGS[review.requester]}>
                That happened after it made this request. If you approve, the action may still be carried out. Ask your
                administrator first.
              </Notice>
            </div>
          )}
          {review.rejection !== undefined && <p id="rejection">{REJECTIONS[review.rejection]}</p>}
          <div class="verdicts">
            <Button look="bad" describedBy="rejection" isBusy={task.isBusy} onTap={() => vote(false)}>
              Reject
            </Button>
            {mayApprove(review) && (
              <Button isBusy={task.isBusy} onTap={() => vote(true)}>
                Approve
              </Button>
            )}
          </div>
        </>
      )}
      <div role="status">
        {review.isAwaited ? (
          <p class="note">{task.isBusy ? 'Confirming your vote…' : 'A vote cannot be changed afterwards.'}</p>
        ) : (
          <Outcome {...review} />
        )}
      </div>
      {!review.isAwaited && (
        <a class="button" href="#">
          See my requests
        </a>
      )}
      <Details ticket={review.ticket} session={session} />
    </>
  );
}
