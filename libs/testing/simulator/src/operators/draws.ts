import type { SimulatedKey } from '../keys/key-scheme';
import type { Random } from '../random';
import type { OptionsDraw } from '../schedules/schedule';
import { KINDS, ticketBasis, ticketHardships } from '../tickets/draws';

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
 * Draws a schedule of the profile `epochs` for operators. It gets the same faults as a schedule with tickets, and keeps
 * at most one node that can join. Its planned membership changes are dropped, because the operators choose their own.
 */
export const operatorOptions: OptionsDraw = (random, asked, drawPlain) => {
  const drawn = drawPlain({ ...ticketBasis(random, asked), profile: 'epochs', ...asked });
  const options = { ...drawn, ...ticketHardships(random, drawn) };
  const observers = Number(drawn.membership.observers > 1);
  return {
    ...options,
    membership: { ...options.membership, observers, changes: [] },
    faults: options.faults.filter((fault) => !('member' in fault) || fault.member < drawn.members + observers),
  };
};

/**
 * Returns the kinds of tickets that operators halt on their own initiative. Hostile operators halt early and often, so
 * at most one of these kinds belongs to the ticket workload. Otherwise few tickets would start.
 */
export const kindsOf = (random: Random, hasTickets: boolean): readonly [string, string] =>
  hasTickets ? ['mail', random.pick([...KINDS, 'backup', 'backup'])] : ['pay', 'deploy'];
