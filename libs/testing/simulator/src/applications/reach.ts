/** The cases that schedules with applications should reach. */
export const APP_EVENTS = [
  'deployed',
  'upgraded_with_data',
  'removed_with_data',
  'deployed_after_removal',
  'rolled_back',
  'resumed',
  'restored',
  // A call or query succeeded.
  'lapsed_claim_taken',
  'work_accepted',
  'work_rejected',
  'discarded',
  'queried',
  'repeated',
  // A call failed.
  'halted_by_pause',
  'halted_by_restore',
  'key_reused',
  'claim_lost',
  'submitted_late',
  'own_review',
  'threw_after_write',
  'limit_after_write',
  'unlisted_caller',
  'unknown_function',
  'unknown_app',
  // A member's board had tasks, and equalled the model's.
  'compared_after_restart',
  'compared_after_snapshot',
] as const;
export type AppEvent = (typeof APP_EVENTS)[number];
