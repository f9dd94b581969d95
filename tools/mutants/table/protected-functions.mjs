import { patch, test } from './build.mjs';

/** Mutants of `requireApproval` and `tickets.awaitApproval`. */
export const PROTECTED_FUNCTIONS = [
  {
    name: 'approved-call-uses-changed-arguments',
    section: '15',
    rule: 'A protected function receives the arguments that the approvers saw.',
    patches: [patch('client/approvals/require-approval', 'fn.apply(receiver, copy())', 'fn.apply(receiver, args)')],
    killers: [
      test(
        'client/approvals/require-approval',
        'receives the approved arguments, although the caller changes them during the wait',
      ),
    ],
  },
  {
    name: 'approved-call-gets-a-random-key',
    section: '15',
    rule: 'Identical calls of a protected function share one ticket.',
    patches: [patch('client/approvals/describe-call', ': defaultKey(action)', ': randomUUID()')],
    killers: [
      test(
        'client/approvals/require-approval',
        'runs only once for identical calls, whether concurrent or sequential, and prints a notice when its stored result is reused',
      ),
    ],
  },
  {
    name: 'approved-call-of-another-function',
    section: '15',
    rule: 'Two functions with the same name do not share a ticket.',
    patches: [patch('client/approvals/recent-calls', '(sources.get(action) ?? source) !== source', 'false')],
    killers: [
      test('client/approvals/require-approval', 'does not use the ticket of another function with the same name'),
    ],
  },
  {
    name: 'approved-call-of-another-instance',
    section: '15',
    rule: 'Identical calls on two instances do not share a ticket.',
    patches: [patch('client/approvals/recent-calls', 'first.deref() !== receiver', 'false')],
    killers: [
      test('client/approvals/require-approval', 'does not use the ticket of the same method on another object'),
    ],
  },
  {
    name: 'approved-call-in-a-database-store',
    section: '15',
    rule: 'A protected function cannot use a store that runs it again after a rollback.',
    patches: [
      patch('client/approvals/approval-options', '(store?.withoutTransaction ?? store)?.rollsBack !== false', 'false'),
    ],
    killers: [
      test(
        'client/approvals/require-approval',
        'rejects a transactional database as its result store, because a rollback would let the approved function run twice',
      ),
    ],
  },
  {
    name: 'approved-call-runs-after-abort',
    section: '15',
    rule: 'A protected function does not begin after its caller has aborted.',
    patches: [patch('client/actions/store-executor', 'signal?.aborted === true', 'false')],
    killers: [test('client/approvals/require-approval', 'does not run after the caller has aborted')],
  },
  {
    name: 'approved-call-retries-its-effect',
    section: '15',
    rule: 'One call runs a protected function at most once.',
    patches: [patch('client/actions/store-executor', ' && !own.hasRun', '')],
    killers: [
      test(
        'client/approvals/require-approval',
        'fails with NO_EFFECT if the function throws an error that declares it had no side effect, and runs again on the next call',
      ),
    ],
  },
  {
    name: 'rejected-action-is-requested-again',
    section: '15',
    rule: 'An identical call does not replace a rejected ticket.',
    patches: [
      patch('client/tickets/await-approval', '!isUnused(ticket)', "!isUnused(ticket) && ticket.state !== 'refused'"),
    ],
    killers: [
      test(
        'client/tickets/await-approval',
        'reports a rejection with its reason, and does not ask again for the same action',
      ),
    ],
  },
  {
    name: 'waiter-takes-another-ticket',
    section: '15',
    rule: 'A shared watch gives each call only its own ticket.',
    patches: [patch('client/tickets/ticket-feeds', 'waiter.id === change.ticket.id', 'true')],
    killers: [
      test(
        'client/tickets/await-approval',
        'shares its watches among 100 calls, gives each its own ticket, and then ends the watches',
      ),
    ],
  },
  {
    name: 'local-setup-replaces-a-policy',
    section: '15',
    rule: 'The local set-up never changes an existing policy.',
    patches: [patch('client/approvals/local-setup', 'name === kind || ', '')],
    killers: [
      test(
        'client/approvals/local-setup',
        'ensureLocalPolicy creates a policy for a new ticket kind, and never replaces an existing policy',
      ),
    ],
  },
];
