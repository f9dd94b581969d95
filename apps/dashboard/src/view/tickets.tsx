import { useState } from 'preact/hooks';
import { navigate } from '../feed/place';
import { usePlace } from '../feed/use-place';
import { usePolled } from '../feed/use-polled';
import { ask } from '../feed/requests';
import { numberIn } from '../feed/views';
import type { AskedTicket, TicketsAnswer } from '../model/answers';
import { ownerText, visible } from '../model/state-text';
import { budgetShare, haltText } from '../model/ticket-text';
import { OwnKeyCard, useOwnKey } from './own-key';
import { Shares, Whole } from './parts';
import { PlacePager } from './place-pager';
import { AskedItem, DecidedItem } from './ticket-lists';
import { Voting } from './voting';

interface CardProps {
  readonly answer: TicketsAnswer;
  /** The place that `answer` belongs to. */
  readonly place: URLSearchParams;
  readonly ownId: string | undefined;
  readonly now: number;
}

const askTickets = (place: URLSearchParams): Promise<TicketsAnswer> =>
  ask('get_page_tickets', {
    party: place.get('party') ?? undefined,
    asked_before: numberIn(place, 'asked_before'),
    unsure_before: numberIn(place, 'unsure_before'),
  });

/** The filter of the waiting tickets. A shared link can select the key of another person. */
function OnlyFor({ ownId, answer }: CardProps) {
  const place = usePlace();
  const party = place.get('party') ?? ownId;
  if (party === undefined) return null;
  const isSet = place.has('party');
  const toggle = (): void =>
    navigate({ ...Object.fromEntries(place), asked_before: undefined, party: isSet ? undefined : party });
  return (
    <label class="only-mine client">
      <input type="checkbox" checked={isSet} onChange={toggle} />
      Only tickets waiting for {party === ownId ? 'me' : ownerText(party, answer.names)}
    </label>
  );
}

function Asked(props: CardProps & { readonly onVote: (ticket: AskedTicket) => void }) {
  const { answer, place, ownId, now, onVote } = props;
  const { tickets, next } = answer.asked;
  const isAll = !place.has('asked_before') && next === null;
  const party = place.get('party');
  const whose = party === null ? 'a' : party === ownId ? 'your' : "this client's";
  return (
    <section class="card" aria-label="Waiting for a vote">
      <h2>Waiting for a vote</h2>
      <OnlyFor {...props} />
      {tickets.length === 0 ? (
        <p class="quiet">
          No ticket {isAll ? '' : 'on this page '}is waiting for {whose} vote.
        </p>
      ) : (
        <ul>
          {tickets.map((ticket) => (
            <AskedItem key={ticket.id} names={answer.names} {...{ ticket, ownId, now, onVote }} />
          ))}
        </ul>
      )}
      <PlacePager what="waiting tickets" place={place} name="asked_before" filter="party" next={next} />
      <p class="hint">Newest first. This data comes from one member, is not verified, and may lag slightly.</p>
    </section>
  );
}

function Unsure({ answer, place, ownId, now }: CardProps) {
  const { tickets, next } = answer.unsure;
  const isAll = !place.has('unsure_before') && next === null;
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
      <PlacePager what="unsure tickets" place={place} name="unsure_before" next={next} />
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
  const [chosen, setChosen] = useState<AskedTicket>();
  const { last, refusal } = usePolled(askTickets, usePlace());
  const key = useOwnKey();
  const why = refusal && (
    <p class="refusal" role="alert">
      The tickets cannot be read: {visible(refusal.message)}.
    </p>
  );
  if (last === undefined) return why ?? <p class="quiet">Loading the tickets…</p>;
  const cards = { ...last, ownId: key.voter?.id, now };
  return (
    <>
      {why}
      <Halts {...cards} />
      <div class="cards">
        <div class="column">
          <Asked {...cards} onVote={setChosen} />
        </div>
        <div class="column">
          <OwnKeyCard {...key} />
          <Budgets {...cards} />
          <Unsure {...cards} />
        </div>
      </div>
      {chosen !== undefined && key.voter !== undefined && (
        <Voting
          key={chosen.id}
          ticket={chosen}
          voter={key.voter}
          names={last.answer.names}
          onClose={() => setChosen(undefined)}
        />
      )}
    </>
  );
}
