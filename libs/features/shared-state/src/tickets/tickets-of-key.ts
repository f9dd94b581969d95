import { approverWithKey } from './approver-keys';
import type { Policy, Ticket } from './types';

// Tickets name approvers, and only the current policies say for which approver a key votes (Spec §18.3).

type Listed = Pick<Ticket, 'id' | 'kind' | 'requester' | 'executor' | 'waiting_for'>;

interface Page<Item> {
  readonly tickets: readonly Item[];
  readonly next: number | null;
}

/** Finds the tickets that concern a key, under the current policies. */
export class TicketsOfKey {
  /** The approver for which the key votes, by kind of ticket, where that approver has another id. */
  readonly approvers = new Map<string, string>();

  constructor(
    readonly key: string,
    policies: readonly Policy[],
  ) {
    for (const policy of policies) {
      const id = approverWithKey(policy, key)?.id ?? key;
      if (id !== key) for (const kind of policy.kinds) this.approvers.set(kind, id);
    }
  }

  awaitsVote({ kind, waiting_for: awaited }: Listed): boolean {
    return awaited.includes(this.approvers.get(kind) ?? this.key);
  }

  /**
   * Returns one page of the tickets that the key requested or started, or that await its vote. `listOf` returns the same
   * page of `list_tickets` for each `party`.
   */
  async page<Item extends Listed>(limit: number, listOf: (party: string) => Promise<Page<Item>>): Promise<Page<Item>> {
    const { key, approvers } = this;
    if (approvers.size === 0) return listOf(key);
    const pages = await Promise.all([key, ...new Set(approvers.values())].map(listOf));
    // Below the highest cursor, one of the lists may have tickets that it has not returned yet.
    const cursor = Math.max(...pages.map(({ next }) => next ?? 0));
    const byId = new Map(pages.flatMap(({ tickets }) => tickets.map((ticket) => [ticket.id, ticket] as const)));
    const found = [...byId.values()]
      .filter((each) => each.id >= cursor && (each.requester === key || each.executor === key || this.awaitsVote(each)))
      .sort((one, other) => other.id - one.id);
    const last = found.length > limit ? found[limit - 1] : undefined;
    return { tickets: found.slice(0, limit), next: last?.id ?? (cursor === 0 ? null : cursor) };
  }
}
