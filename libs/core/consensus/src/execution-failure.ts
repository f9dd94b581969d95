import type { Sequence } from '@concordat/protocol';

/**
 * An exception while a decided batch was executed (Spec §9.4). The message omits the text of the exception, because
 * members report it to anonymous callers.
 */
export class ExecutionFailure extends Error {
  override readonly name = 'ExecutionFailure';

  constructor(
    readonly sequence: Sequence,
    /** The id of the request. Undefined if the exception came at the end of the batch, or in its checkpoint. */
    readonly proposalId: string | undefined,
    cause: unknown,
  ) {
    const place = proposalId === undefined ? 'after its last request' : `at request ${proposalId}`;
    super(`the execution of sequence ${String(sequence)} failed ${place}`, { cause });
  }
}
