import { useEffect, useState } from 'preact/hooks';
import { ask } from '../feed/requests';
import { usePolled } from '../feed/use-polled';
import type { AskedTicket } from '../model/answers';
import { visible } from '../model/state-text';
import { mayVote, stateTitle } from '../model/ticket-text';
import { Link } from './link';
import { OwnKeyCard, useOwnKey } from './own-key';
import { AskedItem, DecidedItem } from './ticket-lists';
import { Voting } from './voting';

const askTicket = (ticket: number) => ask('get_page_ticket', { ticket });
/** One member reports the origins, and must not be able to link to a script. */
const isWebOrigin = (text: string): boolean => /^https?:\/\/[a-z\d.:-]+$/.test(text);

/** The view that a ticket's link opens: one ticket in any state, with all its arguments. */
export function LinkedTicket({ id, now }: { readonly id: number; readonly now: number }) {
  const [chosen, setChosen] = useState<AskedTicket>();
  const { last, refusal } = usePolled(askTicket, id);
  const key = useOwnKey();
  useEffect(() => {
    scrollTo(0, 0);
  }, []);
  const ticket = last?.answer.ticket;
  const asked = ticket !== undefined && 'awaited' in ticket ? ticket : undefined;
  const item = { ownId: key.voter?.id, names: last?.answer.names, now, isOpened: true };
  return (
    <>
      <p class="row actions">
        <Link to={{ view: 'tickets' }}>All waiting tickets</Link>
        <Link to={{ view: 'log', kind: 'ticket', ticket: `${id}` }}>This ticket in the audit log</Link>
      </p>
      {refusal !== undefined && (
        <p class="refusal" role="alert">
          The ticket cannot be read: {visible(refusal.message)}.
        </p>
      )}
      {ticket === undefined && refusal === undefined && <p class="quiet">Loading ticket {id}…</p>}
      {ticket !== undefined && (
        <section class="card" aria-label={`Ticket ${id}`}>
          <h2>{stateTitle(ticket.state)}</h2>
          {last?.answer.passkey_origins?.filter(isWebOrigin).map((origin) => (
            <p key={origin}>
              <a href={`${origin}/approve#ticket=${id}`}>Vote with a passkey at {origin}</a>
            </p>
          ))}
          {asked !== undefined && !key.isOpening && !mayVote(asked, item.ownId) && (
            <p class="hint">
              This ticket is not waiting for a key in this browser. To vote with a key file, run{' '}
              <code>concordat ticket vote {id} approve</code> or <code>reject</code>.
            </p>
          )}
          <ul>
            {asked === undefined ? (
              <DecidedItem {...item} ticket={ticket} />
            ) : (
              <AskedItem {...item} ticket={asked} onVote={setChosen} />
            )}
          </ul>
          <p class="hint">This data comes from one member, is not verified, and may lag slightly.</p>
        </section>
      )}
      {asked !== undefined && <OwnKeyCard {...key} />}
      {chosen !== undefined && key.voter !== undefined && (
        <Voting ticket={chosen} voter={key.voter} names={item.names} onClose={() => setChosen(undefined)} />
      )}
    </>
  );
}
