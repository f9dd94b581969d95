import { type JSX } from 'preact';

/** True if the browser lacks the newest function of JavaScript that the pages use. */
export const isOldBrowser = !Object.hasOwn(Map.prototype, 'getOrInsertComputed');

export const OldBrowser = (): JSX.Element => (
  <p class="note section" role="alert">
    This browser is too old for this page. Update it to at least Safari 26.2, Chrome 145 or Firefox 144.
  </p>
);
