import { type Call, invalidFields } from '@concordat/service';

const HEADER = 'Idempotency-Key';
/** A string of RFC 8941, as the IETF's draft of the header requires. */
const QUOTED = /^"((?:[^"\\]|\\["\\])+)"$/;
/** A repeated header arrives joined with commas. */
const BARE = /^[^",]+$/;
/** HTTP libraries encode other characters in different ways, so one key could arrive as two. */
const PRINTABLE_ASCII = /^[ -~]+$/;

/** Returns a call's idempotency key, from its field or its header. Throws an ApiError for an invalid header. */
export function idempotencyKeyOf(field: string | undefined, { header }: Call): string | undefined {
  const text = header(HEADER);
  if (text === undefined) return field;
  const key = BARE.test(text) ? text : QUOTED.exec(text)?.[1]?.replace(/\\(.)/g, '$1');
  if (key === undefined || !PRINTABLE_ASCII.test(key))
    throw invalidFields([
      {
        field: HEADER,
        message: 'must be one key of printable ASCII, in double quotes if it has a comma, such as "order-17"',
      },
    ]);
  if (field !== undefined && field !== key)
    throw invalidFields([{ field: 'idempotency_key', message: `differs from the ${HEADER} header` }]);
  return key;
}

/** Throws an ApiError if the broker could send a repeat to another party, which would execute it again (Spec §19.6). */
export function checkNamesMember({ sharedSubject }: Call): void {
  if (sharedSubject === undefined) return;
  const message = `belongs to the party that receives the call, so send the call to your own member at ${sharedSubject}.MEMBER, or sign it with a client's key`;
  throw invalidFields([{ field: 'idempotency_key', message }]);
}
