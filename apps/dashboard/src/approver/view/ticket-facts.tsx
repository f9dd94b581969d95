import { withLabel } from '@concordat/shared-state/display-names';
import { costWarning, ticketWarnings } from '@concordat/shared-state/warnings';
import { isPrivate } from '../../model/shown-action';
import { Fact, Whole } from '../../view/parts';
import type { Review } from '../feed/review';
import type { Session } from '../feed/session';
import { amountOf, clientText, dateText, moneyText, neededText, pointsText, statusOf } from '../model/wording';
import { Arguments, Quoted } from './arguments';
import { Notice, Title } from './parts';

const EQUAL_SHOWN_MAX = 3;

const leftOf = ({ limit, spent, reserved }: NonNullable<Review['budget']>): number =>
  Math.max(0, limit - spent - reserved);

export function Summary({ ticket, policy, names, budget, isAwaited }: Review) {
  const status = statusOf(ticket);
  const amount = amountOf(ticket, policy?.unit);
  return (
    <section class="card">
      <p class="spread">
        <span class={`status ${status.tone}`}>{isAwaited ? 'Waiting for you' : status.text}</span>
        <small>Ticket {ticket.id}</small>
      </p>
      <Title>
        {clientText(ticket.requester, names)}{' '}
        <span class="light">{ticket.state === 'asked' ? 'requests' : 'requested'}</span> “{ticket.kind}”
      </Title>
      {amount !== undefined && (
        <div>
          {policy?.unit === undefined && <p class="note">Cost</p>}
          <p class="amount">{amount.text}</p>
          {amount.isClaimed && (
            <p class="status care">The requester only claims this amount. Compare it with the action below.</p>
          )}
        </div>
      )}
      {ticket.purpose === '' ? (
        <p class="note">The requester gave no reason.</p>
      ) : (
        <div>
          <p class="note">Why, in the requester’s words</p>
          <Quoted text={ticket.purpose} />
        </div>
      )}
      {ticket.state === 'asked' && (
        <dl class="facts">
          {ticket.budget !== null && (
            <div class="spread">
              <Fact name="Budget left now">{budget ? moneyText(leftOf(budget), policy?.unit) : 'Unknown'}</Fact>
            </div>
          )}
          <div class="spread">
            <Fact name="Expires">{dateText(ticket.expires_at)}</Fact>
          </div>
        </dl>
      )}
    </section>
  );
}

/** A partial ticket cannot be opened, and a hidden one has no date. */
function EqualLine({ ticket }: Pick<Review, 'ticket'>) {
  const { id, partial, started_at: startedAt, asked_at: askedAt } = ticket;
  const text = `${partial === 'hidden' ? `Ticket ${id}` : dateText(startedAt ?? askedAt)}: ${statusOf(ticket).text}`;
  return partial === undefined ? <a href={`#ticket=${id}`}>{text}</a> : <span>{text}</span>;
}

export function Warnings({ ticket, budget, equal }: Review) {
  if (ticket.state !== 'asked') return null;
  const ran = equal.tickets.filter(({ state }) => state !== 'asked' && state !== 'granted');
  const isSame = ran.length === 0 || ran.some(({ digest }) => digest === ticket.digest);
  const shown = [...new Set([...ran, ...equal.tickets])].slice(0, EQUAL_SHOWN_MAX);
  const [remark] = ticketWarnings({ ...ticket, budget: null });
  return (
    <>
      {shown.length > 0 && (
        <Notice
          tone="care"
          title={`${isSame ? 'The same' : 'A similar'} action ${ran.length > 0 ? 'ran before' : 'was requested more than once'}`}
        >
          Approve only if it should happen more than once.
          {shown.map((other) => (
            <EqualLine key={other.id} ticket={other} />
          ))}
          {(equal.hasMore || equal.tickets.length > shown.length) && 'And more.'}
        </Notice>
      )}
      {shown.length === 0 && remark !== undefined && (
        <Notice tone="care" title="The requester mentions a similar action">
          {remark}
        </Notice>
      )}
      {equal.isCutOff && (
        <Notice tone="plain" title="Only recent requests were compared">
          There are too many to compare them all, so the same action may have run earlier.
        </Notice>
      )}
      {costWarning(ticket) !== undefined && (
        <Notice tone="care" title="No amount was stated">
          The budget does not limit this action, whatever it costs.
        </Notice>
      )}
      {budget !== undefined && leftOf(budget) < ticket.cost_max && (
        <Notice tone="care" title="Too little budget is left">
          Unless that changes, the request is stopped even if it is approved.
        </Notice>
      )}
    </>
  );
}

export function Action({ ticket, json }: Review) {
  return (
    <section class="card">
      <div>
        <h2>The exact action</h2>
        {json !== undefined && <p class="note">The requester wrote the shaded text.</p>}
      </div>
      {ticket.resource !== '' && (
        <div>
          <h3>Applies to</h3>
          <Quoted text={ticket.resource} />
        </div>
      )}
      {json === undefined ? (
        <em>{isPrivate(ticket) ? 'The content is secret.' : 'The content was deleted after the request ended.'}</em>
      ) : (
        <Arguments resource={ticket.resource} json={json} />
      )}
    </section>
  );
}

export function Votes({ ticket, policy, names, approver, equal }: Review) {
  const hasRejected = (id: string): boolean =>
    equal.rejections.votes.some(({ voter, action }) => voter === id && action === 'same');
  const approvers = policy?.approvers ?? [];
  const isWeighted = approvers.some(({ weight = 1 }) => weight !== 1);
  const row = (id: string, tone: string, text: string, reason = '') => {
    const { name = '', weight = 1 } = approvers.find((each) => each.id === id) ?? {};
    return (
      <li key={id}>
        <p class="spread">
          <span>
            {id === approver ? 'You' : <Whole text={withLabel(clientText(id, names), name)} />}{' '}
            {isWeighted && <small>{pointsText(weight)}</small>}
          </span>
          <span class={`status ${tone}`}>{text}</span>
        </p>
        {reason !== '' && <Quoted text={reason} />}
      </li>
    );
  };
  return (
    <section class="card">
      <h2>{policy !== undefined && ticket.state === 'asked' ? neededText(policy, ticket.cost_max) : 'Votes'}</h2>
      <ul class="stack">
        {ticket.votes.map(({ voter, approve, reason }) =>
          row(voter, approve ? 'good' : 'bad', approve ? 'Approved' : 'Rejected', reason),
        )}
        {ticket.waiting_for.map((id) =>
          hasRejected(id) ? row(id, 'bad', 'Rejected it before') : row(id, 'plain', 'No vote yet'),
        )}
        {ticket.votes.length + ticket.waiting_for.length === 0 && <li class="note">Nobody voted.</li>}
      </ul>
    </section>
  );
}

export function Details({ ticket, session }: Pick<Review, 'ticket'> & { readonly session: Session }) {
  const facts = {
    Requested: dateText(ticket.asked_at),
    'Requester’s reference': ticket.key,
    'Note on the outcome': ticket.reason,
    Policy: `${ticket.policy}, version ${ticket.policy_version}`,
    'Signed cost': String(ticket.cost_max),
    'Source of the cost': ticket.cost_from ?? '',
    Budget: ticket.budget ?? '',
    'Digest of the action': ticket.digest,
    'Requester’s id': ticket.requester,
    'Your passkey’s id': session.id,
    'Swarm id': session.swarmId,
  };
  return (
    <details>
      <summary>Details</summary>
      <div class="card">
        <p class="note">
          This device has verified the request and its rules against the servers’ signatures. The remaining budget comes
          from one server.
        </p>
        <dl class="facts stack">
          {Object.entries(facts).map(
            ([name, text]) =>
              text !== '' && (
                <div key={name}>
                  <Fact name={name}>
                    <Quoted text={text} />
                  </Fact>
                </div>
              ),
          )}
        </dl>
      </div>
    </details>
  );
}
