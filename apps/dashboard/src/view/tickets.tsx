import { useState } from 'preact/hooks';
import { usePolled } from '../feed/use-polled';
import { ask } from '../feed/requests';
import type { AskedTicket, TicketsAnswer } from '../model/answers';
import { visible } from '../model/state-text';
import { FIRST_PAGES, pagesBeside, type TicketPosition, ticketsRequest } from '../model/ticket-pages';
import { budgetShare, haltText } from '../model/ticket-text';
import { OwnKeyCard, useOwnKey } from './own-key';
import { NeedsUpgrade, Pager, Shares, Whole } from './parts';
import { AskedItem, DecidedItem } from './ticket-lists';
import { Voting } from './voting';

interface CardProps {
  readonly answer: TicketsAnswer;
  /** The list position that `answer` belongs to. */
  readonly place: TicketPosition;
  readonly onPlace: (place: TicketPosition) => void;
  readonly ownId: string | undefined;
  readonly now: number;
}

const askTickets = (place: TicketPosition): Promise<TicketsAnswer> => ask('get_page_tickets', ticketsRequest(place));

function Asked(props: CardProps & { readonly isOwnOnly: boolean; readonly onVote: (ticket: AskedTicket) => void }) {
  const { answer, place, onPlace, ownId, now, isOwnOnly, onVote } = props;
  const { tickets, next } = answer.asked;
  const isAll = place.asked.length === 0 && next === null;
  return (
    <section class="card" aria-label="Waiting for a vote">
      <h2>Waiting for a vote</h2>
      {ownId !== undefined && (
        <label class="only-mine">
          <input
            type="checkbox"
            checked={isOwnOnly}
            onChange={() => onPlace({ ...place, asked: [], party: isOwnOnly ? undefined : ownId })}
          />
          Only tickets waiting for me
        </label>
      )}
      {tickets.length === 0 ? (
        <p class="quiet">
          No ticket {isAll ? '' : 'on this page '}is waiting for {place.party === undefined ? 'a' : 'your'} vote.
        </p>
      ) : (
        <ul>
          {tickets.map((ticket) => (
            <AskedItem key={ticket.id} names={answer.names} {...{ ticket, ownId, now, onVote }} />
          ))}
        </ul>
      )}
      <Pager what="waiting tickets" {...pagesBeside(place, 'asked', answer)} onPlace={onPlace} />
      <p class="hint">Newest first. This data comes from one member, is not verified, and may lag slightly.</p>
    </section>
  );
}

function Unsure({ answer, place, onPlace, ownId, now }: CardProps) {
  const { tickets, next } = answer.unsure;
  const isAll = place.unsure.length === 0 && next === null;
  return (
    <section class="card" aria-label="Unsure">
      <h2>Unsure</h2>
      {tickets.length === 0 ? (
        <p class="quiet">No ticket {isAll ? '' : 'on this page '}is unsure.</p>
      ) : (
        <>
          <p>
            These actions may or may not have happened, and their cost stays reserved. Check each resource, then record
            the outcome with <code>concordat ticket settle</code>.
          </p>
          <ul>
            {tickets.map((ticket) => (
              <DecidedItem key={ticket.id} names={answer.names} {...{ ticket, ownId, now }} />
            ))}
          </ul>
        </>
      )}
      <Pager what="unsure tickets" {...pagesBeside(place, 'unsure', answer)} onPlace={onPlace} />
    </section>
  );
}

function Budgets({ answer: { budgets, budgets_in_all: inAll }, now }: CardProps) {
  return (
    <section class="card" aria-label="Budgets">
      <h2>Budgets</h2>
      {inAll === 0 ? (
        <p class="quiet">There are no budgets.</p>
      ) : (
        <Shares shares={budgets.map((budget) => budgetShare(budget, now))} />
      )}
      {inAll > budgets.length && (
        <p class="hint">
          The {budgets.length} most used of {inAll}. <code>concordat ticket budget list</code> shows all of them.
        </p>
      )}
    </section>
  );
}

function Halts({ answer: { halts, names } }: CardProps) {
  if (halts.length === 0) return null;
  return (
    <section class="card halts" aria-label="Halts">
      <h2>Halts</h2>
      <ul>
        {halts.map((halt) => (
          <li key={`${halt.scope}/${halt.name}`}>
            <strong class="whole">{haltText(halt, names)}</strong>
            {halt.reason !== '' && <Whole text={halt.reason} />}
          </li>
        ))}
      </ul>
      <p class="hint">
        These tickets cannot be requested or started until an operator runs <code>concordat ticket resume</code>.
      </p>
    </section>
  );
}

/** The view of waiting and unsure tickets, budgets and halts, in which a person can also vote. */
export function Tickets({ now }: { readonly now: number }) {
  const [place, setPlace] = useState(FIRST_PAGES);
  const [chosen, setChosen] = useState<AskedTicket>();
  const { last, refusal } = usePolled(askTickets, place);
  const key = useOwnKey();
  if (refusal?.code === 'NOT_SUPPORTED') return <NeedsUpgrade feature="tickets" items="Tickets" />;
  const why = refusal && (
    <p class="refusal" role="alert">
      The tickets cannot be read: {visible(refusal.message)}.
    </p>
  );
  if (last === undefined) return why ?? <p class="quiet">Loading the tickets…</p>;
  const cards = { ...last, onPlace: setPlace, ownId: key.voter?.id, now };
  return (
    <>
      {why}
      <Halts {...cards} />
      <div class="cards">
        <div class="column">
          <Asked {...cards} isOwnOnly={place.party !== undefined} onVote={setChosen} />
        </div>
        <div class="column">
          <OwnKeyCard {...key} />
          <Budgets {...cards} />
          <Unsure {...cards} />
        </div>
      </div>
      {chosen !== undefined && key.voter !== undefined && (
        <Voting key={chosen.id} ticket={chosen} voter={key.voter} onClose={() => setChosen(undefined)} />
      )}
    </>
  );
}
