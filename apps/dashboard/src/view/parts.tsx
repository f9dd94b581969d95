import type { ComponentChildren } from 'preact';
import { runsOf, tooltipText } from '../model/letter-runs';
import { type Share, visible } from '../model/state-text';

/**
 * Renders text that `visible` has already escaped. Right-to-left words keep their own direction, but cannot change the
 * order in which the surrounding text is displayed.
 */
export const Readable = ({ text, runsMax }: { readonly text: string; readonly runsMax?: number | undefined }) => (
  <>{runsOf(text, runsMax).map((run) => (run.isRightToLeft ? <bdi dir="rtl">{run.text}</bdi> : run.text))}</>
);

/** Renders untrusted text safely. Long text is cut off, and shown fully in a tooltip. */
export function UntrustedText({ text }: { readonly text: string }) {
  const shown = visible(text);
  return (
    <code class="given" title={tooltipText(shown)}>
      <Readable text={shown} />
    </code>
  );
}

/** Renders untrusted text safely and in full. With the key, a new text also replaces a browser's translation. */
export const Whole = ({ text }: { readonly text: string }) => (
  <span class="whole" key={text}>
    <Readable text={visible(text)} />
  </span>
);

/** One term of a description list, with its value. */
export function Fact({ name, children }: { readonly name: string; readonly children: ComponentChildren }) {
  return (
    <>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </>
  );
}

interface PagerProps<Place> {
  /** The name of the list, for screen readers. */
  readonly what: string;
  /** Undefined if the reader came by a link to a later page. `previous` is then the first page. */
  readonly page: number | undefined;
  readonly previous: Place | undefined;
  readonly next: Place | undefined;
  readonly onPlace: (place: Place) => void;
}

/** Previous and Next buttons. Renders nothing if the list has only one page. */
export function Pager<Place>({ what, page, previous, next, onPlace }: PagerProps<Place>) {
  if (previous === undefined && next === undefined) return null;
  // Use `aria-disabled`, because a `disabled` button would lose the keyboard focus.
  const turn = (title: string, to: Place | undefined) => (
    <button type="button" aria-disabled={to === undefined} onClick={() => to !== undefined && onPlace(to)}>
      {title}
      <span class="hidden"> {what}</span>
    </button>
  );
  return (
    <div class="pager">
      {page !== undefined && <span class="facts">Page {page}</span>}
      {turn(page === undefined ? 'First' : 'Previous', previous)}
      {turn('Next', next)}
    </div>
  );
}

/** Renders a usage bar for each limit. */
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
