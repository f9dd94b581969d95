import { runsOf, tooltipText } from '../model/letter-runs';
import { type Share, visible } from '../model/state-words';

/** Text that `visible` has escaped. Each word of right-to-left letters is drawn in its own direction, and all else stays in signed order. */
export const Readable = ({ text }: { readonly text: string }) => (
  <>{runsOf(text).map((run) => (run.isRightToLeft ? <bdi dir="rtl">{run.text}</bdi> : run.text))}</>
);

/** Text that anybody may have written; of a long one the beginning. */
export function Given({ text }: { readonly text: string }) {
  const shown = visible(text);
  return (
    <code class="given" title={tooltipText(shown)}>
      <Readable text={shown} />
    </code>
  );
}

/** The same in full. */
export const Whole = ({ text }: { readonly text: string }) => (
  <span class="whole">
    <Readable text={visible(text)} />
  </span>
);

interface PagerProps<Place> {
  /** What is listed, for those who hear the page. */
  readonly what: string;
  readonly page: number;
  readonly previous: Place | undefined;
  readonly next: Place | undefined;
  readonly onPlace: (place: Place) => void;
}

/** Nothing for a list of one page. */
export function Pager<Place>({ what, page, previous, next, onPlace }: PagerProps<Place>) {
  if (previous === undefined && next === undefined) return null;
  // A `disabled` button would take the focus away from whoever turns pages with the keyboard.
  const turn = (title: string, to: Place | undefined) => (
    <button type="button" aria-disabled={to === undefined} onClick={() => to !== undefined && onPlace(to)}>
      {title}
      <span class="hidden"> {what}</span>
    </button>
  );
  return (
    <div class="pager">
      <span class="facts">Page {page}</span>
      {turn('Previous', previous)}
      {turn('Next', next)}
    </div>
  );
}

/** A bar for each limit. */
export function Shares({ shares }: { readonly shares: readonly Share[] }) {
  return (
    <ul class="shares">
      {shares.map(({ title, percent, percentText, detail, tone }) => (
        <li key={title} class={`share ${tone}`}>
          <p>
            {title} <span>{percentText}</span>
          </p>
          <svg aria-hidden="true">
            <rect width={`${percent}%`} height="100%" />
          </svg>
          <p class="facts">{detail}</p>
        </li>
      ))}
    </ul>
  );
}
