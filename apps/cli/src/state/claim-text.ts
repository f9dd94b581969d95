import { type AnswerOf } from '@concordat/api';
import { cellText, shortened } from '@concordat/tooling';
import { type ClientNames, resemblesClient, withLabel } from '@concordat/shared-state/display-names';
import { clientText } from '../clients/shown-names';

/** A lock's holder or waiter. */
export type Claim = AnswerOf<'explain_lock'>['lock']['holders'][number];

/** The number of characters that are shown of a claim's value. */
export const VALUE_LENGTH_MAX = 60;

/** Formats a lock's holder or waiter as a short label. The value is free text, so it never replaces a client's name. */
export function claimText(
  { value, owner, lease }: Pick<Claim, 'value' | 'owner' | 'lease'>,
  names: ClientNames,
): string {
  const client = clientText(owner, names);
  const label = shortened(value, VALUE_LENGTH_MAX);
  const showsClient = label === '' || owner in names || resemblesClient(label);
  return cellText(`${showsClient ? withLabel(client, label) : label} (lease ${lease})`);
}
