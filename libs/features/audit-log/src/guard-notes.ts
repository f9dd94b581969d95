import { unlessError } from '@concordat/protocol';
import {
  type Checks,
  type Checked,
  flag,
  list,
  record,
  ShapeError,
  string,
  validated,
} from '@concordat/protocol/checks';
import { ENTRY_BYTES_MAX } from './entry';
import { contentOf, fieldsOf } from './entry-class';

const anyText = string(ENTRY_BYTES_MAX);
const texts = list(ENTRY_BYTES_MAX, anyText);

/**
 * Returns a function that reads the given fields of a guard's note. It ignores other fields, and accepts any kind or
 * action, because a newer guard may have written the note.
 */
function noteReader<R extends Checks, O extends Checks>(subject: 'threat' | 'response', required: R, optional: O) {
  const shape = record(required, optional);
  return (event: { readonly kind: string }): Checked<typeof shape> | undefined => {
    if (event.kind !== 'note' || fieldsOf(event)['subject'] !== subject) return undefined;
    const known = Object.entries(contentOf(event)).filter(
      ([name]) => Object.hasOwn(required, name) || Object.hasOwn(optional, name),
    );
    return unlessError(ShapeError, () => validated(shape, Object.fromEntries(known), 'content'));
  };
}

/** Returns the threat that an event reports (Spec §12.3), or undefined for any other event. */
export const threatIn = noteReader(
  'threat',
  { id: anyText, kind: anyText, level: anyText, certainty: anyText, over: flag, members: texts, reasons: texts },
  { proofs: texts },
);

/** Returns the countermeasure that an event reports (Spec §12.5), or undefined for any other event. */
export const responseIn = noteReader(
  'response',
  { action: anyText, members: texts, done: flag, detail: anyText },
  { operator: anyText },
);
