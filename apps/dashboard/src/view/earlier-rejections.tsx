import type { ClientNames } from '@concordat/shared-state/display-names';
import { REJECTED_ACTIONS } from '@concordat/shared-state/warnings';
import type { AskedTicket } from '../model/answers';
import { visible } from '../model/state-text';
import { partyText } from '../model/ticket-text';
import { Link } from './link';
import { Fact, Readable, Whole } from './parts';

export interface RejectionsProps {
  readonly ticket: Pick<AskedTicket, 'id' | 'rejections'>;
  readonly ownId: string | undefined;
  readonly names: ClientNames | undefined;
}

const dateText = (timeMs: number): string =>
  new Date(timeMs).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' });

/** Shows the votes against other tickets of a waiting ticket's action or key. */
export function RejectionFacts({ ticket: { rejections }, ownId, names }: RejectionsProps) {
  if (rejections === undefined || rejections.votes.length === 0) return null;
  return (
    <Fact name="Rejected before">
      <ul>
        {rejections.votes.map(({ ticket, state, action, voter, key = voter, name, reason, ...times }) => (
          <li key={`${ticket} ${voter}`}>
            <span class="client" title={key}>
              <Readable text={partyText(key, name, ownId, names)} />
            </span>{' '}
            <strong class="rejects">rejected</strong> {REJECTED_ACTIONS[action]} on{' '}
            <Link to={{ view: 'tickets', ticket: `${ticket}` }}>ticket {ticket}</Link> ({visible(state)}),{' '}
            {times.at === undefined && 'after '}
            {dateText(times.at ?? times.asked_at)}
            {reason !== '' && (
              <blockquote class="reason">
                <Whole text={reason} />
              </blockquote>
            )}
          </li>
        ))}
        {rejections.omitted > 0 && <li>And {rejections.omitted} more.</li>}
      </ul>
    </Fact>
  );
}
