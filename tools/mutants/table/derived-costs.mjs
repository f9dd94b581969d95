import { patch, seeds, test } from './build.mjs';

const LIFECYCLE = 'shared-state/tickets/lifecycle';
const DERIVED = 'shared-state/tickets/derived-cost';
const POLICIES = 'shared-state/tickets/policies';
const LARGE = 'shared-state/tickets/large-arguments';
const CHOICE = 'client/actions/ticket-choice';
const ACTIONS = 'client/actions/run-action';

const BY_TIER = test(DERIVED);
const WHOLE_NUMBER = test(DERIVED);

/** @param {string} rule */
const simulated = (rule) => seeds(60, [rule], { protocol: 4, tickets: true });

/** Mutants of the rules for costs that members take from a ticket's arguments. */
export const DERIVED_COSTS = [
  {
    name: 'cost-undeclared-is-free',
    section: '15',
    rule: 'A budget refuses a request without a cost.',
    patches: [patch(LIFECYCLE, 'if (undeclared !== undefined) return undeclared;', '')],
    killers: [test('shared-state/tickets/required-cost')],
  },
  {
    name: 'cost-required-in-protocol-6',
    section: '15',
    rule: 'Protocol 6 counts a missing cost as 0.',
    patches: [patch(LIFECYCLE, "'requiredCosts'", "'ticketTimes'")],
    killers: [test('shared-state/tickets/required-cost')],
  },
  {
    name: 'cost-unchecked-by-client',
    section: '20',
    rule: 'Before protocol 7, the client refuses a request without a cost under a budget.',
    patches: [patch('client/tickets/swarm-tickets', 'throw stateErrorOf(failure);', ';')],
    killers: [test('client/tickets/costs')],
  },
  {
    name: 'cost-claim-counts',
    section: '15',
    rule: 'The amount in the arguments replaces the claimed cost.',
    patches: [patch(LIFECYCLE, '...derived,', '...derived, cost_max: costMax,')],
    killers: [BY_TIER, simulated('ticket-cost')],
  },
  {
    name: 'cost-lowest-tier',
    section: '15',
    rule: "A ticket's cost selects its rule.",
    patches: [patch(LIFECYCLE, 'policies.recordedIn(ticket), ticket.cost_max)', 'policies.recordedIn(ticket), 0)')],
    killers: [BY_TIER, simulated('ticket-votes')],
  },
  {
    name: 'cost-tier-excludes-limit',
    section: '15',
    rule: 'A tier includes its limit.',
    patches: [patch('shared-state/tickets/cost-terms', 'cost <= tier', 'cost < tier')],
    killers: [BY_TIER, simulated('ticket-votes')],
  },
  {
    name: 'cost-private-is-free',
    section: '15',
    rule: 'Private arguments are refused.',
    patches: [patch(DERIVED, "fail('INVALID_FIELD', 'amount_private', params)", '{ cost_max: 0, cost_from: pointer }')],
    killers: [test(DERIVED)],
  },
  {
    name: 'cost-missing-is-free',
    section: '15',
    rule: 'A missing amount is refused.',
    patches: [patch(DERIVED, "fail('INVALID_FIELD', 'amount_missing', params)", '{ cost_max: 0, cost_from: pointer }')],
    killers: [test(DERIVED)],
  },
  {
    name: 'cost-any-number',
    section: '15',
    rule: 'A negative or fractional amount is refused.',
    patches: [patch(DERIVED, '!/^\\d+$/.test(value)', 'Number.isNaN(Number(value))')],
    killers: [WHOLE_NUMBER],
  },
  {
    name: 'cost-unbounded',
    section: '15',
    rule: 'An amount is at most 10^15.',
    patches: [patch(DERIVED, ' || Number(value) > TICKET_BOUNDS.cost', '')],
    killers: [WHOLE_NUMBER],
  },
  {
    name: 'cost-ambiguous-name',
    section: '15',
    rule: 'A second name that differs only in case is refused.',
    patches: [patch(DERIVED, 'if (isAmbiguous)', 'if (false)')],
    killers: [test(DERIVED)],
  },
  {
    name: 'cost-retry-compares-claim',
    section: '15',
    rule: "A retry's claimed cost is ignored.",
    patches: [patch(LIFECYCLE, 'ignoresClaim || shown', 'shown')],
    killers: [test(DERIVED), simulated('ticket-cost')],
  },
  {
    name: 'cost-reported-charge',
    section: '15',
    rule: '`done` and `failed` charge the whole amount.',
    patches: [
      patch(
        LIFECYCLE,
        'ticket.cost_from === undefined ? (request.cost ?? costMax) : costMax',
        'request.cost ?? costMax',
      ),
    ],
    killers: [test(DERIVED), simulated('ticket-cost')],
  },
  {
    name: 'cost-unverified-upload',
    section: '15',
    rule: 'The amount comes from the arguments that the digest covers.',
    patches: [
      patch(LARGE, 'this.verify(action, concatBytes(...found.parts))', 'utf8Text(concatBytes(...found.parts))'),
    ],
    killers: [test(DERIVED)],
  },
  {
    name: 'cost-tiers-on-claims',
    section: '15',
    rule: 'Tiers require `cost_from`.',
    patches: [patch(POLICIES, 'policy.cost_from === undefined', 'false')],
    killers: [test(DERIVED)],
  },
  {
    name: 'cost-tiers-unordered',
    section: '15',
    rule: 'Tiers ascend.',
    patches: [patch(POLICIES, 'upTo <= previous', 'false')],
    killers: [test(DERIVED)],
  },
  {
    name: 'cost-tier-without-approvers',
    section: '15',
    rule: 'A tier with votes requires approvers.',
    patches: [patch(POLICIES, 'all.length === 0 && rule !== 0', 'false')],
    killers: [test(DERIVED)],
  },
  {
    name: 'cost-claim-evades-rejection',
    section: '15',
    rule: 'A lower claimed cost does not replace a rejected ticket.',
    patches: [patch(CHOICE, 'effectiveCost(ticket, request.costMax)', 'request.costMax')],
    killers: [test(ACTIONS, 'stays rejected with a lower declared cost')],
  },
  {
    name: 'cost-hook-loses-series',
    section: '15',
    rule: "The hook finds an old key that omits the rule's cost.",
    patches: [patch('client/old-keys/hook-series', 'isDerived ? 0 : cost', 'cost')],
    killers: [test('agent-tools/hook/gate', 'denies an earlier run that has shrunk, and had the cost from its input')],
  },
  {
    name: 'short-keep-forgets-keys',
    section: '15',
    rule: 'A short `keep_ms` does not shorten the memory of keys.',
    patches: [patch('shared-state/tickets/ticket-handler', '? withRememberMs(request)', '? request')],
    killers: [
      test('shared-state/retention/retention', 'keep their meaning from protocol 6 until the policy is set again'),
    ],
  },
  {
    name: 'short-keep-forgets-keys-in-protocol-6',
    section: '20',
    rule: 'The client states `remember_ms` for a policy with a short `keep_ms`.',
    patches: [patch('client/tickets/swarm-tickets', 'withRememberMs(given)', 'given')],
    killers: [test('client/tickets/costs')],
  },
];
