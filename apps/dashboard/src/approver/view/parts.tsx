import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { type Problem, PROBLEMS } from '../model/problems';
import type { Tone } from '../model/wording';

interface Parent {
  readonly children?: ComponentChildren;
}

/** A screen's heading. It takes the focus, so that a screen reader announces the new screen. */
export function Title({ children }: Parent) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    heading.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, []);
  return (
    <h1 ref={heading} tabIndex={-1}>
      {children}
    </h1>
  );
}

export const Notice = ({ tone, title, children }: Parent & { readonly tone: Tone; readonly title: string }) => (
  <div class={`notice ${tone}`}>
    <strong>{title}</strong>
    {children}
  </div>
);

export function ProblemNotice({ problem }: { readonly problem: Problem | undefined }) {
  if (problem === undefined) return null;
  const [title, advice] = PROBLEMS[problem];
  return (
    <div role="alert">
      <Notice tone={problem === 'unverified' ? 'bad' : 'care'} title={title}>
        {advice}
        {problem === 'not_approver' && <a href="#code">Show my code</a>}
      </Notice>
    </div>
  );
}

/** Stands in for content that has not arrived. */
export const Pending = ({ problem }: { readonly problem: Problem | undefined }) =>
  problem === undefined ? (
    <p class="note" role="status">
      Loading…
    </p>
  ) : (
    <ProblemNotice problem={problem} />
  );

interface ButtonProps extends Parent {
  readonly look?: 'primary' | 'good' | 'bad' | 'link';
  /** The id of the element that explains the button. */
  readonly describedBy?: string;
  readonly isBusy?: boolean;
  readonly onTap: () => void;
}

export const Button = ({ look = 'primary', isBusy = false, describedBy, onTap, children }: ButtonProps) => (
  <button type="button" class={look} aria-disabled={isBusy} aria-describedby={describedBy} onClick={onTap}>
    {children}
  </button>
);
