import { StateError, type SwarmClient, type Ticket, type TicketChange } from '@concordat/client';
import { isFinal } from '@concordat/shared-state';
import { sha256 } from '@concordat/tooling';

/**
 * Waits until this process is first in the queue for the ticket's resource. The queue is a lock that all processes of
 * the same client share, and it is held until the client closes. Without the queue, every finished ticket would make
 * all waiting processes retry.
 *
 * Resolves early if the ticket changes state or the signal aborts. Never rejects, because the queue only saves
 * requests: the members still decide which ticket starts.
 */
export async function queueForResource(
  { state, tickets }: Pick<SwarmClient, 'state' | 'tickets'>,
  ticket: Ticket,
  options: { readonly signal: AbortSignal; readonly timeoutMs: number },
): Promise<void> {
  // Tickets that are not exclusive can all start together.
  if (!ticket.exclusive) return;
  const name = `~${state.id ?? ''}/resource/${sha256(ticket.resource)}`;
  const over = new AbortController();
  const waiting = { ...options, signal: AbortSignal.any([options.signal, over.signal]) };
  await Promise.race([
    state.lock(name, { ...waiting, value: `ticket ${ticket.id}` }).then((lock) => {
      lock.signal.addEventListener('abort', () => void lock.release().catch(() => undefined));
    }),
    tickets.wait(ticket, { ...waiting, until: ['started', 'unsure'] }),
  ]).catch(() => undefined);
  over.abort();
}

/** Returns true if a change may free the busy resource that a ticket needs, or may end the ticket's grant. */
const concerns = (change: TicketChange, { id, resource }: Ticket): boolean =>
  !('ticket' in change) ||
  change.ticket.id === id ||
  (change.ticket.resource === resource && isFinal(change.ticket.state));

/** The longest wait between two attempts. A restricted client may be unable to watch the ticket that has the resource. */
const RETRY_MS = 10_000;

/** Waits between the attempts to start a ticket whose resource is busy. */
export class ResourceWait {
  /** A revision that was read before the latest attempt. A watch from it cannot miss the release of the resource. */
  private after: number | undefined;

  constructor(
    private readonly swarm: Pick<SwarmClient, 'state' | 'tickets'>,
    private readonly timeoutMs: number,
  ) {}

  /** Resolves when another attempt is due. A RESOURCE_BUSY error has no revision, so the first call does not watch. */
  async nextChance(ticket: Ticket, signal: AbortSignal): Promise<void> {
    const { swarm, after, timeoutMs } = this;
    if (after === undefined) await queueForResource(swarm, ticket, { signal, timeoutMs });
    this.after =
      (after === undefined ? undefined : await this.nextChange(ticket, after, signal)) ??
      (await swarm.tickets.list({ state: 'open', limit: 1 }, { signal, timeoutMs })).revision;
    signal.throwIfAborted();
  }

  private async nextChange(ticket: Ticket, after: number, signal: AbortSignal): Promise<number | undefined> {
    const due = new AbortController();
    const timer = setTimeout(() => due.abort(), RETRY_MS);
    try {
      for await (const change of this.swarm.tickets.watch({ after, signal: AbortSignal.any([signal, due.signal]) }))
        if (concerns(change, ticket)) return change.revision;
    } catch (thrown) {
      if (!(thrown instanceof StateError && thrown.code === 'COMPACTED')) throw thrown;
    } finally {
      clearTimeout(timer);
    }
    return undefined;
  }
}
