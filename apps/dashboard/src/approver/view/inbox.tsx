import type { ClientNames } from '@concordat/shared-state/display-names';
import { useState } from 'preact/hooks';
import { useLoaded } from '../feed/hooks';
import { type Entries, type Entry, readInbox } from '../feed/inbox';
import type { Session } from '../feed/session';
import { amountOf, clientText, dateText, statusOf } from '../model/wording';
import { Quoted } from './arguments';
import { Button, Pending, ProblemNotice, Title } from './parts';

const EVERY_MS = 15_000;

function Item({ ticket, unit, ownVote, names }: Entry & { readonly names: ClientNames }) {
  const status = statusOf(ticket);
  const amount = amountOf(ticket, unit);
  return (
    <a class="card" href={`#ticket=${ticket.id}`}>
      <p class="spread">
        <strong>{ticket.kind}</strong>
        {amount && (
          <strong>
            {amount.text} {amount.isClaimed && <small>claimed</small>}
          </strong>
        )}
      </p>
      <p class="spread note">
        <span>{clientText(ticket.requester, names)}</span>
        <span>{dateText(ticket.asked_at)}</span>
      </p>
      {ticket.purpose !== '' && <Quoted text={ticket.purpose} />}
      {ownVote === undefined ? (
        <p class="spread">
          <small>Ticket {ticket.id}</small>
          <span class="status good">Review ›</span>
        </p>
      ) : (
        <p class="spread">
          <small>You {ownVote.approve ? 'approved' : 'rejected'}</small>
          <span class={`status ${status.tone}`}>{status.text}</span>
        </p>
      )}
    </a>
  );
}

export function InboxScreen({ session }: { readonly session: Session }) {
  const [depth, setDepth] = useState(1);
  const { value: inbox, problem, reload } = useLoaded(() => readInbox(session, depth), EVERY_MS);
  const showOlder = (): void => {
    setDepth(depth + 1);
    reload(inbox);
  };
  const list = ({ entries, isCutOff }: Entries, names: ClientNames, whenEmpty: string) => (
    <>
      {entries.length === 0 ? (
        <p class="card note">{isCutOff ? 'There are none among the newest requests.' : whenEmpty}</p>
      ) : (
        <ul class="stack">
          {entries.map((entry) => (
            <li key={entry.ticket.id}>
              <Item {...entry} names={names} />
            </li>
          ))}
        </ul>
      )}
      {isCutOff && (
        <Button look="good" onTap={showOlder}>
          Look for older ones
        </Button>
      )}
    </>
  );
  return (
    <>
      <Title>Waiting for you</Title>
      {inbox === undefined ? (
        <Pending problem={problem} />
      ) : (
        <>
          <ProblemNotice problem={problem ?? (inbox.isApprover ? undefined : 'not_approver')} />
          {list(inbox.waiting, inbox.names, 'Nothing needs your approval right now.')}
          <h2 class="section">Your earlier votes</h2>
          {list(inbox.voted, inbox.names, 'Your votes will appear here.')}
        </>
      )}
    </>
  );
}
