import { type NamedOperation } from '@concordat/api';
import { invalidFields } from '../parsed';
import { type Call } from './handlers';

const CONDITION =
  'is not supported by this operation: only the put and delete of one key accept If-Match and If-None-Match; ' +
  'write other conditions in the `if` of a transaction';
const IDEMPOTENCY =
  'is not supported by this operation, so a repeat could run again: remove it, and sign the request with a client, ' +
  'make the write conditional, or call an application';

/** The headers with which a cache validates its copy. The whole response is always a correct answer to them. */
const VALIDATORS = ['If-None-Match', 'If-Modified-Since', 'If-Range'];
const PRECONDITIONS = ['If-Match', 'If-Unmodified-Since'];

/**
 * Returns a function that throws an ApiError for a condition or an idempotency key that the operation would ignore
 * (Spec §20.12). An operation honours only those that its `headers` list.
 */
export function headerCheck({ http, headers = {} }: NamedOperation): (header: Call['header']) => void {
  const conditions = http?.startsWith('GET ') === true ? PRECONDITIONS : [...PRECONDITIONS, ...VALIDATORS];
  const unsupported = [
    ...conditions.map((field) => ({ field, message: CONDITION })),
    { field: 'Idempotency-Key', message: IDEMPOTENCY },
  ].filter(({ field }) => !Object.hasOwn(headers, field));
  return (header) => {
    const present = unsupported.filter(({ field }) => header(field) !== undefined);
    if (present.length > 0) throw invalidFields(present);
  };
}
