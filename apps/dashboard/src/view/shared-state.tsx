import { usePlace } from '../feed/use-place';
import { usePolled } from '../feed/use-polled';
import { ask } from '../feed/requests';
import { numberIn } from '../feed/views';
import type { StateAnswer } from '../model/answers';
import { bytesText, sharesOf } from '../model/state-text';
import { Filter, Unread } from './browsing';
import { Shares } from './parts';
import { Keys, Leases, Locks } from './state-lists';

const askState = (place: URLSearchParams): Promise<StateAnswer> =>
  ask('get_page_state', {
    prefix: place.get('prefix') ?? '',
    keys_after: place.get('keys_after') ?? undefined,
    locks_after: place.get('locks_after') ?? undefined,
    leases_after: numberIn(place, 'leases_after'),
  });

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
  const { last, refusal } = usePolled(askState, usePlace());
  return (
    <>
      {last && <Fullness answer={last.answer} />}
      <Filter label="Keys and locks that begin with" name="prefix" resets={['keys_after', 'locks_after']} />
      <Unread what="the state" refusal={refusal} isLoading={last === undefined} />
      {last && (
        <div class="cards">
          <div class="column">
            <Keys {...last} />
          </div>
          <div class="column">
            <Locks {...last} />
            <Leases {...last} />
          </div>
        </div>
      )}
    </>
  );
}
