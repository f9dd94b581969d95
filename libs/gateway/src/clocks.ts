import type { Committee, MemberIndex } from '@concordat/protocol';

/** What clocks are compared by. */
export interface ClocksInput {
  readonly committee: Committee;
  readonly self: MemberIndex;
  /** Of each member whose clock is known, by how much it is ahead of this member's. */
  readonly aheadMs: ReadonlyMap<MemberIndex, number>;
  /** Apart further than that, two members accept no proposal of each other (Spec §6.3). */
  readonly boundMs: number;
}

/**
 * Members whose clocks keep them out of every quorum, each with by how much it is ahead of those with whom it disagrees: who agrees with it,
 * and who may since that clock is not known, weigh too little. That can be all of them.
 */
export function clocksApart({ committee, self, aheadMs, boundMs }: ClocksInput): ReadonlyMap<MemberIndex, number> {
  const clocks = new Map([...aheadMs, [self, 0] as const]);
  const apart = new Map<MemberIndex, number>();
  for (const [member, ahead] of clocks) {
    const others = [...clocks.values()].filter((other) => Math.abs(other - ahead) > boundMs).sort((a, b) => a - b);
    const middle = others[Math.floor(others.length / 2)];
    if (middle === undefined || !committee.isVoter(member)) continue;
    const mayAgree = committee.indexesInOrder.filter(
      (other) => Math.abs((clocks.get(other) ?? ahead) - ahead) <= boundMs,
    );
    if (!committee.isQuorum(mayAgree)) apart.set(member, ahead - middle);
  }
  return apart;
}

const UNITS = [
  ['days', 86_400_000],
  ['hours', 3_600_000],
  ['minutes', 60_000],
] as const;

/** How long it is, in words: a person compares it with what a clock shows. */
export function inWords(ms: number): string {
  const [unit, length] = UNITS.find(([, each]) => ms >= 2 * each) ?? ['seconds', 1_000];
  return `${String(Math.round(ms / length))} ${unit}`;
}

/** How a clock is, in words. */
export const clockInWords = (aheadMs: number): string =>
  `its clock is ${inWords(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'} the others`;
