import { randomBytes } from 'node:crypto';
import { StateError, type SwarmTickets, type TicketAction } from '@concordat/client';
import { ageMs, type Executor, now } from '@concordat/client/internal';
import { type SwarmSource } from '../lasting-connection';

/**
 * Ends a ticket as `no_effect` after the response to its start request was lost. The swarm may have started the ticket,
 * but the hook allows no tool call under it.
 */
const cancelStart = (swarm: SwarmSource, id: number, store: string, timeoutMs: number | undefined): Promise<void> =>
  swarm.use(async ({ tickets }) => {
    if ((await tickets.get(id, { timeoutMs })).store === store)
      await tickets.finish(id, { outcome: 'no_effect', reason: 'the answer to its start was lost' }, { timeoutMs });
  });

/** Returns the hook's executor. It only starts the ticket: the agent runs the tool, and reports the outcome later. */
export const startExecutor = (
  swarm: SwarmSource,
  tickets: SwarmTickets,
  { kind, resource, arguments: args, salt }: TicketAction,
  attempt: string,
): Executor<undefined> => ({
  async run({ id }, { timeoutMs, signal }) {
    // Members treat a second start request with the same `store` as a retry, and report success again. With a random
    // value, only one request can start the ticket.
    const store = `${attempt}-${randomBytes(12).toString('hex')}`;
    const askedAt = now();
    const start = { kind, resource, arguments: args, salt, store };
    const started = await tickets.start(id, start, { timeoutMs, signal }).catch((thrown: unknown) => {
      // The denial does not wait for this cleanup. If the cleanup also fails, the ticket later becomes `unsure`.
      if (!(thrown instanceof StateError) || thrown.ticket === undefined)
        cancelStart(swarm, id, store, timeoutMs).catch(() => undefined);
      throw thrown;
    });
    // Allow the call only if the ticket's `use_by` time has not passed. Otherwise, if this process was suspended after
    // the start, the call could run long after an operator has halted tickets.
    if (ageMs(askedAt) < (started.use_by ?? 0) - (started.started_at ?? 0))
      return { result: undefined, ticket: started, repeated: false };
    const reason = 'its start came too late';
    const ticket = await tickets.finish(id, { outcome: 'no_effect', reason }, { timeoutMs, signal });
    throw new StateError('NO_EFFECT', `ticket ${id} had no effect: ${reason}`, { ticket });
  },
});
