import type { ClientNames } from '@concordat/shared-state/display-names';
import type { ComponentChildren } from 'preact';
import type { AskedTicket, Ticket } from '../model/answers';
import { visible } from '../model/state-text';
import { awaitedText, costText, leftText, mayVote, partyText, ruleText } from '../model/ticket-text';
import { agoText } from '../model/format';
import { ActionFacts, PurposeFacts, useAction } from './action-facts';
import { Link } from './link';
import { Fact, Readable, Whole } from './parts';

interface ItemProps<T> {
  readonly ticket: T;
  readonly ownId: string | undefined;
  readonly names: ClientNames | undefined;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** True if the ticket is shown alone, and not in a list. */
  readonly isOpened?: boolean;
}

const Title = ({ id }: { readonly id: number }) => (
  <h3>
    <Link to={{ view: 'tickets', ticket: `${id}` }}>Ticket {id}</Link>
  </h3>
);

function Facts({
  ticket,
  ownId,
  names,
  now,
  isOpened = false,
  children,
}: ItemProps<Ticket> & { readonly children: ComponentChildren }) {
  const { key, budget, requester, asked_at: askedAt, votes } = ticket;
  const shown = useAction(ticket, isOpened);
  return (
    <dl class="action-facts">
      <PurposeFacts ticket={ticket} ownId={ownId} names={names} />
      {budget !== null && <Fact name="Budget">{visible(budget)}</Fact>}
      <Fact name="Ticket key">
        <Whole text={key} />
      </Fact>
      <Fact name="Requested by">
        <span class="client" title={requester}>
          {partyText(requester, '', ownId, names)}
        </span>
        , {agoText(now - askedAt)}
      </Fact>
      {votes.length > 0 && (
        <Fact name="Votes">
          <ul>
            {votes.map(({ voter, key: signer = voter, name, approve, reason }) => (
              <li key={voter}>
                <span class="client" title={signer}>
                  <Readable text={partyText(signer, name, ownId, names)} />
                </span>{' '}
                <strong class={approve ? 'approves' : 'rejects'}>{approve ? 'approves' : 'rejects'}</strong>
                <span class="quiet">
                  <Whole text={reason} />
                </span>
              </li>
            ))}
          </ul>
        </Fact>
      )}
      {children}
      <ActionFacts {...shown} />
    </dl>
  );
}

/** A ticket that is waiting for votes. */
export function AskedItem(props: ItemProps<AskedTicket> & { readonly onVote: (ticket: AskedTicket) => void }) {
  const { ticket, ownId, names, now, onVote } = props;
  return (
    <li class="ticket">
      <header>
        <Title id={ticket.id} />
        <span class="facts">{leftText(ticket.expires_at, now)}</span>
        {mayVote(ticket, ownId) && (
          <button type="button" class="main" onClick={() => onVote(ticket)}>
            Vote<span class="hidden"> on ticket {ticket.id}</span>
          </button>
        )}
      </header>
      <Facts {...props}>
        <Fact name="Waiting for">
          <span class="whole">
            <Readable text={awaitedText(ticket, ownId, names)} />
          </span>
          <span class="facts">
            The policy {visible(ticket.policy)} needs {ruleText(ticket.rule)}.
          </span>
        </Fact>
      </Facts>
    </li>
  );
}

/** A ticket that no longer waits for votes. */
export function DecidedItem(props: ItemProps<Ticket>) {
  const { ticket, ownId, names, now } = props;
  const { id, executor, store, fence, started_at: startedAt, cost, reason } = ticket;
  return (
    <li class="ticket">
      <Title id={id} />
      <Facts {...props}>
        {executor !== null && (
          <Fact name="Started by">
            <span class="client" title={executor}>
              {partyText(executor, '', ownId, names)}
            </span>
            , {agoText(now - (startedAt ?? now))}, with fence {fence} for the store {visible(store ?? '')}
          </Fact>
        )}
        {cost !== null && <Fact name="Charged">{costText(cost, ticket)}</Fact>}
        {reason !== '' && (
          <Fact name="Reason">
            <Whole text={reason} />
          </Fact>
        )}
      </Facts>
    </li>
  );
}
