import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { StateError } from '@concordat/client';
import { type ArgumentsSender, askWithArguments } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { invalidFields } from '@concordat/service';
import { type Ask } from '@concordat/shared-state';
import { type OrderingPort } from '../member/member-port';
import { orderState } from './order-state';
import { checkedRequest } from './state-refusals';

/** Converts the rejections to which `askWithArguments` reacts, and keeps the original as the cause. */
function toStateError(thrown: unknown): unknown {
  if (!(thrown instanceof ApiError) || (thrown.code !== 'PARTS_MISSING' && thrown.code !== 'INVALID_FIELD'))
    return thrown;
  return new StateError(thrown.code, thrown.message, { ...(thrown.details as object), cause: thrown });
}

/**
 * Orders the ticket request of a caller without a key, and uploads its arguments if they are large. `text` is their
 * canonical JSON. Rejects with an ApiError.
 */
export async function orderAsk(
  member: OrderingPort,
  { timeout_ms: timeoutMs, ...request }: InputOf<'ask_ticket'>,
  text: string,
): Promise<AnswerOf<'ask_ticket'>> {
  const sender: ArgumentsSender = {
    hash: nativeHash,
    batchBytesMax: member.committee.table.batchBytesMax,
    execute: ({ op, ...fields }) =>
      orderState(member, op, { ...fields, timeout_ms: timeoutMs }).catch((thrown: unknown) => {
        throw toStateError(thrown);
      }),
  };
  try {
    return await askWithArguments(sender, checkedRequest({ ...request, op: 'ask', arguments: undefined }) as Ask, text);
  } catch (thrown) {
    if (!(thrown instanceof StateError)) throw thrown;
    if (thrown.cause instanceof ApiError) throw thrown.cause;
    throw invalidFields([{ field: 'arguments', message: thrown.message.replace(/^arguments: /, '') }]);
  }
}
