import { type Ticket } from '@concordat/client';
import { hasRun, isUnfinished, isUnstarted } from '@concordat/client/internal';
import { lastTurn, type Turn } from '../key-series';

// All callers of an action take their ticket keys from one series. A proxy with a new key, new
// credentials and an empty store then finds the earlier runs by their keys, also if they have shrunk or are hidden.

/** The part of a call's record that names a key of the series. */
export interface Claim {
  readonly turn: number;
  /** The key's ticket without an effect, which a new one may replace. */
  readonly again?: number | undefined;
  /** The key's last run in this store. It belongs to an earlier action, and the swarm has forgotten it. */
  readonly forgotten?: number | undefined;
}

export const sharedKey = (actionName: string, turn: number): string => `mcp/${actionName}/${turn}`;

export function turnIn(key: string): number | undefined {
  const digits = /^mcp\/[0-9a-f]{32}\/(\d{1,15})$/.exec(key)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

export const nonceOf = ({ turn, again, forgotten }: Claim): string => ['turn', turn, again, forgotten].join('_');

export function claimIn(nonce: string): Claim | undefined {
  const fields = /^turn_(\d+)_(\d*)_(\d*)$/.exec(nonce)?.slice(1) ?? [];
  const [turn, again, forgotten] = fields.map((digits) => (digits === '' ? undefined : Number(digits)));
  return turn === undefined ? undefined : { turn, again, forgotten };
}

export const mayRun = (ticket: Ticket): boolean => isUnstarted(ticket) || isUnfinished(ticket) || hasRun(ticket);

/**
 * Returns the series' first ticket, its last run and the tickets after that run, and the key for a new ticket. `known`
 * is a turn that has had a ticket. A key whose ticket had no effect is used again, because it would later leave a gap.
 */
export async function readSeries(
  find: (turn: number) => Promise<Ticket | null>,
  known: number,
): Promise<{ readonly tickets: readonly Ticket[]; readonly free: Claim }> {
  const [fromKnown, first] = await Promise.all([lastTurn(find, known), find(0)]);
  let current = fromKnown.ticket === null ? await lastTurn(find, 0) : fromKnown;
  const next = current.turn + 1;
  const turns: Turn[] = [current];
  while (current.turn > 0 && current.ticket !== null && !hasRun(current.ticket)) {
    current = { turn: current.turn - 1, ticket: await find(current.turn - 1) };
    turns.unshift(current);
  }
  // Members forget the oldest key first. A caller that knows no turn starts its search there.
  if (current.turn > 0) turns.unshift({ turn: 0, ticket: first });
  const free = turns.find(({ ticket }) => ticket === null || !mayRun(ticket));
  return {
    tickets: turns.flatMap(({ ticket }) => ticket ?? []),
    free: { turn: free?.turn ?? next, again: free?.ticket?.id },
  };
}
