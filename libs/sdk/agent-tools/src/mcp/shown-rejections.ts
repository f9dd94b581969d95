import { type EarlierRejection } from '@concordat/client';
import { type ComparedTicket } from '@concordat/tooling';
import { type Answer } from './answer';
import { sizeOf } from './answer-size';

/** The most that earlier rejections take of a tool result. */
const REJECTIONS_BYTES_MAX = 8_000;
const TOO_LARGE = 'Read the reason in the votes of that ticket, with ticket_wait.';

function withoutReason({ ticket, state, action, voter, key, name, asked_at: askedAt, at }: EarlierRejection): Answer {
  const time = new Date(at ?? askedAt).toISOString();
  return { ticket, state, action, voter, key, name, [at === undefined ? 'after' : 'at']: time };
}

const pointerTo = (rejection: EarlierRejection): Answer => ({
  ...withoutReason(rejection),
  reason_too_large: TOO_LARGE,
});

/**
 * Returns the field `rejections` of a ticket in a tool result, within `roomBytes`. A reason is whole, or is replaced by a
 * pointer to it. If no rejection fits, the ticket's warning still names the first one.
 */
export function rejectionsOf({ rejections }: ComparedTicket, roomBytes: number): Answer {
  if (rejections === undefined) return {};
  const bytesMax = Math.min(roomBytes, REJECTIONS_BYTES_MAX);
  const listed = [...rejections.votes];
  while (listed.length > 0 && sizeOf(listed.map(pointerTo)) > bytesMax) listed.pop();
  let bytesLeft = bytesMax - sizeOf(listed.map(pointerTo));
  const votes = listed.map((each) => {
    const whole = { ...withoutReason(each), reason: each.reason };
    const growth = sizeOf(whole) - sizeOf(pointerTo(each));
    if (growth > bytesLeft) return pointerTo(each);
    bytesLeft -= growth;
    return whole;
  });
  const omitted = rejections.omitted + rejections.votes.length - votes.length;
  return { rejections: { votes, omitted, complete: rejections.complete } };
}
