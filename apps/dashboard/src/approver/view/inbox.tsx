import { useRef, useState } from 'preact/hooks';
import { useLoaded } from '../feed/hooks';
import { type Depths, type Entry, type Inbox, readInbox } from '../feed/inbox';
import type { Session } from '../feed/session';
import { previewOf } from '../model/preview';
import { amountOf, clientText, dateText, REQUESTER_WARNINGS, statusOf, waitingText } from '../model/wording';
import { Quoted } from './arguments';
import { Button, Notice, Pending, ProblemNotice, Title } from './parts';

const EVERY_MS = 15_000;
/** More waiting tickets than this push the earlier votes off a phone's screen. */
const ON_SCREEN_MAX = 3;

function Item({ ticket, unit, ownVote, participants }: Entry & Pick<Inbox, 'participants'>) {
  const status = statusOf(ticket);
  const amount = amountOf(ticket, unit);
  const requester = participants.requesterOf(ticket);
  const texts = [ticket.purpose, previewOf(ticket)].filter((text) => text !== '');
  return (
    <a class="card" href={`#ticket=${ticket.id}`}>
      <p class="spread">
        <span class="lead">
          <strong>{ticket.kind}</strong> <small>{clientText(ticket.requester, participants.names)}</small>
        </span>
        {amount && (
          <strong>
            {amount.text} {amount.isClaimed && <small>claimed</small>}
          </strong>
        )}
      </p>
      <div>
        {(texts.length > 0 ? texts : [ticket.key]).map((text, index) => (
          <Quoted key={index} text={text} />
        ))}
      </div>
      {ownVote === undefined ? (
        <>
          {requester !== 'active' && <p class="status bad">{REQUESTER_WARNINGS[requester]}</p>}
          <p class="spread">
            <small>Expires {dateText(ticket.expires_at)}</small>
            <span class="status good">Ticket {ticket.id} ›</span>
          </p>
        </>
      ) : (
        <>
          <small>Requested {dateText(ticket.asked_at)}</small>
          <p class="spread">
            <small>You {ownVote.approve ? 'approved' : 'rejected'}</small>
            <span class={`status ${status.tone}`}>{status.text}</span>
          </p>
        </>
      )}
    </a>
  );
}

const LISTS = {
  waiting: { whenEmpty: 'Nothing needs your approval right now.', more: 'Show more requests' },
  voted: { whenEmpty: 'Your votes will appear here.', more: 'Look for older ones' },
} as const;

interface ListsProps {
  readonly inbox: Inbox;
  readonly onMore: (name: keyof Depths) => void;
}

function List({ inbox, name, onMore }: ListsProps & { readonly name: keyof Depths }) {
  const { entries, count, isCutOff } = inbox[name];
  return (
    <>
      {count === 0 ? (
        <p class="card note">{isCutOff ? 'There are none among the newest requests.' : LISTS[name].whenEmpty}</p>
      ) : (
        <ul class="stack">
          {entries.map((entry) => (
            <li key={entry.ticket.id}>
              <Item {...entry} participants={inbox.participants} />
            </li>
          ))}
        </ul>
      )}
      {(isCutOff || entries.length < count) && (
        <Button look="good" onTap={() => onMore(name)}>
          {LISTS[name].more}
        </Button>
      )}
    </>
  );
}

function Lists(props: ListsProps) {
  const { count, isCutOff } = props.inbox.waiting;
  const votes = useRef<HTMLHeadingElement>(null);
  return (
    <>
      {count > ON_SCREEN_MAX && (
        <p class="spread">
          <small>Earliest expiry first</small>
          <Button look="link" onTap={() => votes.current?.focus()}>
            Go to my votes
          </Button>
        </p>
      )}
      {isCutOff && (
        <Notice tone="care" title="There are too many requests to load at once">
          Older ones are missing, and may expire sooner. Tap “{LISTS.waiting.more}” at the end of the list.
        </Notice>
      )}
      <List {...props} name="waiting" />
      <h2 class="section" ref={votes} tabIndex={-1}>
        Your earlier votes
      </h2>
      <List {...props} name="voted" />
      <p class="note">A vote is listed until its request is deleted, usually 30 days after the request ends.</p>
    </>
  );
}

export function InboxScreen({ session }: { readonly session: Session }) {
  const [depths, setDepths] = useState<Depths>({ waiting: 1, voted: 1 });
  const { value: inbox, problem, reload } = useLoaded(() => readInbox(session, depths), EVERY_MS);
  const showMore = (name: keyof Depths): void => {
    setDepths({ ...depths, [name]: depths[name] + 1 });
    reload(inbox);
  };
  return (
    <>
      <Title>
        <span>{waitingText(inbox?.waiting.count ?? 0, inbox?.waiting.isCutOff ?? false)}</span>
      </Title>
      {inbox === undefined ? (
        <Pending problem={problem} />
      ) : (
        <>
          <ProblemNotice problem={problem ?? (inbox.isApprover ? undefined : 'not_approver')} />
          <Lists inbox={inbox} onMore={showMore} />
        </>
      )}
    </>
  );
}
