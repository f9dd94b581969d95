import { clientIdsIn, type ClientNames } from '@concordat/shared-state/display-names';
import { ask } from '../feed/requests';
import { usePlace } from '../feed/use-place';
import { usePolled } from '../feed/use-polled';
import type { ChangeCheck, ChangesAnswer, PendingChange } from '../model/answers';
import { changeTitle, missingText, thresholdText } from '../model/change-text';
import { argumentsText } from '../model/shown-action';
import { ownerText, visible } from '../model/state-text';
import { leftText } from '../model/ticket-text';
import { Fact, Readable, Whole } from './parts';
import { PlacePager } from './place-pager';

/** A longer change is shown without line breaks. The limit leaves room for a policy, or for the replacement of a party. */
const LINES_MAX = 200;

const askChanges = (place: URLSearchParams): Promise<ChangesAnswer> =>
  ask('get_page_changes', { after: place.get('after') ?? undefined });

function QuorumWarning({
  id,
  check: { warning, loses_quorum: losesQuorum },
}: {
  readonly id: string;
  readonly check: ChangeCheck;
}) {
  if (warning === null) return null;
  if (!losesQuorum) return <p class="hint">Warning: {visible(warning)}.</p>;
  return (
    <p class="refusal" role="alert">
      Approvals are refused now, because {visible(warning)}. To approve it anyway, run{' '}
      <code class="whole">concordat operator change approve {visible(id)} --force</code>
    </p>
  );
}

function ChangeItem({
  pending,
  check,
  names,
  now,
}: {
  readonly pending: PendingChange;
  readonly check: ChangeCheck | undefined;
  readonly names: ClientNames;
  readonly now: number;
}) {
  const { id, change, approvals } = pending;
  const clients = clientIdsIn(change).filter((client) => client in names);
  return (
    <li class="ticket">
      <h3>{changeTitle(change)}</h3>
      <dl class="action-facts">
        <Fact name="Id">
          <code class="whole">{visible(id)}</code>
        </Fact>
        <Fact name="Change">
          <pre class="whole">
            <Readable text={argumentsText(change, LINES_MAX)} />
          </pre>
        </Fact>
        {clients.length > 0 && (
          <Fact name="Clients">
            <ul>
              {clients.map((client) => (
                <li key={client} class="client">
                  <code>{client}</code> is {ownerText(client, names)}
                </li>
              ))}
            </ul>
          </Fact>
        )}
        <Fact name="Approvals">
          <ul>
            {approvals.map(({ key, name, role, expires_at: expiresAt }) => (
              <li key={key}>
                {role === 'member' && 'member '}
                {visible(name)} <span class="facts">{leftText(expiresAt, now)}</span>
              </li>
            ))}
          </ul>
        </Fact>
        <Fact name="Waiting for">
          <Whole text={missingText(pending)} />
        </Fact>
      </dl>
      {check && <QuorumWarning id={id} check={check} />}
    </li>
  );
}

interface PendingProps {
  readonly answer: ChangesAnswer;
  readonly place: URLSearchParams;
  readonly now: number;
}

function Pending({ answer: { changes, more, names = {}, checks = {} }, place, now }: PendingProps) {
  const last = changes.at(-1);
  return (
    <section class="card" aria-label="Pending changes">
      <h2>Pending changes</h2>
      {last === undefined ? (
        <p class="quiet">No change {place.has('after') && 'on this page '}is waiting for approval.</p>
      ) : (
        <ul>
          {changes.map((pending) => (
            <ChangeItem key={pending.id} check={checks[pending.id]} {...{ pending, names, now }} />
          ))}
        </ul>
      )}
      <PlacePager what="pending changes" place={place} name="after" next={more ? last?.id : undefined} />
      <p class="hint">
        This data comes from one member and is not verified. Read a change with{' '}
        <code>concordat operator change show ID</code> before you approve it with{' '}
        <code>concordat operator change approve ID</code>.
      </p>
    </section>
  );
}

function OperatorList({ answer: { operators, threshold } }: { readonly answer: ChangesAnswer }) {
  return (
    <section class="card" aria-label="Operators">
      <h2>Operators</h2>
      <p>{thresholdText(threshold, operators.length)}</p>
      <ul>
        {operators.map(({ name, key }) => (
          <li key={key} class="ticket">
            <h3 class="whole">{visible(name)}</h3>
            <code class="whole">{visible(key)}</code>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** The view of the operators, their threshold, and the changes that wait for their approval. */
export function Operators({ now }: { readonly now: number }) {
  const { last, refusal } = usePolled(askChanges, usePlace());
  return (
    <>
      {refusal && (
        <p class="refusal" role="alert">
          The pending changes cannot be read: {visible(refusal.message)}.
        </p>
      )}
      {last === undefined && refusal === undefined && <p class="quiet">Loading the pending changes…</p>}
      {last && (
        <div class="cards">
          <div class="column">
            <Pending {...last} now={now} />
          </div>
          <div class="column">
            <OperatorList answer={last.answer} />
          </div>
        </div>
      )}
    </>
  );
}
