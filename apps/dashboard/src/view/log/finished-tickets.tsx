import { type FinishedTicket, finishedTicketIn, votesOf } from '@concordat/audit-log';
import type { ClientNames } from '@concordat/shared-state/display-names';
import type { ComponentChildren } from 'preact';
import { usePlace } from '../../feed/use-place';
import type { LogSearchAnswer, PageAnswer } from '../../model/answers';
import { grouped, plain } from '../../model/format';
import { visible } from '../../model/state-text';
import { partyText } from '../../model/ticket-text';
import { Records } from '../browsing';
import { Link } from '../link';
import { Readable, UntrustedText } from '../parts';
import { Time } from './entry-list';
import { TextField } from './search-form';
import { SearchResults } from './search-results';

const TITLES = ['Ticket', 'Time (UTC)', 'Kind', 'Outcome', 'Cost', 'Votes'];

function votesView(finished: FinishedTicket, names: ClientNames): ComponentChildren {
  const votes = votesOf(finished);
  if (votes.length === 0) return <span class="quiet">none</span>;
  return (
    <ul>
      {votes.map(({ voter, key = voter, name, approve }) => (
        <li key={voter}>
          <strong class={approve ? 'approves' : 'rejects'}>{approve ? 'approved' : 'rejected'}</strong> by{' '}
          <Readable text={partyText(key, name, undefined, names)} />
        </li>
      ))}
    </ul>
  );
}

function ticketTable({ entries, names }: LogSearchAnswer, logger: string): ComponentChildren {
  const rows = entries.flatMap((entry) => {
    const finished = finishedTicketIn(entry);
    if (finished === undefined) return [];
    const { id, kind, state, cost } = finished.ticket ?? finished.note;
    const key = finished.ticket?.key;
    const cells = [
      <Link to={{ view: 'log', entry: String(entry.index), logger }}>
        {key === undefined || key === '' ? `Ticket ${id}` : <UntrustedText text={key} />}
      </Link>,
      <Time ms={finished.time} />,
      visible(kind),
      visible(plain(state)),
      cost === null ? 'none' : grouped(cost),
      votesView(finished, { ...names, ...finished.note.names }),
    ];
    return [{ key: String(entry.index), cells }];
  });
  return <Records titles={TITLES} rows={rows} />;
}

/** The view of the finished tickets in the audit log, with the votes on each. */
export function FinishedTickets({ answer }: { readonly answer: PageAnswer }) {
  const place = usePlace();
  return (
    <SearchResults
      title="Finished tickets"
      answer={answer}
      kind="finished"
      none={
        <>
          No finished ticket matches. Keys and names must be written in full, and are case-sensitive.{' '}
          <Link to={{ ...Object.fromEntries(place), view: 'log', kind: 'ticket' }}>
            Include running and unsure tickets
          </Link>
        </>
      }
      list={ticketTable}
    >
      <TextField place={place} name="key" label="Ticket key" />
      <TextField place={place} name="person" label="Approver or agent" />
      {place.has('ticket') && <TextField place={place} name="ticket" label="Ticket id" />}
    </SearchResults>
  );
}
