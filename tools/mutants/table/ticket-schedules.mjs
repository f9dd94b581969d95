import { patch, seeds } from './build.mjs';

/**
 * Returns a check that detects a mutant by running the simulator with tickets and up to `max` seeds. One run must
 * violate `rule`.
 *
 * @param {number} max
 * @param {string} rule
 * @param {object} [options]
 */
const ticketSeeds = (max, rule, options = {}) => seeds(max, [rule], { protocol: 2, tickets: true, ...options });

/** @param {string} find @param {string} replace */
const inLifecycle = (find, replace) => patch('shared-state/tickets/lifecycle', find, replace);

/** @param {string} name @param {string} rule @param {import('../types').Patch} change @param {...import('../types').Killer} killers */
const mutant = (name, rule, change, ...killers) => ({ name, section: '15', rule, patches: [change], killers });

/**
 * Mutants of the ticket rules. Simulated runs with faults and Byzantine members must detect these mutants, which shows
 * that each of the simulator's ticket checks can find a bug.
 */
export const TICKET_SCHEDULES = [
  mutant(
    'two-stores-start-a-ticket',
    'A ticket starts with only one store, so its effect runs at most once.',
    inLifecycle(' && ticket.executor === caller.id && ticket.store === store;', ';'),
    ticketSeeds(10, 'ticket-start'),
    ticketSeeds(20, 'effect-twice', { tolerated: ['ticket-start', 'ticket-permission'] }),
  ),
  mutant(
    'revoked-ticket-runs',
    'A revoked ticket stays revoked, and never starts.',
    inLifecycle(
      "ticket.state !== 'granted' && !isRepeated",
      "!['granted', 'revoked'].includes(ticket.state) && !isRepeated",
    ),
    ticketSeeds(30, 'ticket-final'),
  ),
  mutant(
    'running-ticket-revoked',
    'A ticket that has started cannot be revoked.',
    inLifecycle("ticket.state !== 'asked' && ticket.state !== 'granted'", 'isFinal(ticket.state)'),
    ticketSeeds(60, 'ticket-move'),
  ),
  mutant(
    'executor-outruns-a-halt',
    'No ticket starts while a halt applies to it.',
    inLifecycle('halts.refusal(ticket.kind, [ticket.requester, caller.id]) ??', ''),
    ticketSeeds(30, 'ticket-halt'),
  ),
  mutant(
    'two-run-on-one-resource',
    'An exclusive resource has at most one ticket that is started or unsure.',
    inLifecycle('registry.blockerOf(ticket)', 'undefined'),
    ticketSeeds(10, 'ticket-exclusive'),
  ),
  mutant(
    'fence-of-the-ask',
    'Each start gets a higher fence than all earlier starts.',
    inLifecycle('fence: this.parts.store.revision + 1', 'fence: ticket.id'),
    ticketSeeds(30, 'ticket-fence'),
  ),
  mutant(
    'reserved-money-granted-again',
    "The spent and reserved amounts together never exceed a budget's limit.",
    patch('shared-state/tickets/budgets', 'limit - spent - reserved', 'limit - spent'),
    ticketSeeds(10, 'ticket-budget'),
  ),
  mutant(
    'reservation-outlives-its-ticket',
    'A budget reservation is released when its ticket ends without having started.',
    inLifecycle("= ['granted', 'started', 'unsure'];", "= ['started', 'unsure'];"),
    ticketSeeds(10, 'ticket-state'),
  ),
  mutant(
    'restart-loses-open-tickets',
    'Open tickets survive a restart, a state transfer and the end of an epoch.',
    patch(
      'shared-state/tickets/ticket-registry',
      'this.remember(this.stored(idAt(storageKey)), decodeJson(votes) as ExpiryVotes);',
      ';',
    ),
    ticketSeeds(40, 'ticket-state', { tolerated: ['state-results', 'state-digest'] }),
  ),
  mutant(
    'one-approver-grants-for-all',
    'A grant requires enough approvals under the policy that applied when the ticket was requested.',
    patch(
      'shared-state/tickets/tally',
      'if (suffice(policy, approving))',
      'if (approving.length > 0 || suffice(policy, approving))',
    ),
    ticketSeeds(10, 'ticket-votes'),
  ),
  mutant(
    'key-gets-a-second-ticket',
    'A ticket key gets a new ticket only if the previous ticket ended without an effect.',
    inLifecycle(' && isReplaceable(known, time)', ''),
    ticketSeeds(20, 'ticket-key'),
  ),
  mutant(
    'any-executor-starts',
    'Only an executor of the policy starts a ticket.',
    inLifecycle(
      '!policy.executors.includes(caller.id) || policies.of(ticket.kind)?.executors.includes(caller.id) !== true',
      'false',
    ),
    ticketSeeds(40, 'ticket-permission'),
  ),
  mutant(
    'settled-under-a-live-receipt',
    'An operator settles a ticket only once its receipt has expired.',
    inLifecycle('!isExecutor && time < (ticket.use_by ?? 0)', 'false'),
    ticketSeeds(90, 'ticket-settle'),
  ),
  mutant(
    'liar-ends-a-ticket',
    'A ticket lapses or becomes unsure only after f + 1 members have reported it as expired.',
    inLifecycle('!hasEnoughExpiryVotes(committee, votes)', 'false'),
    ticketSeeds(5, 'ticket-early'),
  ),
  mutant(
    'ask-waits-for-ever',
    "Members' expiry votes accumulate, so that every ticket eventually ends.",
    inLifecycle(
      'withExpiryVote(committee, timed, node)',
      'withExpiryVote(committee, { ...timed, expiredBy: [] }, node)',
    ),
    ticketSeeds(5, 'ticket-ends', { settleMs: 3000 }),
  ),
  mutant(
    'silence-taken-for-no-effect',
    'A ticket whose executor reports no outcome becomes unsure, because its effect may have run.',
    inLifecycle("{ state: 'unsure', reason: 'its executor", "{ state: 'no_effect', reason: 'its executor"),
    ticketSeeds(40, 'effect-told', { tolerated: ['ticket-move'] }),
  ),
  mutant(
    'liars-make-a-receipt',
    'A receipt with the signatures of only f members is invalid.',
    patch(
      'shared-state/attestation',
      'committee.hasHonest(attestations.flatMap(',
      '((signers) => signers.length >= committee.f)(attestations.flatMap(',
    ),
    ticketSeeds(5, 'ticket-receipt'),
  ),
  mutant(
    'resource-takes-a-late-order',
    'A resource rejects a fence below the highest fence that it has seen.',
    patch('simulator/tickets/resource', 'isExpired || this.isStale(ticket)', 'isExpired'),
    ticketSeeds(70, 'effect-order'),
  ),
];
