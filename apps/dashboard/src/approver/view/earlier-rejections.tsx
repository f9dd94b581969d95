import type { EarlierRejection } from '@concordat/shared-state';
import { withLabel } from '@concordat/shared-state/display-names';
import { Whole } from '../../view/parts';
import type { Review } from '../feed/review';
import { clientText, dateText } from '../model/wording';
import { Quoted } from './arguments';
import { Notice } from './parts';

const SUBJECTS: Readonly<Record<EarlierRejection['action'], string>> = {
  same: 'the same action',
  other: 'a different action with the same reference',
  unknown: 'an action with the same reference',
};

function Item({
  rejection,
  names,
  approver,
}: { readonly rejection: EarlierRejection } & Pick<Review, 'names' | 'approver'>) {
  const { ticket, action, voter, name, reason, asked_at: askedAt, at: rejectedAt } = rejection;
  return (
    <li>
      <p>
        {voter === approver ? 'You' : <Whole text={withLabel(clientText(voter, names), name)} />} rejected{' '}
        {SUBJECTS[action]}
        {reason === '' ? ', and gave no reason.' : ':'}
      </p>
      {reason !== '' && <Quoted text={reason} />}
      <a href={`#ticket=${ticket}`}>
        Ticket {ticket}, {rejectedAt === undefined ? 'requested' : 'rejected'} {dateText(rejectedAt ?? askedAt)}
      </a>
    </li>
  );
}

/** Shows the votes against other tickets of this ticket's action or key. */
export function EarlierRejections(review: Review) {
  const { votes, omitted, complete } = review.equal.rejections;
  const isSame = votes.some(({ action }) => action === 'same');
  return (
    <>
      {votes.length > 0 && (
        <section class="card rejections bad" aria-labelledby="rejections">
          <h2 id="rejections">{isSame ? 'This action was rejected before' : 'A related request was rejected'}</h2>
          <ul class="stack">
            {votes.map((rejection) => (
              <Item
                key={`${rejection.ticket} ${rejection.voter}`}
                rejection={rejection}
                names={review.names}
                approver={review.approver}
              />
            ))}
          </ul>
          {omitted > 0 && <p>And {omitted} more.</p>}
        </section>
      )}
      {!complete && (
        <Notice tone="care" title="Earlier rejections may be missing">
          Not all requests could be searched. Somebody may have rejected this action before.
        </Notice>
      )}
    </>
  );
}
