import type { ComponentChildren } from 'preact';
import type { AskedTicket, Ticket } from '../model/answers';
import { argumentsText, type ShownAction, shownAction } from '../model/shown-action';
import { visible } from '../model/state-text';
import { awaitedText, leftText, mayVote, partyText, ruleText } from '../model/ticket-text';
import { agoText, grouped } from '../model/format';
import { Fact, Readable, Whole } from './parts';

/** Shows everything that a vote covers, in full. */
export function ActionFacts({ action }: { readonly action: ShownAction }) {
  return (
    <>
      <Fact name="Kind">
        <Whole text={action.kind} />
      </Fact>
      {action.resource !== '' && (
        <Fact name="Resource">
          <Whole text={action.resource} />
        </Fact>
      )}
      <Fact name="Arguments">
        {action.arguments === undefined ? (
          <span class="quiet">Private: the requester kept them out of the log.</span>
        ) : (
          <pre class="whole">
            <Readable text={argumentsText(action.arguments)} />
          </pre>
        )}
      </Fact>
      <Fact name="Cost">at most {grouped(action.costMax)}</Fact>
    </>
  );
}

interface ItemProps<T> {
  readonly ticket: T;
  readonly ownId: string | undefined;
  /** Milliseconds since 1970. */
  readonly now: number;
}

function Facts({ ticket, ownId, now, children }: ItemProps<Ticket> & { readonly children: ComponentChildren }) {
  const { purpose, key, budget, requester, asked_at: askedAt, votes } = ticket;
  return (
    <dl class="action-facts">
      {purpose !== '' && (
        <Fact name="Purpose">
          <Whole text={purpose} />
        </Fact>
      )}
      <ActionFacts action={shownAction(ticket)} />
      {budget !== null && <Fact name="Budget">{visible(budget)}</Fact>}
      <Fact name="Ticket key">
        <Whole text={key} />
      </Fact>
      <Fact name="Requested by">
        <span title={requester}>{partyText(requester, '', ownId)}</span>, {agoText(now - askedAt)}
      </Fact>
      {votes.length > 0 && (
        <Fact name="Votes">
          <ul>
            {votes.map(({ voter, name, approve, reason }) => (
              <li key={voter}>
                <span title={voter}>
                  <Readable text={partyText(voter, name, ownId)} />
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
    </dl>
  );
}

/** A ticket that is waiting for votes. */
export function AskedItem(props: ItemProps<AskedTicket> & { readonly onVote: (ticket: AskedTicket) => void }) {
  const { ticket, ownId, now, onVote } = props;
  return (
    <li class="ticket">
      <header>
        <h3>Ticket {ticket.id}</h3>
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
            <Readable text={awaitedText(ticket, ownId)} />
          </span>
          <span class="facts">
            The policy {visible(ticket.policy)} needs {ruleText(ticket.rule)}.
          </span>
        </Fact>
      </Facts>
    </li>
  );
}

/** A ticket whose action may or may not have happened. */
export function UnsureItem(props: ItemProps<Ticket>) {
  const { ticket, ownId, now } = props;
  const { id, executor, store, fence, started_at: startedAt, reason } = ticket;
  return (
    <li class="ticket">
      <h3>Ticket {id}</h3>
      <Facts {...props}>
        {executor !== null && (
          <Fact name="Started by">
            <span title={executor}>{partyText(executor, '', ownId)}</span>, {agoText(now - (startedAt ?? now))}, with
            fence {fence} for the store {visible(store ?? '')}
          </Fact>
        )}
        {reason !== '' && (
          <Fact name="Reason">
            <Whole text={reason} />
          </Fact>
        )}
      </Facts>
    </li>
  );
}
