import { markedText } from '@concordat/shared-state/text-blocks';
import { useMemo } from 'preact/hooks';
import { ask } from '../feed/requests';
import { usePlace } from '../feed/use-place';
import { SLOW_POLL_MS, usePolled } from '../feed/use-polled';
import type { Entry } from '../model/answers';
import { grouped } from '../model/format';
import { indentedJson, wholeValueText } from '../model/value-text';
import { Unread, Unverified } from './browsing';
import { Link } from './link';
import { Fact, Readable } from './parts';
import { WholeValue } from './whole-value';

const askKey = (key: string) => ask('get_page_key', { key });
const showIndented = (value: string): string => wholeValueText(indentedJson(value) ?? value);

function Value({ entry: { key, value } }: { readonly entry: Entry }) {
  const isJson = useMemo(() => indentedJson(value) !== undefined, [value]);
  const isIndented = usePlace().get('show') !== 'stored';
  return (
    <WholeValue title="Value" text={value} show={isIndented ? showIndented : wholeValueText} file="value.txt">
      {isJson && (
        <Link to={{ view: 'state', key, show: isIndented ? 'stored' : undefined }}>
          {isIndented ? 'Show as stored' : 'Indent the JSON'}
        </Link>
      )}
    </WholeValue>
  );
}

function EntryFacts({ entry: { value, revision, created, version, lease } }: { readonly entry: Entry }) {
  const bytes = useMemo(() => new TextEncoder().encode(value).length, [value]);
  return (
    <dl class="item-facts">
      <Fact name="Size">
        {grouped(bytes)} {bytes === 1 ? 'byte' : 'bytes'}
      </Fact>
      <Fact name="Version">
        {version}, written at revision {revision}
      </Fact>
      <Fact name="Created">at revision {created}</Fact>
      <Fact name="Lease">{lease === null ? 'none' : `${lease}, with which the key ends`}</Fact>
    </dl>
  );
}

/** The view of one key, with its whole value. */
export function KeyDetails({ name }: { readonly name: string }) {
  const { last, refusal } = usePolled(askKey, name, SLOW_POLL_MS);
  const entry = last?.answer.entry;
  const prefix = name.slice(0, name.lastIndexOf('/') + 1);
  return (
    <>
      <p class="row actions">
        <Link to={{ view: 'state' }}>All keys</Link>
        {prefix !== '' && <Link to={{ view: 'state', prefix }}>Keys with the same prefix</Link>}
      </p>
      <Unread what="the key" refusal={refusal} isLoading={last === undefined} />
      {last && (
        <section class="card" aria-label="Key">
          <h2 class="item-title">
            <code class="whole" translate={false}>
              <Readable text={markedText(name)} />
            </code>
          </h2>
          {entry ? (
            <EntryFacts entry={entry} />
          ) : (
            <p>
              This key does not exist at revision {last.answer.revision}. It was deleted, or has never been written.
            </p>
          )}
          <Unverified />
        </section>
      )}
      {entry && <Value entry={entry} />}
    </>
  );
}
