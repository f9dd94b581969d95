import { patch, test } from './build.mjs';

/** Mutants of the rules for ticket states, expiry and retention. Unit tests must detect these mutants. */
export const TICKET_RULES = [
  {
    name: 'ticket-starts-twice',
    section: '15',
    rule: 'A started ticket cannot be started again with another store.',
    patches: [patch('shared-state/tickets/lifecycle', ' && ticket.store === store', '')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: started)',
      ),
    ],
  },
  {
    name: 'ticket-starts-for-two-executors',
    section: '15',
    rule: 'A started ticket cannot be started again by another executor.',
    patches: [patch('shared-state/tickets/lifecycle', ' && ticket.executor === caller.id && ', ' && ')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'can be retried only by the same client, and only until an outcome is reported',
      ),
    ],
  },
  {
    name: 'ticket-starts-unapproved',
    section: '15',
    rule: 'A ticket that is not granted does not start.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "if (ticket.state !== 'granted' && !isRepeated)",
        "if (ticket.state !== 'granted' && ticket.state !== 'asked' && !isRepeated)",
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: asked)',
      ),
    ],
  },
  {
    name: 'ticket-starts-after-revoke',
    section: '15',
    rule: 'A revoked ticket does not start.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "if (ticket.state !== 'granted' && !isRepeated)",
        "if (ticket.state !== 'granted' && ticket.state !== 'revoked' && !isRepeated)",
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: revoked)',
      ),
    ],
  },
  {
    name: 'ticket-starts-after-lapse',
    section: '15',
    rule: 'A lapsed ticket does not start.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "if (ticket.state !== 'granted' && !isRepeated)",
        "if (ticket.state !== 'granted' && ticket.state !== 'lapsed' && !isRepeated)",
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: lapsed)',
      ),
    ],
  },
  {
    name: 'ticket-starts-late',
    section: '15',
    rule: 'A ticket does not start after `expires_at`, even before members report it as expired.',
    patches: [patch('shared-state/tickets/lifecycle', 'time < until ?', 'time <= until ?')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'blocks use of a ticket from its deadline on, even before members have voted to expire it (attempt: a start)',
      ),
    ],
  },
  {
    name: 'ticket-starts-with-other-arguments',
    section: '15',
    rule: 'A ticket starts only with the approved arguments.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        'resource !== ticket.resource || digest !== ticket.digest',
        'resource !== ticket.resource',
      ),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'is rejected for a digest of other arguments')],
  },
  {
    name: 'ticket-starts-as-other-kind',
    section: '15',
    rule: 'A ticket starts only for the approved kind.',
    patches: [patch('shared-state/tickets/lifecycle', 'kind !== ticket.kind || ', '')],
    killers: [test('shared-state/tickets/lifecycle', 'is rejected for an action kind other than the approved one')],
  },
  {
    name: 'ticket-starts-above-cost',
    section: '15',
    rule: 'A ticket does not start with a cost above `cost_max`.',
    patches: [patch('shared-state/tickets/lifecycle', 'if (cost > ticket.cost_max)', 'if (false)')],
    killers: [test('shared-state/tickets/lifecycle', 'is rejected for a cost above the approved one')],
  },
  {
    name: 'ticket-key-used-twice',
    section: '15',
    rule: 'A ticket key gets a new ticket only if the previous ticket ended without an effect.',
    patches: [patch('shared-state/tickets/lifecycle', ' && isReplaceable(known, time)', '')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: done)',
      ),
    ],
  },
  {
    name: 'ticket-again-repeated',
    section: '15',
    rule: 'Repeating a request with `again` does not create another ticket.',
    patches: [
      patch('shared-state/tickets/lifecycle', 'shown.id === request.again || ', 'request.again !== undefined || '),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'that explicitly replaces a revoked ticket creates only one new ticket, even if the request is retried',
      ),
    ],
  },
  {
    name: 'ticket-key-with-other-arguments',
    section: '15',
    rule: 'A request that reuses a ticket key with different arguments is rejected.',
    patches: [
      patch('shared-state/tickets/ticket-lookup', 'ticket.digest === digest && ticket.resource', 'ticket.resource'),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'is rejected with a used idempotency key and other arguments')],
  },
  {
    name: 'ticket-outlives-policy',
    section: '15',
    rule: "A ticket's lifetime is at most the `life_ms` of its policy.",
    patches: [patch('shared-state/tickets/lifecycle', 'Math.min(lifeMs, policy.life_ms)', 'lifeMs')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'has its requested ticket lifetime capped at the maximum that the approval policy allows',
      ),
    ],
  },
  {
    name: 'ticket-resource-shared',
    section: '15',
    rule: 'An exclusive resource has at most one started ticket.',
    patches: [patch('shared-state/tickets/ticket-registry', '[this.running, this.runningExclusive]', '[this.running]')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'blocks a second ticket only if both use it and either needs exclusive access (deploy on web, then pay on web: RESOURCE_BUSY)',
      ),
    ],
  },
  {
    name: 'ticket-resource-free-while-unsure',
    section: '15',
    rule: 'An unsure ticket keeps its resource busy.',
    patches: [
      patch('shared-state/tickets/ticket-registry', "state === 'started' || state === 'unsure'", "state === 'started'"),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        "stays locked until the outcome of an expired ticket's action is reported, then gives the next ticket a higher fencing token",
      ),
    ],
  },
  {
    name: 'ticket-fence-is-id',
    section: '15',
    rule: 'Each start gets a higher fence than all earlier starts.',
    patches: [patch('shared-state/tickets/lifecycle', 'fence: this.parts.store.revision + 1', 'fence: ticket.id')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        "stays locked until the outcome of an expired ticket's action is reported, then gives the next ticket a higher fencing token",
      ),
    ],
  },
  {
    name: 'ticket-ends-twice',
    section: '15',
    rule: 'A ticket in a final state cannot be finished again.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "if (ticket.state !== 'unsure' && !(ticket.state === 'started' && isExecutor))",
        "if (ticket.state !== 'unsure' && !isExecutor)",
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: failed)',
      ),
    ],
  },
  {
    name: 'ticket-voted-after-end',
    section: '15',
    rule: 'A vote does not change a ticket that is in a final state.',
    patches: [patch('shared-state/tickets/lifecycle', "if (ticket.state !== 'asked') return wrongState(ticket);", '')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: revoked)',
      ),
    ],
  },
  {
    name: 'ticket-revoked-after-start',
    section: '15',
    rule: 'A ticket that has started cannot be revoked.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "if (ticket.state !== 'asked' && ticket.state !== 'granted')",
        'if (isFinal(ticket.state))',
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: started)',
      ),
    ],
  },
  {
    name: 'ticket-revoked-by-anybody',
    section: '15',
    rule: "Only the ticket's requester or an operator may revoke a ticket.",
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        '!caller.isOperator && !isOwner(caller, { id: ticket.requester, party: ticket.party })',
        'false',
      ),
    ],
    killers: [
      test('shared-state/tickets/lifecycle', 'is allowed for an operator, but not for approvers, executors or members'),
    ],
  },
  {
    name: 'ticket-ended-by-anybody',
    section: '15',
    rule: "Only the ticket's executor or an operator may finish a ticket.",
    patches: [patch('shared-state/tickets/lifecycle', '!isExecutor && !caller.isOperator', 'false')],
    killers: [test('shared-state/tickets/lifecycle', 'is rejected for an executor that did not start the action')],
  },
  {
    name: 'ticket-settled-while-started',
    section: '15',
    rule: 'An operator may settle only an unsure ticket.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "!(ticket.state === 'started' && isExecutor)",
        "ticket.state !== 'started'",
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: started)',
      ),
    ],
  },
  {
    name: 'early-settlement-frees-key',
    section: '15',
    rule: 'A ticket that was settled early is not replaced while its receipt is valid.',
    patches: [patch('shared-state/tickets/lifecycle', ' && time >= keyHeldUntil(ticket)', '')],
    killers: [test('shared-state/tickets/wrong-date', 'keeps the ticket key until the receipt expires')],
  },
  {
    name: 'early-settlement-is-dropped',
    section: '15',
    rule: 'A ticket that was settled early is stored while its receipt is valid.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        'Math.max(time + policy.keep_ms, keyHeldUntil(from))',
        'time + policy.keep_ms',
      ),
    ],
    killers: [test('shared-state/tickets/wrong-date', 'keeps the ticket key until the receipt expires')],
  },
  {
    name: 'budget-restart-drops-reservations',
    section: '15',
    rule: 'The restart of a budget keeps its reservations.',
    patches: [
      patch(
        'shared-state/tickets/budgets',
        'window_start: time, spent: 0 }',
        'window_start: time, spent: 0, reserved: 0 }',
      ),
    ],
    killers: [test('shared-state/tickets/wrong-date', 'resets the spent amount and keeps reservations')],
  },
  {
    name: 'ticket-settled-under-receipt',
    section: '15',
    rule: 'An operator cannot settle a ticket while its receipt is still valid.',
    patches: [patch('shared-state/tickets/lifecycle', 'if (early && request.early !== true)', 'if (false)')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        "is allowed for an operator only after the client's time limit for running the action has passed",
      ),
    ],
  },
  {
    name: 'ticket-lapses-after-start',
    section: '15',
    rule: 'A started ticket becomes unsure when its time limit passes.',
    patches: [patch('shared-state/tickets/lifecycle', "else if (ticket.state === 'started')", 'else if (false)')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'allows only the state transitions that are defined for its current state (state: started)',
      ),
    ],
  },
  {
    name: 'ticket-expired-by-one',
    section: '15',
    rule: 'A ticket expires only after f + 1 members have reported it as expired.',
    patches: [patch('shared-state/tickets/lifecycle', '!hasEnoughExpiryVotes(committee, votes)', 'false')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'does not happen until f + 1 different members vote for it (insufficient votes from: one member)',
      ),
    ],
  },
  {
    name: 'ticket-expired-by-old-word',
    section: '15',
    rule: 'An expiry vote from before a ticket started does not count after the start.',
    patches: [
      patch(
        'shared-state/tickets/ticket-registry',
        'timed?.renewals === (ticket.fence ?? 0) ? timed : NO_VOTES',
        'timed ?? NO_VOTES',
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        "ignores members' votes to expire a ticket as unused once the ticket's action has started",
      ),
    ],
  },
  {
    name: 'ticket-expired-for-other-fence',
    section: '15',
    rule: 'An expiry vote counts only for the fence that it names.',
    patches: [patch('shared-state/tickets/lifecycle', 'timed?.renewals === fence', 'timed !== undefined')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        "ignores members' votes to expire a ticket as unused once the ticket's action has started",
      ),
    ],
  },
  {
    name: 'ticket-expired-across-epochs',
    section: '15',
    rule: 'The expiry votes for a ticket must all come from one epoch.',
    patches: [patch('shared-state/expiry', 'votes.epoch === epoch ? votes.expiredBy : []', 'votes.expiredBy')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        "ignores members' votes to expire a ticket if they were cast before the last reconfiguration",
      ),
    ],
  },
  {
    name: 'ticket-never-called-expired',
    section: '15',
    rule: 'Members track the time limit of every open ticket, so that every ticket eventually ends.',
    patches: [
      patch('node/state/member-state', 'leases.size > 0 || tickets.registry.timed.size > 0', 'leases.size > 0'),
    ],
    killers: [test('node/state/ticket-time')],
  },
  {
    name: 'ticket-time-begins-anew',
    section: '15',
    rule: "A member's restart does not extend a ticket's time limit.",
    patches: [patch('shared-state/lease-clock', 'Math.min(ttlMs - elapsedMs, endsAt - clockMs)', 'ttlMs - elapsedMs')],
    killers: [test('node/state/ticket-time')],
  },
  {
    name: 'ticket-words-too-many',
    section: '15',
    rule: 'A member reports no more expired tickets in one request than the request may contain.',
    patches: [patch('shared-state/tickets/ticket-registry', 'END_COST = 32', 'END_COST = 1')],
    killers: [test('node/state/ticket-time')],
  },
  {
    name: 'ticket-time-put-off',
    section: '15',
    rule: 'The work limit never delays a halt or the expiry of a ticket.',
    patches: [
      patch('shared-state/work-limit', '.unmetered', ".unmetered && !['expire_tickets', 'halt'].includes(request.op)"),
    ],
    killers: [test('shared-state/tickets/ticket-registry')],
  },
  {
    name: 'ticket-words-lost-in-restart',
    section: '15',
    rule: 'The expiry votes for tickets survive a restart and a state transfer.',
    patches: [patch('shared-state/tickets/ticket-registry', 'decodeJson(votes) as ExpiryVotes', 'NO_VOTES')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        "counts a member's vote to expire a ticket even if the ticket was approved after that vote",
      ),
    ],
  },
  {
    name: 'ticket-in-the-way-by-arrival',
    section: '15',
    rule: 'Results do not depend on the order of tickets in memory, which a restart may change.',
    patches: [patch('shared-state/tickets/ticket-registry', 'Math.min(oldest ?? other, other)', 'oldest ?? other')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'refuses an exclusive ticket while other tickets use it, with an error that names the oldest of them',
      ),
    ],
  },
  {
    name: 'ticket-without-log-time',
    section: '15',
    rule: 'Tickets use log time with both engines.',
    patches: [patch('modules/shared-state/module', 'executorOf(envelope, time)', 'executorOf(envelope, 0)')],
    killers: [test('conformance/vectors/golden-tickets')],
  },
  {
    name: 'ticket-dropped-early',
    section: '15',
    rule: 'A ticket and its key are kept for `keep_ms`.',
    patches: [patch('shared-state/tickets/ticket-registry', 'if (reader.u64() > time) return;', 'reader.u64();')],
    killers: [test('shared-state/tickets/ticket-registry')],
  },
  {
    name: 'ticket-drop-takes-key',
    section: '15',
    rule: 'Dropping an old ticket does not remove the ticket key of a newer ticket.',
    patches: [patch('shared-state/tickets/ticket-registry', 'if (this.idWith(kind, key) === id) ', '')],
    killers: [test('shared-state/tickets/ticket-registry')],
  },
  {
    name: 'tickets-without-bound',
    section: '15',
    rule: 'The number of open tickets per requester is bounded.',
    patches: [patch('shared-state/tickets/ticket-registry', '>= TICKET_BOUNDS.openOfOne', '>= Infinity')],
    killers: [test('shared-state/tickets/ticket-registry')],
  },
  {
    name: 'ticket-list-without-bound',
    section: '15',
    rule: 'A request to list tickets scans a bounded number of tickets.',
    patches: [patch('shared-state/tickets/ticket-registry', ' || steps >= TICKET_BOUNDS.scanSteps', '')],
    killers: [test('shared-state/tickets/ticket-registry')],
  },
  {
    name: 'ticket-outgrows-entry',
    section: '15',
    rule: 'A vote cannot make a ticket too large for the page tree.',
    patches: [patch('shared-state/tickets/lifecycle', 'keptReason(policy, reason, hasKey)', 'reason')],
    killers: [test('shared-state/tickets/bounds')],
  },
  {
    name: 'ticket-arguments-in-two-writings',
    section: '15',
    rule: "A ticket's arguments must be in canonical JSON, so that they have only one encoding.",
    patches: [patch('shared-state/tickets/canonical-form', 'name <= previous', 'name < previous')],
    killers: [test('shared-state/tickets/arguments')],
  },
];
