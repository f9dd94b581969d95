import { useEffect, useState } from 'preact/hooks';
import { poll } from './poll';
import { Refused } from './requests';

/**
 * The state of a polled list: the latest response and the list position that was requested for it, plus the error if
 * the server rejected a later request.
 */
export interface Polled<Answer, Place> {
  readonly last?: { readonly answer: Answer; readonly place: Place };
  readonly refusal?: Refused;
}

/** The pause between requests for data that is large, or costs a member several reads. */
export const SLOW_POLL_MS = 3_000;

/** Polls the server while the component is mounted. */
export function usePolled<Answer, Place>(
  ask: (place: Place) => Promise<Answer>,
  place: Place,
  everyMs = 1_000,
): Polled<Answer, Place> {
  const [polled, setPolled] = useState<Polled<Answer, Place>>({});
  useEffect(
    () =>
      poll({
        ask: () => ask(place),
        onAnswer: (answer) => setPolled({ last: { answer, place } }),
        // Ignore connection errors here, because the page's headline reports them.
        onFailure: (refusal) => refusal instanceof Refused && setPolled((before) => ({ ...before, refusal })),
        isHidden: () => document.hidden,
        everyMs,
      }),
    [ask, place, everyMs],
  );
  return polled;
}
