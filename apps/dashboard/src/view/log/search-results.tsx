import { describeRange, parseLogName } from '@concordat/audit-log';
import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { searchAt } from '../../feed/log-entries';
import { useLoaded } from '../../feed/use-loaded';
import { usePlace } from '../../feed/use-place';
import type { LogSearchAnswer, PageAnswer } from '../../model/answers';
import { type LogSearch, searchIn } from '../../model/log-search';
import { Link } from '../link';
import { LoadState } from './load-state';
import { SearchForm } from './search-form';

interface SearchResultsProps {
  readonly title: string;
  readonly answer: PageAnswer;
  /** The kind of the entries, if the reader cannot choose it. */
  readonly kind?: LogSearch['kind'];
  /** The text for a search that finds nothing. */
  readonly none: ComponentChildren;
  /** Renders the entries. Each logger has its own indexes, so links to entries must name `logger`. */
  readonly list: (found: LogSearchAnswer, logger: string) => ComponentChildren;
  /** The fields of the form. */
  readonly children: ComponentChildren;
}

function Pages({ place, logger, next }: { place: URLSearchParams; logger: string; next: number | null }) {
  const params = { ...Object.fromEntries(place), logger };
  if (!place.has('before') && next === null) return null;
  return (
    <nav class="pager" aria-label="Pages">
      {place.has('before') && <Link to={{ ...params, before: undefined }}>Newest</Link>}
      {next !== null && <Link to={{ ...params, before: String(next) }}>Older</Link>}
    </nav>
  );
}

/** A search form, and the page of the audit log's entries that the address selects. */
export function SearchResults({ title, answer, kind, none, list, children }: SearchResultsProps) {
  const place = usePlace();
  const loaded = useLoaded(async () => searchAt(undefined)(searchIn(place, kind)), [place.toString()]);
  const { value: found } = loaded;
  const logger = parseLogName(found?.log ?? '').logger;
  const loggers = new Set(answer.log_heads?.log_heads.map(({ log }) => parseLogName(log).logger));
  // The page renders several times per second, and the entries do not change.
  const rows = useMemo(() => found && list(found, logger), [found]);
  return (
    <section class="card log" aria-label={title}>
      <h2>{title}</h2>
      <SearchForm place={place} loggers={[...loggers]} onRepeat={loaded.retry}>
        {children}
      </SearchForm>
      <LoadState what="the audit log" loaded={loaded} />
      {found !== undefined && (
        <>
          {found.gaps > 0 && place.get('kind') !== 'gap' && (
            <p class="caveat">
              The log may lack tickets or changes of this period.{' '}
              <Link to={{ view: 'log', kind: 'gap', logger }}>Show the gaps</Link>
            </p>
          )}
          {found.damaged_ranges !== undefined && (
            <p class="caveat">
              The log is damaged, so this search omits {found.damaged_ranges.map(describeRange).join(', ')}.
            </p>
          )}
          {found.entries.length === 0 ? <p role="status">{none}</p> : rows}
          <Pages place={place} logger={logger} next={found.next} />
          <p class="hint">This list comes from {logger}, newest first. Open an entry to verify its proof.</p>
        </>
      )}
    </section>
  );
}
