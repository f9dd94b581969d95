import { patch, test } from './build.mjs';

/** The states of tickets, their time and their keeping, by the tests beside their rules. */
export const TICKET_RULES = [
  {
    name: 'ticket-starts-twice',
    section: '15',
    rule: 'A ticket starts at most once: for one store.',
    patches: [patch('shared-state/tickets/lifecycle', ' && ticket.store === store', '')],
    killers: [test('shared-state/tickets/lifecycle', 'that is started takes the steps of its row alone')],
  },
  {
    name: 'ticket-starts-for-two-executors',
    section: '15',
    rule: 'A ticket starts at most once: for one executor.',
    patches: [patch('shared-state/tickets/lifecycle', ' && ticket.executor === caller.id && ', ' && ')],
    killers: [
      test('shared-state/tickets/lifecycle', 'is repeated by the same executor alone, while the ticket is started'),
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
    killers: [test('shared-state/tickets/lifecycle', 'that is asked takes the steps of its row alone')],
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
    killers: [test('shared-state/tickets/lifecycle', 'that is revoked takes the steps of its row alone')],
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
    killers: [test('shared-state/tickets/lifecycle', 'that is lapsed takes the steps of its row alone')],
  },
  {
    name: 'ticket-starts-late',
    section: '15',
    rule: 'A ticket does not start after `expires_at`, whatever members have said.',
    patches: [patch('shared-state/tickets/lifecycle', 'time < until ?', 'time <= until ?')],
    killers: [test('shared-state/tickets/lifecycle', 'is over for a start before members say so')],
  },
  {
    name: 'ticket-starts-with-other-arguments',
    section: '15',
    rule: 'A ticket starts only with its arguments.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        'resource !== ticket.resource || digest !== ticket.digest',
        'resource !== ticket.resource',
      ),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'is refused for another digest')],
  },
  {
    name: 'ticket-starts-as-other-kind',
    section: '15',
    rule: 'A ticket starts only as its kind.',
    patches: [patch('shared-state/tickets/lifecycle', 'kind !== ticket.kind || ', '')],
    killers: [test('shared-state/tickets/lifecycle', 'is refused for another kind')],
  },
  {
    name: 'ticket-starts-above-cost',
    section: '15',
    rule: 'A ticket starts for no more than `cost_max`.',
    patches: [patch('shared-state/tickets/lifecycle', 'if (cost > ticket.cost_max)', 'if (false)')],
    killers: [test('shared-state/tickets/lifecycle', 'is refused for a higher cost')],
  },
  {
    name: 'ticket-key-used-twice',
    section: '15',
    rule: 'A key gets a new ticket only after one without an effect.',
    patches: [patch('shared-state/tickets/lifecycle', ' && WITHOUT_EFFECT.includes(known.state)', '')],
    killers: [test('shared-state/tickets/lifecycle', 'that is done takes the steps of its row alone')],
  },
  {
    name: 'ticket-again-repeated',
    section: '15',
    rule: 'A repeated `again` gives no further ticket.',
    patches: [
      patch('shared-state/tickets/lifecycle', '(known.id === request.again && ', '(request.again !== undefined && '),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'with again gives one new ticket, however often it is sent')],
  },
  {
    name: 'ticket-key-with-other-arguments',
    section: '15',
    rule: "A key's ticket is not given for other arguments.",
    patches: [patch('shared-state/tickets/lifecycle', 'known.digest === digest && ', '')],
    killers: [test('shared-state/tickets/lifecycle', 'is refused with other arguments')],
  },
  {
    name: 'ticket-outlives-policy',
    section: '15',
    rule: "A ticket lives no longer than its policy's `life_ms`.",
    patches: [patch('shared-state/tickets/lifecycle', 'Math.min(lifeMs, policy.life_ms)', 'lifeMs')],
    killers: [test('shared-state/tickets/lifecycle', "lives no longer than its policy's life_ms")],
  },
  {
    name: 'ticket-resource-shared',
    section: '15',
    rule: 'An exclusive resource has one started ticket.',
    patches: [patch('shared-state/tickets/ticket-book', '!exclusive && !other.exclusive', '!exclusive')],
    killers: [test('shared-state/tickets/lifecycle', 'with a started deploy gives a pay of web: RESOURCE_BUSY')],
  },
  {
    name: 'ticket-resource-free-while-unsure',
    section: '15',
    rule: 'An unsure ticket keeps its resource.',
    patches: [
      patch('shared-state/tickets/ticket-book', "state === 'started' || state === 'unsure'", "state === 'started'"),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'stays taken while its ticket is unsure, and then gives a higher fence, also to an older ticket',
      ),
    ],
  },
  {
    name: 'ticket-fence-is-id',
    section: '15',
    rule: 'Fences grow.',
    patches: [patch('shared-state/tickets/lifecycle', 'fence: this.parts.store.revision + 1', 'fence: ticket.id')],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'stays taken while its ticket is unsure, and then gives a higher fence, also to an older ticket',
      ),
    ],
  },
  {
    name: 'ticket-ends-twice',
    section: '15',
    rule: 'Final states stay final: no second end.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "if (ticket.state !== 'unsure' && !(ticket.state === 'started' && isExecutor))",
        "if (ticket.state !== 'unsure' && !isExecutor)",
      ),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'that is failed takes the steps of its row alone')],
  },
  {
    name: 'ticket-voted-after-end',
    section: '15',
    rule: 'Final states stay final: no vote revives a ticket.',
    patches: [patch('shared-state/tickets/lifecycle', "if (ticket.state !== 'asked') return wrongState(ticket);", '')],
    killers: [test('shared-state/tickets/lifecycle', 'that is revoked takes the steps of its row alone')],
  },
  {
    name: 'ticket-revoked-after-start',
    section: '15',
    rule: 'A ticket that has started is not revoked.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "if (ticket.state !== 'asked' && ticket.state !== 'granted')",
        'if (isFinal(ticket.state))',
      ),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'that is started takes the steps of its row alone')],
  },
  {
    name: 'ticket-revoked-by-anybody',
    section: '15',
    rule: 'Only its requester or an operator revokes a ticket.',
    patches: [patch('shared-state/tickets/lifecycle', '!caller.isOperator && caller.id !== ticket.requester', 'false')],
    killers: [test('shared-state/tickets/lifecycle', "is the requester's or an operator's")],
  },
  {
    name: 'ticket-ended-by-anybody',
    section: '15',
    rule: 'Only its executor or an operator ends a ticket.',
    patches: [patch('shared-state/tickets/lifecycle', '!isExecutor && !caller.isOperator', 'false')],
    killers: [test('shared-state/tickets/lifecycle', 'is refused for another executor')],
  },
  {
    name: 'ticket-settled-while-started',
    section: '15',
    rule: 'An operator settles only a ticket that is unsure.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "!(ticket.state === 'started' && isExecutor)",
        "ticket.state !== 'started'",
      ),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'that is started takes the steps of its row alone')],
  },
  {
    name: 'ticket-settled-under-receipt',
    section: '15',
    rule: 'An operator settles no ticket whose receipt lives.',
    patches: [patch('shared-state/tickets/lifecycle', 'if (early)', 'if (false)')],
    killers: [test('shared-state/tickets/lifecycle', "is an operator's only once the receipt has expired")],
  },
  {
    name: 'ticket-lapses-after-start',
    section: '15',
    rule: 'A started ticket whose time has passed is unsure.',
    patches: [patch('shared-state/tickets/lifecycle', "else if (ticket.state === 'started')", 'else if (false)')],
    killers: [test('shared-state/tickets/lifecycle', 'that is started takes the steps of its row alone')],
  },
  {
    name: 'ticket-expired-by-one',
    section: '15',
    rule: 'The time of a ticket ends on the word of f + 1 members.',
    patches: [patch('shared-state/tickets/lifecycle', '!areEnough(committee, words)', 'false')],
    killers: [test('shared-state/tickets/lifecycle', 'does not end on the word of one member')],
  },
  {
    name: 'ticket-expired-by-old-word',
    section: '15',
    rule: "A word about a ticket's wait does not count for its run.",
    patches: [
      patch(
        'shared-state/tickets/ticket-book',
        'timed?.renewals === (ticket.fence ?? 0) ? timed : NO_WORDS',
        'timed ?? NO_WORDS',
      ),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'takes no word about the wait for one about the run')],
  },
  {
    name: 'ticket-expired-for-other-fence',
    section: '15',
    rule: 'A word counts only for the fence that it names.',
    patches: [patch('shared-state/tickets/lifecycle', 'timed?.renewals === fence', 'timed !== undefined')],
    killers: [test('shared-state/tickets/lifecycle', 'takes no word about the wait for one about the run')],
  },
  {
    name: 'ticket-expired-across-epochs',
    section: '15',
    rule: 'Words about a ticket count in one epoch.',
    patches: [patch('shared-state/expiry', 'words.epoch === epoch ? words.expiredBy : []', 'words.expiredBy')],
    killers: [test('shared-state/tickets/lifecycle', 'takes no word of an epoch that has ended')],
  },
  {
    name: 'ticket-never-called-expired',
    section: '15',
    rule: 'Every ask ends: members count its time.',
    patches: [patch('node/state/member-state', 'leases.size > 0 || tickets.book.timed.size > 0', 'leases.size > 0')],
    killers: [test('node/state/ticket-time', 'ends at expires_at, and is said again until the log has it')],
  },
  {
    name: 'ticket-time-begins-anew',
    section: '15',
    rule: "Every ask ends: a member's restart does not put that off.",
    patches: [patch('shared-state/lease-clock', 'Math.min(ttlMs - elapsedMs, endsAt - clockMs)', 'ttlMs - elapsedMs')],
    killers: [test('node/state/ticket-time', 'does not begin anew on a member that has restarted')],
  },
  {
    name: 'ticket-words-too-many',
    section: '15',
    rule: 'Every ask ends: a member names no more tickets than a request may.',
    patches: [patch('shared-state/tickets/ticket-book', 'END_COST = 32', 'END_COST = 1')],
    killers: [test('node/state/ticket-time', 'is said for no more tickets at once than members take')],
  },
  {
    name: 'ticket-time-put-off',
    section: '15',
    rule: 'A full envelope puts off neither a halt nor the time of a ticket.',
    patches: [patch('shared-state/budget', "request.op === 'expire_tickets' || request.op === 'halt'", 'false')],
    killers: [
      test(
        'shared-state/tickets/ticket-book',
        'is never lacking in an envelope for a halt, or for the time of a ticket',
      ),
    ],
  },
  {
    name: 'ticket-words-lost-in-restart',
    section: '15',
    rule: 'A restart or a snapshot gives the same state: the words of members.',
    patches: [patch('shared-state/tickets/ticket-book', 'decodeJson(words) as Words', 'NO_WORDS')],
    killers: [test('shared-state/tickets/lifecycle', 'keeps a word while the ticket is granted')],
  },
  {
    name: 'ticket-in-the-way-by-arrival',
    section: '15',
    rule: 'A restart gives the same results: the order in memory decides nothing.',
    patches: [
      patch('shared-state/tickets/ticket-book', 'Math.min(oldest ?? other.id, other.id)', 'oldest ?? other.id'),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'names the oldest ticket that is in the way')],
  },
  {
    name: 'ticket-without-log-time',
    section: '15',
    rule: 'Under each engine, tickets go by log time.',
    patches: [patch('consensus/ledger', 'executorOf(envelope, this.time)', 'executorOf(envelope, 0)')],
    killers: [test('conformance/vectors/golden-tickets', 'goes by log time, where a batch brings an earlier one')],
  },
  {
    name: 'ticket-dropped-early',
    section: '15',
    rule: 'A ticket and its key are kept for `keep_ms`.',
    patches: [patch('shared-state/tickets/ticket-book', 'if (reader.u64() > time) return;', 'reader.u64();')],
    killers: [test('shared-state/tickets/ticket-book', 'is kept with its key for keep_ms from its end')],
  },
  {
    name: 'ticket-drop-takes-key',
    section: '15',
    rule: 'Dropping a ticket leaves the key of the one after it.',
    patches: [patch('shared-state/tickets/ticket-book', 'if (this.find(kind, key)?.id === id) ', '')],
    killers: [test('shared-state/tickets/ticket-book', 'leaves its key to the ticket that has come after it')],
  },
  {
    name: 'tickets-without-bound',
    section: '15',
    rule: 'One requester has a bounded number of open tickets.',
    patches: [patch('shared-state/tickets/ticket-book', '>= TICKET_BOUNDS.openOfOne', '>= Infinity')],
    killers: [
      test('shared-state/tickets/ticket-book', 'is bounded for one requester and for all, and an end makes some'),
    ],
  },
  {
    name: 'ticket-list-without-bound',
    section: '15',
    rule: 'A list of tickets looks through a bounded number.',
    patches: [patch('shared-state/tickets/ticket-book', ' || steps >= TICKET_BOUNDS.scanSteps', '')],
    killers: [test('shared-state/tickets/ticket-book', 'ends a page that has looked far, also an empty one')],
  },
  {
    name: 'ticket-outgrows-entry',
    section: '15',
    rule: 'No vote makes a ticket too large for the tree.',
    patches: [patch('shared-state/tickets/lifecycle', 'keptReason(policy, reason)', 'reason')],
    killers: [test('shared-state/tickets/bounds', 'has room for the largest ticket, with every vote')],
  },
  {
    name: 'ticket-arguments-in-two-writings',
    section: '15',
    rule: 'Arguments have one text.',
    patches: [
      patch(
        'shared-state/tickets/arguments',
        'canonicalArguments(JSON.parse(text)) === text',
        "canonicalArguments(JSON.parse(text)) !== ''",
      ),
    ],
    killers: [test('shared-state/tickets/arguments', 'are refused by members with a field twice')],
  },
];
