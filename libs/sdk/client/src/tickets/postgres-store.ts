import { checkSurplus } from '../options/check-options';
import { heartbeatStore } from './heartbeat-store';
import { keepingSettings } from './postgres-settings';
import { type PostgresConnection, postgresTable } from './postgres-table';
import type { TicketStore } from './ticket-store';
import { builtInStore } from './transaction-store';

export type { PostgresConnection };

/**
 * Opens a ticket store in the PostgreSQL table `concordat_tickets`, and creates the table if necessary.
 *
 * The effect must write through `context.transaction`, and must not commit or roll back. Its writes then commit
 * atomically with the ticket's outcome. TypeScript and Python executors may share the table. Never use a copy of the
 * database alongside the original.
 *
 * For an effect outside the database, use the store's `withoutTransaction`, which runs the effect at most once.
 *
 * @param source A `Pool` of the package `pg`, or a dedicated, connected `Client`, on which calls run one at a time.
 * @example
 * ```ts
 * const store = await postgresStore(new pg.Pool());
 * const pay = withTicket(swarm, { kind: 'pay', store }, async (payment: Payment, { transaction }) => {
 *   await transaction.query('INSERT INTO payments (cents) VALUES ($1)', [payment.cents]);
 * });
 * ```
 */
export async function postgresStore<Source extends PostgresConnection>(
  source: Source,
  ...surplus: []
): Promise<TicketStore<Pick<Source, 'query'>> & { readonly withoutTransaction: TicketStore }> {
  checkSurplus('postgresStore', surplus);
  if (typeof (source as Partial<Source> | null | undefined)?.query !== 'function')
    throw new TypeError('postgresStore requires a Pool or a connected Client of the package pg');
  const table = await postgresTable(source);
  return {
    ...builtInStore<PostgresConnection>({ ...table, transaction: table.effectTransaction }, keepingSettings),
    withoutTransaction: heartbeatStore(table),
  };
}
