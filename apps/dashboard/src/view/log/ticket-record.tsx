import { isRunning, type LoggedTicket, votesOf } from '@concordat/audit-log';
import type { Ticket } from '@concordat/shared-state';
import type { ClientNames } from '@concordat/shared-state/display-names';
import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { loggedArguments, searchAt } from '../../feed/log-entries';
import { useLoaded } from '../../feed/use-loaded';
import { grouped } from '../../model/format';
import { isPrivate, shownAction } from '../../model/shown-action';
import { bytesText, visible } from '../../model/state-text';
import { approvedCostText, partyText, stateTitle } from '../../model/ticket-text';
import { ActionFacts, PurposeFacts } from '../action-facts';
import { Fact, Readable, Whole } from '../parts';
import { Time } from './entry-list';
import { LoadState } from './load-state';

interface TicketRecordProps {
  /** The index of the ticket's entry. */
  readonly index: number;
  readonly logger: string;
  readonly logged: LoggedTicket;
  readonly names: ClientNames;
}

function LoggedAction({ index, logger, logged, ticket }: Omit<TicketRecordProps, 'names'> & { ticket: Ticket }) {
  const { arguments: inline, arguments_bytes: bytes } = ticket;
  const isLarge = inline === null && bytes !== undefined;
  const loaded = useLoaded(
    () => (isLarge ? loggedArguments(index, logged, searchAt(logger)) : Promise.resolve(inline)),
    [index],
  );
  const text = loaded.value ?? inline;
  const action = useMemo(() => shownAction({ ...ticket, arguments: text }), [text]);
  function note(): ComponentChildren {
    if (isPrivate(ticket)) return 'Private: the requester kept them out of the log.';
    if (!isLarge) return undefined;
    if (isRunning(ticket.state)) return `The log gets these ${bytesText(bytes)} when the ticket ends.`;
    if (text === null) return <LoadState what="the arguments" loaded={loaded} />;
    return `All ${bytesText(bytes)}, checked against the ticket's digest.`;
  }
  return <ActionFacts action={action} cost={approvedCostText(ticket)} note={note()} />;
}

/** A ticket as the audit log has it. Each field comes from the receipt, if the entry has one. */
export function TicketRecord(props: TicketRecordProps) {
  const { logged, names } = props;
  const { note, ticket } = logged;
  const { id, state, requester, executor, ended_by: endedBy, cost, policy, policy_version: version } = ticket ?? note;
  const votes = votesOf(logged);
  const who = (client: string, at: number | null | undefined, label = ''): ComponentChildren => (
    <span class="client" title={client}>
      <Readable text={partyText(client, label, undefined, names)} />
      {typeof at === 'number' && (
        <span class="facts">
          <Time ms={at} /> UTC
        </span>
      )}
    </span>
  );
  return (
    <dl class="action-facts">
      <Fact name={`Ticket ${id}`}>{stateTitle(state as Ticket['state'])}</Fact>
      {ticket && (
        <Fact name="Ticket key">
          <Whole text={ticket.key} />
        </Fact>
      )}
      {ticket && <PurposeFacts ticket={ticket} ownId={undefined} names={names} />}
      <Fact name="Requested by">{who(requester, ticket?.asked_at)}</Fact>
      <Fact name="Votes">
        {votes.length === 0 && 'none'}
        <ul>
          {votes.map(({ voter, key = voter, name, approve, reason, at }) => (
            <li key={voter}>
              <strong class={approve ? 'approves' : 'rejects'}>{approve ? 'approved' : 'rejected'}</strong> by{' '}
              {who(key, at, name)}
              <span class="quiet">
                <Whole text={reason} />
              </span>
            </li>
          ))}
        </ul>
      </Fact>
      <Fact name="Policy">
        {visible(policy)}, version {version}
      </Fact>
      {executor !== null && <Fact name="Started by">{who(executor, ticket?.started_at)}</Fact>}
      {endedBy !== null && <Fact name="Ended by">{who(endedBy, ticket?.ended_at)}</Fact>}
      {cost !== null && <Fact name="Charged">{grouped(cost)}</Fact>}
      {ticket && ticket.reason !== '' && (
        <Fact name="Reason">
          <Whole text={ticket.reason} />
        </Fact>
      )}
      {ticket ? <LoggedAction {...props} ticket={ticket} /> : <Fact name="Kind">{visible(note.kind)}</Fact>}
    </dl>
  );
}
