import type { Loaded } from '../../feed/use-loaded';
import { sentence } from '../../model/format';
import { visible } from '../../model/state-text';

interface LoadStateProps {
  /** The data, such as `the audit log`. */
  readonly what: string;
  readonly loaded: Loaded<unknown> & { readonly retry: () => void };
}

/** Says that data is loading, or why it is missing. Renders nothing once it is there. */
export function LoadState({ what, loaded: { value, failure, retry } }: LoadStateProps) {
  if (failure === undefined) return value === undefined ? <p class="quiet">Loading {what}…</p> : null;
  return (
    <p class="refusal" role="alert">
      {sentence(what)} cannot be read: {visible(failure.message.replace(/\.$/, ''))}.{' '}
      <button type="button" onClick={retry}>
        Try again
      </button>
    </p>
  );
}
