import type { SimulatedKey } from '../keys/key-scheme';
import type { Random } from '../random';
import type { ScheduleOptions } from '../schedules/schedule';
import { ticketHardships } from '../tickets/draws';

/** The operators in the genesis. The hostile ones are fewer than the threshold, and the honest ones can reach it. */
export interface FoundingOperators {
  readonly honest: readonly SimulatedKey[];
  readonly hostile: readonly SimulatedKey[];
  readonly threshold: number;
}

export function foundingOperatorsOf(random: Random, newKey: () => SimulatedKey): FoundingOperators {
  const hostile = random.pick([0, 1, 1, 1, 2]);
  const honest = random.between(Math.max(2, hostile + 1), 4);
  return {
    honest: Array.from({ length: honest }, newKey),
    hostile: Array.from({ length: hostile }, newKey),
    threshold: random.between(hostile + 1, honest),
  };
}

/**
 * Adjusts a schedule of the profile `epochs` for operators. It gets the same faults as a schedule with tickets, and keeps
 * at most one node that can join. Its planned membership changes are dropped, because the operators choose their own.
 */
export function operatorHardships(random: Random, drawn: ScheduleOptions): ScheduleOptions {
  const options = { ...drawn, ...ticketHardships(random, drawn) };
  const observers = Number(drawn.membership.observers > 1);
  return {
    ...options,
    membership: { ...options.membership, observers, changes: [] },
    faults: options.faults.filter((fault) => !('member' in fault) || fault.member < drawn.members + observers),
  };
}
