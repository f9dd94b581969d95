/** The cases that schedules with operators should reach. */
export const OPERATOR_EVENTS = [
  'applied_join',
  'applied_leave',
  'applied_rotate',
  'applied_reputation',
  'applied_operators',
  'applied_appoint',
  'applied_dismiss',
  'applied_together',
  'applied_put',
  'applied_set_policy',
  'applied_resume',
  'applied_by_members',
  'applied_across_epochs',
  'threshold_raised',
  'threshold_lowered',
  'change_failed',
  // A submitted approval did not count, for this reason.
  'rejected_forged',
  'rejected_removed',
  'rejected_member',
  'rejected_expired',
  'rejected_withdrawn',
  'rejected_failed',
  'rejected_used',
  'rejected_superseded',
  // A change stayed pending only because a recorded approval had stopped counting, for this reason.
  'short_by_removed',
  'short_by_expired',
  'short_by_withdrawn',
  'short_by_used',
  'approval_repeated',
  'withdrawal_replayed',
  'direct_accepted',
  'direct_rejected',
  'system_accepted',
  'system_rejected',
  'halt_alone',
  'halt_in_cooldown',
  'pending_at_crash',
  'pending_at_snapshot',
] as const;
export type OperatorEvent = (typeof OPERATOR_EVENTS)[number];

/** For each case, the number of schedules that reached it. */
export type OperatorsSwept = Readonly<Record<OperatorEvent, number>>;

export const operatorsSweptOf = (reached: readonly OperatorEvent[] = []): OperatorsSwept =>
  Object.fromEntries(OPERATOR_EVENTS.map((event) => [event, Number(reached.includes(event))])) as OperatorsSwept;
