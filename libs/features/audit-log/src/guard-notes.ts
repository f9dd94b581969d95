import { flag, listOf, recordWith, type Shape, type Shaped, ShapeError, text } from '@concordat/guards';
import { unlessError } from '@concordat/protocol';
import { ENTRY_BYTES_MAX } from './entry';
import { contentOf, fieldsOf } from './entry-class';

const anyText = text(ENTRY_BYTES_MAX);
const texts = listOf(anyText, ENTRY_BYTES_MAX);

/**
 * Returns a function that reads the given fields of a guard's note. It ignores other fields, and accepts any kind or
 * action, because a newer guard may have written the note.
 */
function noteReader<R extends Record<string, Shape<unknown>>, O extends Record<string, Shape<unknown>>>(
  subject: 'threat' | 'response',
  required: R,
  optional: O,
) {
  const shape = recordWith(required, optional);
  return (event: { readonly kind: string }): Shaped<typeof shape> | undefined => {
    if (event.kind !== 'note' || fieldsOf(event)['subject'] !== subject) return undefined;
    const known = Object.entries(contentOf(event)).filter(
      ([name]) => Object.hasOwn(required, name) || Object.hasOwn(optional, name),
    );
    return unlessError(ShapeError, () => shape(Object.fromEntries(known), 'content'));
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
