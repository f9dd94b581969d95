import { patch, test } from './build.mjs';

/** Mutants of the rules for halts, budgets, votes and policies. Unit tests must detect these mutants. */
export const TICKET_TERMS = [
  {
    name: 'ticket-starts-in-halt',
    section: '15',
    rule: 'No ticket starts while a halt applies to it.',
    patches: [
      patch('shared-state/tickets/lifecycle', 'halts.refusal(ticket.kind, [ticket.requester, caller.id]) ??', ''),
    ],
    killers: [
      test(
        'shared-state/tickets/halts',
        "blocks requesting or starting a ticket only if the halt's scope covers that operation (scope: all tickets)",
      ),
    ],
  },
  {
    name: 'halt-spares-requester',
    section: '15',
    rule: 'A ticket does not start while its requester is halted.',
    patches: [patch('shared-state/tickets/lifecycle', '[ticket.requester, caller.id]', '[caller.id]')],
    killers: [
      test(
        'shared-state/tickets/halts',
        "blocks requesting or starting a ticket only if the halt's scope covers that operation (scope: the requester)",
      ),
    ],
  },
  {
    name: 'halt-spares-executor',
    section: '15',
    rule: 'A halted executor cannot start a ticket.',
    patches: [patch('shared-state/tickets/lifecycle', '[ticket.requester, caller.id]', '[ticket.requester]')],
    killers: [
      test(
        'shared-state/tickets/halts',
        "blocks requesting or starting a ticket only if the halt's scope covers that operation (scope: the executor)",
      ),
    ],
  },
  {
    name: 'halt-spares-approver',
    section: '15',
    rule: 'A halted approver cannot vote.',
    patches: [patch('shared-state/tickets/lifecycle', "halts.has({ scope: 'agent', name: id })", 'false')],
    killers: [
      test(
        'shared-state/tickets/halts',
        "that targets one approver blocks that approver's votes, but not the votes of other approvers",
      ),
    ],
  },
  {
    name: 'halt-ended-by-anybody',
    section: '15',
    rule: 'Only operators end a halt.',
    patches: [patch('shared-state/operations/permission', 'switch (', "switch (op === 'resume' ? 'anybody' : ")],
    killers: [test('shared-state/tickets/halts', 'can be set and lifted only by operators')],
  },
  {
    name: 'halt-after-ignores-unsure',
    section: '15',
    rule: '`halt_after` counts tickets that become unsure.',
    patches: [patch('shared-state/tickets/halts', "(state !== 'failed' && state !== 'unsure')", "state !== 'failed'")],
    killers: [
      test('shared-state/tickets/halts', 'counts it as a failure when a ticket expires while its action is running'),
    ],
  },
  {
    name: 'halts-crowded-out',
    section: '15',
    rule: "Automatic halts from `halt_after` do not count against the limit on operators' halts.",
    patches: [patch('shared-state/tickets/halts', 'this.ofOperators >=', 'this.items.size >=')],
    killers: [
      test(
        'shared-state/tickets/halts',
        'can be set by an operator even if halts triggered by failed tickets have reached the limit on active halts',
      ),
    ],
  },
  {
    name: 'terms-listed-by-arrival',
    section: '15',
    rule: 'Policies, budgets and halts are listed by name, so that a restart does not change the order.',
    patches: [patch('shared-state/tickets/named-store', '.sort(([a], [b]) => (a < b ? -1 : 1))', '')],
    killers: [
      test('shared-state/tickets/halts', 'appears in the list of active halts sorted by scope, not by creation time'),
    ],
  },
  {
    name: 'budget-ignores-reserved',
    section: '15',
    rule: "The spent and reserved amounts together never exceed a budget's limit.",
    patches: [patch('shared-state/tickets/budgets', 'limit - spent - reserved', 'limit - spent')],
    killers: [
      test(
        'shared-state/tickets/budgets',
        'accepts a ticket request only up to the amount that is neither spent nor reserved',
      ),
    ],
  },
  {
    name: 'budget-unchecked-at-grant',
    section: '15',
    rule: 'The budget is checked when a ticket is granted.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        'if (lack !== undefined) return this.move(',
        'if (false) return this.move(',
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/budgets',
        "is checked again at a ticket's final approval, and the ticket is refused if too little is left",
      ),
    ],
  },
  {
    name: 'budget-lowered-below-taken',
    section: '15',
    rule: "A budget's limit cannot be set below the amount that is spent and reserved.",
    patches: [patch('shared-state/tickets/budgets', 'if (limit < taken)', 'if (false)')],
    killers: [
      test('shared-state/tickets/budgets', 'can be set only by operators, and not below the spent and reserved amount'),
    ],
  },
  {
    name: 'budget-set-by-anybody',
    section: '15',
    rule: 'Only operators set a budget.',
    patches: [patch('shared-state/operations/permission', 'switch (', "switch (op === 'set_budget' ? 'anybody' : ")],
    killers: [
      test('shared-state/tickets/budgets', 'can be set only by operators, and not below the spent and reserved amount'),
    ],
  },
  {
    name: 'budget-spent-above-cost',
    section: '15',
    rule: "A ticket's final cost cannot exceed `cost_max`.",
    patches: [patch('shared-state/tickets/lifecycle', 'if (cost > costMax)', 'if (false)')],
    killers: [test('shared-state/tickets/lifecycle', 'is rejected for a cost above cost_max')],
  },
  {
    name: 'budget-window-forgets-reserved',
    section: '15',
    rule: 'Reservations carry over into the next budget window.',
    patches: [
      patch(
        'shared-state/tickets/budgets',
        'spent: 0, window_start: time -',
        'spent: 0, reserved: 0, window_start: time -',
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/budgets',
        'resets the spent amount at the end of each period, but keeps the amounts reserved for unfinished tickets',
      ),
    ],
  },
  {
    name: 'reservation-ends-twice',
    section: '15',
    rule: 'An unsure ticket keeps its budget reservation, so that the reservation is released only once.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        'isFinal(change.state) && RESERVING',
        "(isFinal(change.state) || change.state === 'unsure') && RESERVING",
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/budgets',
        'releases the amount reserved for a ticket only once, even if the resolution of an unknown outcome is submitted twice',
      ),
    ],
  },
  {
    name: 'reservation-never-ends',
    section: '15',
    rule: 'The budget reservation of a granted ticket is released even if the ticket never starts.',
    patches: [patch('shared-state/tickets/lifecycle', "['granted', 'started', 'unsure']", "['started', 'unsure']")],
    killers: [
      test(
        'shared-state/tickets/budgets',
        'releases the amount reserved for a ticket only once, even if an expiry is submitted twice',
      ),
    ],
  },
  {
    name: 'reservation-ends-unmade',
    section: '15',
    rule: 'A ticket that was never granted releases no budget reservation.',
    patches: [patch('shared-state/tickets/lifecycle', ' && RESERVING.includes(from.state)', '')],
    killers: [
      test(
        'shared-state/tickets/budgets',
        "counts a ticket's cost as spent, reserved or neither, depending on the ticket's state (refused: 0 spent, 0 reserved)",
      ),
    ],
  },
  {
    name: 'grant-by-half',
    section: '15',
    rule: 'Exactly half of the approvers is not a majority.',
    patches: [patch('shared-state/tickets/tally', '2 * own > sumOf', '2 * own >= sumOf')],
    killers: [test('shared-state/tickets/tally', 'need more than half under the majority rule')],
  },
  {
    name: 'grant-by-rejections',
    section: '15',
    rule: 'Only approvals count towards a grant, not rejections.',
    patches: [patch('shared-state/tickets/tally', '.filter(({ approve }) => approve)', '')],
    killers: [test('shared-state/tickets/tally', 'do not count a rejection as approval')],
  },
  {
    name: 'grant-without-caps',
    section: '15',
    rule: "The policy's caps apply when approvals are counted.",
    patches: [patch('shared-state/tickets/tally', '{ voters: approvers, caps }', '{ voters: approvers }')],
    killers: [test('shared-state/tickets/tally', 'from agents of one model form no majority under a weight cap')],
  },
  {
    name: 'grant-by-nothing',
    section: '15',
    rule: 'Approvers whose total weight is zero cannot grant a ticket.',
    patches: [patch('shared-state/tickets/tally', 'if (own === 0) return rule === 0;', '')],
    killers: [
      test(
        'shared-state/tickets/tally',
        'cannot all have weight 0: a policy whose weight caps would cause this is rejected',
      ),
    ],
  },
  {
    name: 'approver-votes-twice',
    section: '15',
    rule: 'Each approver has only one vote on a ticket.',
    patches: [patch('shared-state/tickets/lifecycle', 'if (cast !== undefined)', 'if (false)')],
    killers: [test('shared-state/tickets/lifecycle', 'is rejected for an approver that already voted the other way')],
  },
  {
    name: 'approver-listed-twice',
    section: '15',
    rule: 'A policy cannot list an approver twice.',
    patches: [
      patch(
        'shared-state/operations/tickets',
        "distinct(BOUNDS.approvers, approver, 'id')",
        'list(BOUNDS.approvers, approver)',
      ),
    ],
    killers: [test('shared-state/tickets/voter', 'cannot be listed twice in protocol 3')],
  },
  {
    name: 'requester-votes',
    section: '15',
    rule: 'A requester cannot vote on its own ticket.',
    patches: [
      patch('shared-state/tickets/voter', 'if (key === ticket.requester)', 'if (false)'),
      patch('shared-state/tickets/voter', 'if (isOwn(ticket.requester))', 'if (false)'),
    ],
    killers: [test('shared-state/tickets/lifecycle', 'is rejected for the requester')],
  },
  {
    name: 'vote-for-other-arguments',
    section: '15',
    rule: 'A vote counts only for the digest that its approver was shown.',
    patches: [patch('shared-state/tickets/lifecycle', 'digest !== ticket.digest || costMax', 'costMax')],
    killers: [test('shared-state/tickets/lifecycle', 'is rejected for a digest of other arguments')],
  },
  {
    name: 'grant-under-newest-policy',
    section: '15',
    rule: 'Votes are counted under the policy version that is recorded in the ticket.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        'electorateFor(policies.recordedIn(ticket), ',
        'electorateFor(policies.of(ticket.kind) ?? policies.recordedIn(ticket), ',
      ),
    ],
    killers: [
      test('shared-state/tickets/policies', 'still needs the number of approvals that the old policy required'),
    ],
  },
  {
    name: 'struck-approver-votes',
    section: '15',
    rule: 'An approver that was removed from the policy can no longer vote.',
    patches: [patch('shared-state/tickets/voter', 'policies.of(ticket.kind)', 'recorded')],
    killers: [
      test('shared-state/tickets/policies', 'accepts votes only from approvers that are in both policy versions'),
    ],
  },
  {
    name: 'struck-executor-starts',
    section: '15',
    rule: 'An executor that was removed from the policy can no longer start a ticket.',
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        ' || policies.of(ticket.kind)?.executors.includes(caller.id) !== true',
        '',
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/policies',
        'can be started only by clients that both the old and the new policy allow to run the action',
      ),
    ],
  },
  {
    name: 'unrecorded-executor-starts',
    section: '15',
    rule: 'Only an executor of the policy version that is recorded in the ticket may start the ticket.',
    patches: [patch('shared-state/tickets/lifecycle', '!policy.executors.includes(caller.id) || ', '')],
    killers: [
      test(
        'shared-state/tickets/policies',
        'can be started only by clients that both the old and the new policy allow to run the action',
      ),
    ],
  },
  {
    name: 'ticket-asked-by-anybody',
    section: '15',
    rule: "Only a policy's requesters may request a ticket.",
    patches: [
      patch(
        'shared-state/tickets/lifecycle',
        "policy.requesters !== 'anybody' && !policy.requesters.includes(caller.id)",
        'false',
      ),
    ],
    killers: [
      test(
        'shared-state/tickets/lifecycle',
        'is accepted only from clients that the approval policy lists as requesters',
      ),
    ],
  },
  {
    name: 'policy-set-by-anybody',
    section: '15',
    rule: 'Only operators set a policy.',
    patches: [patch('shared-state/operations/permission', 'switch (', "switch (op === 'set_policy' ? 'anybody' : ")],
    killers: [test('shared-state/tickets/policies', 'can be set only by operators')],
  },
  {
    name: 'kind-with-two-policies',
    section: '15',
    rule: 'A kind belongs to at most one policy.',
    patches: [patch('shared-state/tickets/policies', 'if (other !== name)', 'if (false)')],
    killers: [
      test(
        'shared-state/tickets/policies',
        'is rejected if it covers a kind of action that another policy already covers',
      ),
    ],
  },
  {
    name: 'retired-policy-stays-in-memory',
    section: '15',
    rule: 'A kind that is removed from a policy no longer maps to that policy, with or without a restart.',
    patches: [patch('shared-state/tickets/policies', 'this.byKind.delete(kind)', 'void kind')],
    killers: [
      test(
        'shared-state/tickets/policies',
        'is rejected if it covers a kind of action that another policy already covers',
      ),
    ],
  },
  {
    name: 'policy-outgrows-entry',
    section: '15',
    rule: 'A policy that is too large for the page tree is rejected.',
    patches: [patch('shared-state/tickets/policies', 'bytes > TICKET_BOUNDS.policyBytes', 'false')],
    killers: [test('shared-state/tickets/bounds', 'rejects an approval policy that is larger than 64 KiB')],
  },
];
