import { type Batch, proposalId, type Sequence } from '@concordat/protocol';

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

/** Returns the id of the request at this position in the batch, or undefined after the last request. */
export function proposalIdAt(batch: Batch | undefined, position: number): string | undefined {
  let index = position;
  for (const envelope of batch?.envelopes ?? []) {
    if (index < envelope.summary.count) return proposalId(envelope, index);
    index -= envelope.summary.count;
  }
  return undefined;
}
