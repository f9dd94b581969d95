import type { PageAnswer, SecurityEvent, Threat } from '../model/answers';
import { visible } from '../model/state-text';
import { agoText, listed, plain, sentence } from '../model/format';
import { Link } from './link';

const SHOWN_EVENTS = 7;

/** An active threat. Proven and suspected threats differ in wording, shape and colour. */
function ThreatNow({ threat, now }: { threat: Threat; now: number }) {
  const { certainty, kind, members, reasons, level, since } = threat;
  return (
    <li class={`threat ${certainty}`}>
      <span class="certainty">{certainty}</span>
      <p>
        <strong>
          {sentence(plain(kind))}
          {members.length === 0 ? '' : ` by ${listed(members)}`}
        </strong>{' '}
        {visible(reasons[0] ?? '')}
        <span class="facts">
          {certainty === 'proven'
            ? "Proven by the member's own signatures. "
            : 'Only a suspicion: no member loses its vote for it. '}
          {sentence(level)}, began {agoText(now - since)}.{' '}
          <Link to={{ view: 'log', cause: threat.id }}>Reports and responses</Link>
        </span>
      </p>
    </li>
  );
}

/** Lists the active threats next to the ring. */
export function ThreatsNow({ threats, now }: { readonly threats: PageAnswer['threats']; readonly now: number }) {
  const all = [...(threats?.proven ?? []), ...(threats?.suspected ?? [])];
  if (all.length === 0) return null;
  return (
    <section class="threats" aria-label="Active threats">
      <ul>
        {all.slice(0, 3).map((threat) => (
          <ThreatNow key={threat.id} threat={threat} now={now} />
        ))}
      </ul>
      {all.length > 3 && <p class="hint">and {all.length - 3} more</p>}
    </section>
  );
}

const kindOf = ({ type, proven }: SecurityEvent): string =>
  type === 'threat' ? (proven ? 'proven' : 'suspected') : 'answer';

/** Lists recent threats and the responses to them. */
export function SecurityEvents({
  protection,
  now,
}: {
  readonly protection: PageAnswer['protection'];
  readonly now: number;
}) {
  const events = protection?.security.recent_security_events ?? [];
  return (
    <section class="card security">
      <h2>Threats and responses</h2>
      {protection === null ? (
        <p class="quiet">The orchestrator is unreachable, so this page cannot show threats or responses.</p>
      ) : events.length === 0 ? (
        <p class="quiet">No threats. The protection level is {protection.protection_level}.</p>
      ) : (
        <ol>
          {events.slice(0, SHOWN_EVENTS).map((event) => (
            <li key={`${event.timestamp} ${event.name}`} class={kindOf(event)}>
              <span class="certainty">{event.type === 'threat' ? kindOf(event) : 'response'}</span>
              <p>
                <strong>
                  {sentence(plain(event.name))}
                  {event.members.length === 0 ? '' : ` ${listed(event.members)}`}
                </strong>{' '}
                {visible(event.detail)}
                <span class="facts">{agoText(now - Date.parse(event.timestamp))}</span>
              </p>
            </li>
          ))}
        </ol>
      )}
      <p>
        <Link to={{ view: 'log', kind: 'threat' }}>All threats in the audit log</Link>
      </p>
    </section>
  );
}
