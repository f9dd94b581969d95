import { patch, test } from './build.mjs';

/** Mutants of the executors' rules for locking, retries, overlapping calls and results. */
export const TICKET_EXECUTORS = [
  {
    name: 'table-store-reads-unlocked',
    section: '15',
    rule: 'A store locks a ticket before it reads it.',
    patches: [
      patch('client/tickets/transaction-store', "await this.table.put(transaction, `lock-${ticket}`, '1');", ''),
    ],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'table-store-fence-unlocked',
    section: '15',
    rule: 'A store locks a resource before it reads its fence.',
    patches: [
      patch(
        'client/tickets/transaction-store',
        'if (fence !== undefined) await this.table.put(',
        'if (false) await this.table.put(',
      ),
    ],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'table-store-merges-transactions',
    section: '15',
    rule: 'Two calls never use one connection at the same time.',
    patches: [patch('client/tickets/shared-connection', 'this.holders.set(connection, call)', 'held.add(connection)')],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'table-store-misses-rollback',
    section: '15',
    rule: 'A ticket is not reported as done if its transaction was rolled back during the effect.',
    patches: [patch('client/tickets/transaction-store', "(await isIntact()) ? stored : 'begun'", 'stored')],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'postgres-store-believes-any-commit',
    section: '15',
    rule: 'A COMMIT that PostgreSQL turned into a rollback is not treated as a success.',
    patches: [patch('client/tickets/postgres-table', "command === 'ROLLBACK'", 'false')],
    killers: [test('client/tickets/postgres-store')],
  },
  {
    name: 'table-store-commits-after-other-call',
    section: '15',
    rule: 'A run is rolled back if another call has committed its ticket meanwhile.',
    patches: [patch('client/tickets/transaction-store', '!marksBegun && (await', 'false && (await')],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'guarded-never-retries',
    section: '15',
    rule: 'A rollback after a transient error is retried, and does not use up the approval.',
    patches: [patch('client/tickets/with-ticket', '!isOwnFailure(threw.error)', 'true')],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'store-retries-foreign-failure',
    section: '15',
    rule: "An effect is not retried after an error that left the store's transaction intact.",
    patches: [patch('client/tickets/own-failures', '!(await isIntact().catch(() => false))', 'true')],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'store-retries-network-error',
    section: '15',
    rule: 'An effect is not retried after a network error of another connection.',
    patches: [patch('client/tickets/own-failures', 'isTransientInDatabase(thrown)', 'isTransient(thrown)')],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'heartbeat-store-begins-unlocked',
    section: '15',
    rule: 'A store without a transaction locks a ticket before it marks it as begun.',
    patches: [patch('client/tickets/heartbeat-store', 'await rows.lock(transaction);', '')],
    killers: [test('client/tickets/heartbeat-store')],
  },
  {
    name: 'heartbeat-store-takes-over-any-run',
    section: '15',
    rule: 'A call takes over only a run whose effect is known not to have begun.',
    patches: [patch('client/tickets/heartbeat-store', 'unusedRuns.has(run)', 'run !== undefined')],
    killers: [test('client/tickets/heartbeat-store')],
  },
  {
    name: 'heartbeat-store-ignores-fence',
    section: '15',
    rule: 'A store without a transaction rejects a stale fence.',
    patches: [patch('client/tickets/heartbeat-store', 'await rows.refusal(transaction)', 'undefined')],
    killers: [test('client/tickets/ticket-store')],
  },
  {
    name: 'settled-ticket-runs-later',
    section: '15',
    rule: 'After a call has reported a settled outcome, no stalled call runs the effect.',
    patches: [patch('client/tickets/with-ticket', 'await this.keep(ticket, noEffect(SETTLED))', 'undefined')],
    killers: [
      test(
        'client/tickets/with-ticket',
        'does not let a stalled call run the action after another call has seen that the ticket was settled',
      ),
    ],
  },
  {
    name: 'guarded-starts-without-store',
    section: '15',
    rule: 'A ticket does not start while its store is down.',
    patches: [patch('client/tickets/with-ticket', 'await access.check();', '')],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'guarded-returns-rolled-back-result',
    section: '15',
    rule: 'A caller never gets the result of a run that was rolled back.',
    patches: [patch('client/tickets/with-ticket', 'isOwn || !this.config.store.rollsBack', 'true')],
    killers: [test('client/tickets/transaction-store')],
  },
  {
    name: 'file-store-healthy-run-unsure',
    section: '15',
    rule: 'A run whose process is still alive is not reported as interrupted.',
    patches: [
      patch(
        'client/tickets/run-marker',
        'marker.isSocket() ? await isListening(folder, name) : isAlive(Number(pid))',
        'false',
      ),
    ],
    killers: [test('client/tickets/overlapping-calls')],
  },
  {
    name: 'guarded-first-result-from-store',
    section: '15',
    rule: 'The first caller gets the value that the effect returned.',
    patches: [
      patch('client/tickets/with-ticket', '(own.value as Result)', "(JSON.parse(stored.result ?? 'null') as Result)"),
    ],
    killers: [
      test(
        'client/tickets/outcomes',
        'is returned unchanged to the first caller, but converted for storage with a warning, if JSON cannot represent it (types: Date)',
      ),
    ],
  },
  {
    name: 'run-calls-healthy-run-unsure',
    section: '15',
    rule: '`ticket run` does not report a command that still runs as unsure.',
    patches: [patch('cli/ticket/run-once', 'return { store, run };', 'return { run };')],
    killers: [
      test('cli/ticket/run-once', 'waits for a command that is still running although its ticket is marked "unsure"'),
    ],
  },
];
