import { useState } from 'preact/hooks';
import { usePolled } from '../feed/use-polled';
import { ask } from '../feed/requests';
import type { StateAnswer } from '../model/answers';
import { BEGINNING, type ListPosition, requestOf, withPrefix } from '../model/state-pages';
import { bytesText, sharesOf } from '../model/state-text';
import { NeedsUpgrade, Shares } from './parts';
import { Keys, Leases, Locks } from './state-lists';

const askState = (place: ListPosition): Promise<StateAnswer> => ask('get_page_state', requestOf(place));

function Fullness({ answer }: { readonly answer: StateAnswer }) {
  const { revision, usage } = answer;
  return (
    <section class="card" aria-label="Usage">
      <h2>
        Shared state <span class="facts">at revision {revision}</span>
      </h2>
      <Shares shares={sharesOf(answer)} />
      <p class="hint">
        This data comes from one member, is not verified, and may lag slightly. Watches can resume after revision{' '}
        {usage.compacted}: {bytesText(usage.history_bytes)} of changes are retained.
      </p>
    </section>
  );
}

/** The view of keys, locks, leases and usage limits. */
export function SharedState() {
  const [place, setPlace] = useState(BEGINNING);
  const { last, refusal } = usePolled(askState, place);
  if (refusal?.code === 'NOT_SUPPORTED') return <NeedsUpgrade feature="shared state" items="Keys, leases and locks" />;
  const why = refusal && (
    <p class="refusal" role="alert">
      The state cannot be read: {refusal.message}.
    </p>
  );
  if (last === undefined) return why ?? <p class="quiet">Loading the state…</p>;
  const lists = { ...last, onPlace: setPlace };
  return (
    <>
      <Fullness answer={last.answer} />
      <label class="prefix">
        Keys and locks that begin with
        <input
          type="search"
          autocomplete="off"
          spellcheck={false}
          value={place.prefix}
          onInput={({ currentTarget }) => setPlace(withPrefix(place, currentTarget.value))}
        />
      </label>
      {why}
      <div class="cards">
        <div class="column">
          <Keys {...lists} />
        </div>
        <div class="column">
          <Locks {...lists} />
          <Leases {...lists} />
        </div>
      </div>
    </>
  );
}
