import { describeRange, parseLogName } from '@concordat/audit-log';
import type { PageAnswer } from '../model/answers';
import { grouped } from '../model/format';
import { logTrouble } from '../model/situation';
import { Link } from './link';

function intactText(log: PageAnswer['log']): string {
  if (log === null) return 'unknown: the memory logger does not respond';
  const ranges = log.damaged_ranges ?? [];
  if (ranges.length > 0) return `no: it cannot read ${ranges.map(describeRange).join(', ')}`;
  if (log.damage !== null) return 'no: it is damaged';
  return parseLogName(log.log).restores > 0 ? 'no: it was restored with a gap' : 'yes';
}

function loggingText(log: PageAnswer['log']): string {
  if (log === null) return 'unknown';
  return log.not_logging_because === null ? 'yes' : 'no';
}

/** A card that shows the audit log's size and Merkle root, and how many of its entries the members have signed. */
export function AuditLog({ answer: { log, log_heads: heads, status } }: { readonly answer: PageAnswer }) {
  const witnessed = heads?.log_heads.find((head) => log === null || head.log === log.log);
  const size = log?.size ?? witnessed?.size;
  return (
    <section class="card record">
      <h2>Audit log</h2>
      {status !== null &&
        logTrouble(status)?.messages.map((message) => (
          <p class="refusal" key={message}>
            {message}
          </p>
        ))}
      {size === undefined ? (
        <p class="quiet">This server knows of no audit log.</p>
      ) : (
        <dl>
          <dt>Entries</dt>
          <dd>{grouped(size)}</dd>
          <dt>Witnessed by the members</dt>
          <dd>
            {witnessed === undefined
              ? 'none yet'
              : `${grouped(witnessed.size)}, in batch #${grouped(witnessed.sequence)}`}
          </dd>
          <dt>Head</dt>
          <dd>
            <code title={log?.root ?? witnessed?.root}>{(log?.root ?? witnessed?.root ?? '').slice(0, 20)}…</code>
          </dd>
          <dt>Logging</dt>
          <dd>{loggingText(log)}</dd>
          <dt>Intact</dt>
          <dd>{intactText(log)}</dd>
        </dl>
      )}
      <p class="hint">
        The audit log records threats and decisions. Changing an old entry would contradict the log head that{' '}
        {status?.total_nodes ?? 'the'} members have signed.
      </p>
      <p>
        <Link to={{ view: 'log' }}>Search the log</Link>
      </p>
    </section>
  );
}
