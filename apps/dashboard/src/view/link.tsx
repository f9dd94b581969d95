import type { ComponentChildren } from 'preact';
import { hrefOf, navigate, type PlaceParams } from '../feed/place';

interface LinkProps {
  readonly to: PlaceParams;
  /** True if the link leads to the current view. */
  readonly isCurrent?: boolean;
  readonly class?: string;
  readonly children: ComponentChildren;
}

/** A link to a place on the live page. A plain click does not load the page again; the browser handles any other. */
export function Link({ to, isCurrent = false, class: className, children }: LinkProps) {
  const follow = (event: MouseEvent): void => {
    if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(to);
    scrollTo(0, 0);
  };
  return (
    <a href={hrefOf(to)} class={className} aria-current={isCurrent ? 'page' : undefined} onClick={follow}>
      {children}
    </a>
  );
}
