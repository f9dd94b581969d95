// This file has its own bundle, and therefore its own copy of ApiError. It returns errors as data.
import { errorReply, type ErrorReply, type NamedOperation, operationsOf, selectOperation } from '@concordat/api';
import { natsReader } from '@concordat/service';

const OPERATIONS = operationsOf('member');

/** Returns the operation that a request to an endpoint calls. An operation without an endpoint is called by its name. */
export const operationOf = (endpoint: string, question: unknown): NamedOperation | undefined =>
  selectOperation(
    OPERATIONS.filter(({ name, verb = name }) => verb === endpoint),
    question,
  );

/** Validates a request, and applies its defaults. `written` is the JSON from which `question` was parsed. */
export function readRequest(
  operation: NamedOperation,
  question: unknown,
  written: Uint8Array,
): { readonly request: unknown } | ErrorReply {
  try {
    return natsReader(operation)(question, () => undefined, written);
  } catch (thrown) {
    const reply = errorReply(thrown);
    if (!reply.intended) throw thrown;
    return reply;
  }
}
