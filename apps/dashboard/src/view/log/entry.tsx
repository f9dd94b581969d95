import { loggedTicketIn, parseLogName } from '@concordat/audit-log';
import { useMemo } from 'preact/hooks';
import { LOG_TIMEOUT_MS, relatedTo, searchAt } from '../../feed/log-entries';
import { ask } from '../../feed/requests';
import { useLoaded } from '../../feed/use-loaded';
import type { EntryProofAnswer } from '../../model/answers';
import { sentence } from '../../model/format';
import { visible } from '../../model/state-text';
import { Link } from '../link';
import { Whole } from '../parts';
import { descriptionOf, EntryList, Time } from './entry-list';
import { EntryProof } from './entry-proof';
import { Evidence } from './evidence';
import { LoadState } from './load-state';
import { TicketRecord } from './ticket-record';

interface ProvenProps {
  readonly index: number;
  readonly logger: string;
  readonly answer: EntryProofAnswer;
}

/** The evidence and the other entries of an entry's incident or ticket. */
function RelatedEntries({ index, logger, answer: { proof } }: ProvenProps) {
  const loaded = useLoaded(() => relatedTo(proof.entry, searchAt(logger)), [index]);
  if (loaded.value === undefined) return <LoadState what="the related entries" loaded={loaded} />;
  const { entries, names, proofs, unfinished } = loaded.value;
  return (
    <>
      {proofs.length > 0 && (
        <section class="card log" aria-label="Evidence">
          <h2>Evidence</h2>
          {proofs.map((id) => (
            <Evidence key={id} id={id} />
          ))}
        </section>
      )}
      {entries.length > 1 && (
        <section class="card log" aria-label="Related entries">
          <h2>Related entries, oldest first</h2>
          {unfinished.map(({ kind, cause, ticket }) => (
            <p key={cause}>
              <Link to={{ view: 'log', kind, cause, ticket: ticket?.toString(), logger }}>
                Older entries of {visible(cause ?? `ticket ${ticket}`)}
              </Link>
            </p>
          ))}
          <EntryList entries={entries} names={names} logger={logger} current={index} />
        </section>
      )}
    </>
  );
}

function Proven(props: ProvenProps) {
  const { index, logger, answer } = props;
  const { entry } = answer.proof;
  const logged = loggedTicketIn(entry);
  const { about, what } = descriptionOf(entry, answer.names);
  return (
    <>
      <section class="card log" aria-label={`Entry ${index}`}>
        <h2>
          {sentence(visible(about))}{' '}
          <span class="facts">
            entry {index}, logged <Time ms={entry.at} /> UTC
          </span>
        </h2>
        {logged === undefined && <Whole text={what} />}
        <EntryProof index={index} answer={answer} />
        {logged !== undefined && (
          <TicketRecord
            index={index}
            logger={logger}
            logged={logged}
            names={{ ...answer.names, ...logged.note.names }}
          />
        )}
      </section>
      <RelatedEntries {...props} />
    </>
  );
}

async function load(text: string, logger: string | undefined): Promise<ProvenProps> {
  if (!/^\d{1,15}$/.test(text)) throw new RangeError('its index must be a whole number');
  const index = Number(text);
  const answer = await ask('get_page_log_proof', { index, logger }, LOG_TIMEOUT_MS);
  return { index, answer, logger: parseLogName(answer.proof.head?.value.log ?? '').logger };
}

/** One entry of the audit log. The view shows the entry that its proof contains. */
export function Entry({ index, logger }: { readonly index: string; readonly logger: string | undefined }) {
  const loaded = useLoaded(() => load(index, logger), [index, logger]);
  const { value } = loaded;
  // The page renders several times per second, and the entry does not change.
  const proven = useMemo(() => value && <Proven {...value} />, [value]);
  return (
    <>
      <p>
        <Link to={{ view: 'log', logger }}>Newest entries</Link>
      </p>
      <LoadState what="the entry" loaded={loaded} />
      {proven}
    </>
  );
}
