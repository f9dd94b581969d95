import { type Command } from 'commander';
import { type Session } from '../../session';
import { registerStateAdmin } from './state-admin';
import { registerStateReads } from './state-reads';
import { registerStateTransfer } from './state-transfer';
import { registerStateViews } from './state-views';
import { registerStateWrites } from './state-writes';

/** Registers `concordat state` and its subcommands for keys, leases and locks. */
export function registerState(program: Command, session: Session): void {
  const state = program
    .command('state')
    .description("Read, write and watch the swarm's replicated key-value store, and inspect its leases and locks.");
  for (const register of [
    registerStateReads,
    registerStateWrites,
    registerStateTransfer,
    registerStateViews,
    registerStateAdmin,
  ])
    register(state, session);
}
