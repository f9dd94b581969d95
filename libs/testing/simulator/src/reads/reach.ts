/** The ways in which a Byzantine member responds when a correct member asks for its statement. */
export const RESPONDER_LIES = ['stale_statement', 'false_revision', 'replayed_statement', 'silence'] as const;
/** The ways in which a Byzantine member treats a client's question. */
export const ASKER_LIES = ['picked_statements', 'changed_question', 'old_round'] as const;
export type AskerLie = (typeof ASKER_LIES)[number];

/** The cases that schedules with unordered reads should reach. */
const READ_EVENTS = [
  'accepted',
  'accepted_get',
  'accepted_list',
  'accepted_lock',
  'accepted_ticket',
  'accepted_from_liar',
  'accepted_in_later_epoch',
  'accepted_with_weights',
  'rejected_by_client',
  'unanswered',
  'ordered_instead',
  'shared_round',
  'asked_again',
  'asked_in_old_epoch',
  'signed_after_waiting',
  'signed_after_restart',
  'barrier_not_reached',
  'refused_at_boundary',
  ...RESPONDER_LIES,
  ...ASKER_LIES,
] as const;
export type ReadEvent = (typeof READ_EVENTS)[number];

/** How often each case occurred. */
export type ReadCounts = Record<ReadEvent, number>;

export const noReads = (): ReadCounts => Object.fromEntries(READ_EVENTS.map((event) => [event, 0])) as ReadCounts;
