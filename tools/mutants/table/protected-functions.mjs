import { patch, test } from './build.mjs';

/** Mutants of `requireApproval` and `tickets.awaitApproval`. */
export const PROTECTED_FUNCTIONS = [
  {
    name: 'approved-call-without-choice',
    section: '20',
    rule: 'A protected function needs `key` or `repeat`.',
    patches: [patch('client/approvals/require-approval', 'throw noChoice(kind);', ';')],
    killers: [test('client/approvals/require-approval', 'requests no ticket until it has `key` or `repeat`')],
  },
  {
    name: 'tool-call-without-choice',
    section: '20',
    rule: 'A tool call without an id needs `key` or `repeat`.',
    patches: [patch('client/frameworks/tool-gate', 'this.checkIdentified(call.id);', '')],
    killers: [test('client/frameworks/tool-gate', 'runs a call without a tool call id only with `key` or `repeat`')],
  },
  {
    name: 'repeat-invents-a-result',
    section: '20',
    rule: 'A repeat whose store lacks the result throws.',
    patches: [patch('client/tickets/ended-ticket', 'resultUnavailable === undefined', 'true')],
    killers: [
      test(
        'client/approvals/require-approval',
        'throws for a repeat whose store lacks the result, which `run` reports',
      ),
    ],
  },
  {
    name: 'repeat-returns-an-altered-result',
    section: '20',
    rule: 'A repeat does not return a result that was stored in another form.',
    patches: [patch('client/tickets/ended-ticket', ' || reason.startsWith(ALTERED)', '')],
    killers: [test('client/approvals/require-approval', 'throws for a repeat whose stored result lacks a BigInt')],
  },
  {
    name: 'ticket-shows-a-private-field',
    section: '20',
    rule: "The private field of a class's instance does not reach a ticket.",
    patches: [patch('shared-state/tickets/arguments', 'hidden !== undefined', 'false')],
    killers: [test('shared-state/tickets/arguments')],
  },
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
    name: 'waiting-call-replaces-dropped-ticket',
    section: '15',
    rule: 'A call that waits for another run does not repeat the action when the members drop its ticket.',
    patches: [patch('client/actions/ticket-choice', 'if (known === null) this.checkNotDropped();', '')],
    killers: [
      test(
        'client/actions/run-action',
        'does not run the action again if the members drop the ticket for which it waits',
      ),
    ],
  },
  {
    name: 'approved-call-gets-a-random-key',
    section: '15',
    rule: 'Identical calls of a protected function share one ticket.',
    patches: [patch('client/approvals/describe-call', ': defaultKey(action)', ': randomUUID()')],
    killers: [
      test('client/approvals/require-approval', 'runs only once for identical calls, whether concurrent or sequential'),
    ],
  },
  {
    name: 'approved-call-of-another-function',
    section: '15',
    rule: 'Two functions with the same name do not share a ticket.',
    patches: [
      patch('client/approvals/recent-calls', '(sources.get(action) ?? source) !== source', 'false'),
      patch('client/actions/ticket-choice', 'return id !== caller.id;', 'return false;'),
    ],
    killers: [
      test('client/approvals/require-approval', 'does not use the ticket of another function with the same name'),
    ],
  },
  {
    name: 'approved-call-of-another-instance',
    section: '15',
    rule: 'Identical calls on two instances do not share a ticket.',
    patches: [patch('client/approvals/recent-calls', 'first.deref() !== instance', 'false')],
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
    killers: [test('client/tickets/await-approval')],
  },
  {
    name: 'waiter-takes-another-ticket',
    section: '15',
    rule: 'A shared watch gives each call only its own ticket.',
    patches: [patch('client/tickets/ticket-feeds', 'waiter.id === change.ticket.id', 'true')],
    killers: [test('client/tickets/await-approval')],
  },
  {
    name: 'local-setup-replaces-a-policy',
    section: '15',
    rule: 'The local set-up never changes an existing policy.',
    patches: [patch('client/approvals/local-setup', 'name === kind || ', '')],
    killers: [test('client/approvals/local-setup')],
  },
  {
    name: 'action-of-another-function',
    section: '15',
    rule: 'A ticket that names a function is valid only for it.',
    patches: [patch('client/actions/ticket-choice', 'return id !== caller.id;', 'return false;')],
    killers: [test('client/actions/run-action', 'gets neither the approval nor the result of another function')],
  },
  {
    name: 'action-of-another-purpose',
    section: '15',
    rule: 'A function without a kind uses an unmarked approval only for its purpose.',
    patches: [patch('client/actions/ticket-choice', "ticket.purpose !== (request.purpose ?? '')", 'false')],
    killers: [test('client/actions/run-action', 'uses an approval that names no caller only for the same purpose')],
  },
  {
    name: 'action-of-another-client',
    section: '15',
    rule: 'With a default key, a client does not use the approval of another executor.',
    patches: [patch('client/actions/ticket-choice', "this.call.keyedBy !== 'user' || ", '')],
    killers: [
      test(
        'client/actions/run-action',
        'gets neither the approval nor the result of another client under a default key',
      ),
    ],
  },
  {
    name: 'action-result-of-another-client',
    section: '15',
    rule: 'With a default key, a client does not get the result of another executor.',
    patches: [patch('client/actions/earlier-runs', 'mayRead ?', 'true ?')],
    killers: [
      test(
        'client/actions/run-action',
        'gets neither the approval nor the result of another client under a default key',
      ),
    ],
  },
  {
    name: 'action-result-of-other-arguments',
    section: '15',
    rule: 'A call does not get the result of other arguments.',
    patches: [patch('client/actions/ticket-choice', 'if (!isSame) throw', 'if (false) throw')],
    killers: [test('client/actions/run-action', 'does not get the result of a ticket for other arguments')],
  },
  {
    name: 'action-above-approved-cost',
    section: '15',
    rule: 'A higher cost needs a new vote.',
    patches: [patch('client/actions/ticket-choice', 'effectiveCost(ticket, costMax) <= ticket.cost_max', 'true')],
    killers: [test('client/actions/run-action', 'needs a new vote for a higher cost, unless the action has run')],
  },
  {
    name: 'action-beside-unsure-one',
    section: '15',
    rule: 'An unsure action blocks equal calls.',
    patches: [patch('client/actions/earlier-runs', "if (ticket.state === 'unsure') throw this.unsure(ticket);", '')],
    killers: [
      test('client/actions/run-action', 'blocks a call while it is unsure, however many tickets have followed'),
    ],
  },
  {
    name: 'action-beside-started-one',
    section: '15',
    rule: 'Equal actions are checked again before a start.',
    patches: [
      patch('client/actions/run-action', 'await earlier.checkEqual(ticket.key, callOptionsOf(options), ticket);', ''),
    ],
    killers: [test('client/actions/run-action', 'blocks a call that was approved before the equal action started')],
  },
  {
    name: 'action-hides-equal-one',
    section: '15',
    rule: 'A new ticket names an equal action.',
    patches: [patch('client/actions/purpose', 'equal === undefined ?', 'true ?')],
    killers: [test('client/actions/run-action', 'is shown to the approvers after it has run')],
  },
  {
    name: 'action-trusts-wrong-settlement',
    section: '15',
    rule: 'A settlement that the store contradicts is shown to the approvers.',
    patches: [patch('client/actions/ticket-choice', 'misjudged ?? ', '')],
    killers: [
      test(
        'client/actions/run-action',
        'waits for a run that was wrongly settled as no_effect, and runs again only with `reuse` and a vote',
      ),
    ],
  },
  {
    name: 'action-from-array-method',
    section: '15',
    rule: 'Accidental arguments are refused.',
    patches: [patch('client/approvals/accidental-arguments', 'args.length > fn.length', 'false')],
    killers: [
      test(
        'client/approvals/require-approval',
        'refuses the index and the array of an array method, unless the function declares them',
      ),
    ],
  },
  {
    name: 'action-ignores-fixed-purpose',
    section: '15',
    rule: 'Functions that differ only in their fixed purpose share no approval.',
    patches: [patch('client/approvals/function-identity', "typeof purpose === 'string'", 'false')],
    killers: [
      test(
        'client/approvals/require-approval',
        'does not use the approval of a function with the same code and another fixed purpose',
      ),
    ],
  },
  {
    name: 'action-repeats-array-call',
    section: '15',
    rule: 'A call that ran from an array method does not run again after its correction.',
    patches: [patch('client/old-keys/array-calls', 'checkNotRunByAccident(fn, runs)', 'runs')],
    killers: [
      test(
        'client/approvals/require-approval',
        'does not run a corrected call that version 0.3.0 ran from an array method',
      ),
    ],
  },
  {
    name: 'action-ignores-added-parameter',
    section: '15',
    rule: 'An additional positional argument does not hide an unsure action.',
    patches: [patch('client/approvals/describe-call', 'byPosition: true', 'byPosition: false')],
    killers: [
      test('client/approvals/require-approval', 'does not retry an unsure call that has gained a positional argument'),
    ],
  },
  {
    name: 'thread-depends-on-context',
    section: '15',
    rule: 'A thread that resumes without its context keeps its tickets.',
    patches: [patch('client/frameworks/langchain-calls', '{ thread_id: thread } : fields', 'fields : fields')],
    killers: [test('client/frameworks/conversation')],
  },
  {
    name: 'run-depends-on-context',
    section: '15',
    rule: 'A run that resumes with another context keeps its tickets.',
    patches: [patch('client/frameworks/openai-agents-calls', 'record ? record.conversation : ', '')],
    killers: [test('client/frameworks/conversation')],
  },
  {
    name: 'action-reads-stale-list',
    section: '15',
    rule: 'A call sees every equal action that started before it.',
    patches: [patch('client/actions/shared-reads', 'reads.unsent.delete(name);', '')],
    killers: [test('client/actions/shared-reads')],
  },
];
