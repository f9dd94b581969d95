import { type EarlierRejection } from '@concordat/client';
import { REJECTED_ACTIONS } from '@concordat/shared-state/warnings';

/** Describes what an approver rejected, and when. The text contains nothing that a user wrote. */
export function rejectedText({ ticket, state, action, asked_at: askedAt, at }: EarlierRejection): string {
  const time = `${at === undefined ? 'after' : 'at'} ${new Date(at ?? askedAt).toISOString()}`;
  return `rejected ${REJECTED_ACTIONS[action]} on ticket ${ticket} (${state}) ${time}`;
}
