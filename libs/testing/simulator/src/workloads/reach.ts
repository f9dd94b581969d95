/** The interactions that schedules with all workloads should reach. */
export const MIXED_EVENTS = [
  // The operators approved this request as a change, in a schedule with tickets.
  'approved_set_policy',
  'approved_set_budget',
  'approved_halt',
  'approved_resume',
  'approved_revoke_ticket',
  'approved_finish',
  'approved_but_refused',
  // The clients of keys and locks overlapped with another workload.
  'lease_across_epochs',
  'lock_held_beside_open_ticket',
  'operator_write_watched',
  // Admitted clients overlapped with another workload.
  'approved_set_share',
  'other_workload_under_quota',
  'approved_replace_client_key',
  'unordered_equal_action',
  'unordered_key_record',
  // One operator sent `free_client` under a threshold above 1, before or after the operators had begun.
  'lone_free_refused',
  'lone_free_continued',
  // An application overlapped with another workload.
  'approved_deploy_app',
  'approved_remove_app',
  'approved_rollback_app',
  'approved_pause_app',
  'approved_resume_app',
  'approved_restore_app',
  'app_call_by_admitted_client',
  'unordered_app_query',
] as const;
export type MixedEvent = (typeof MIXED_EVENTS)[number];

/** Returns 1 for each event that a schedule reached, and 0 for the others. */
export const countReached = <Event extends string>(
  events: readonly Event[],
  reached: readonly Event[] = [],
): Readonly<Record<Event, number>> =>
  Object.fromEntries(events.map((event) => [event, Number(reached.includes(event))])) as Record<Event, number>;
