import { fillTemplate, isRecord } from '@concordat/protocol';
import { isFailure, type Failure } from '../results';
import { FAILURE_MESSAGES } from './catalogue';

const TEMPLATES: Readonly<Record<string, Readonly<Record<string, string>>>> = FAILURE_MESSAGES;

/** Returns the message of a failure of any protocol. It depends only on the fields that members sign. */
export function failureMessage({ error, reason, params = {}, message = error }: Failure): string {
  if (reason === undefined) return message;
  const template = TEMPLATES[error]?.[reason];
  return typeof template === 'string' ? fillTemplate(template, params) : `${reason} ${JSON.stringify(params)}`;
}

/** Converts a result that is a failure, or the failure of a change in the result of its approval. */
export function mapFailure<T>(result: T, convert: (failure: Failure) => Failure): T {
  if (!isRecord(result)) return result;
  const ofChange = result['result'];
  if (isRecord(ofChange) && isFailure(ofChange)) return { ...result, result: convert(ofChange) };
  return isFailure(result) ? (convert(result) as T) : result;
}

/** Adds the message to a failure that has a reason, for callers that have no catalogue. No signature covers it. */
export const withUnsignedMessage = <T>(result: T): T =>
  mapFailure(result, (failure) =>
    failure.reason === undefined ? failure : { ...failure, message: failureMessage(failure) },
  );

/** Returns the part of a received result that members sign. */
export const withoutUnsignedMessage = <T>(result: T): T =>
  mapFailure(result, (failure) => {
    const { message, ...signed } = failure;
    return message === undefined || failure.reason === undefined ? failure : signed;
  });
