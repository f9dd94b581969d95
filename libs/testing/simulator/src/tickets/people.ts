import { isFailure, isFinal, type Ticket, type TicketOperation } from '@concordat/shared-state';
import { isClientKind } from '../clients/names';
import type { Acting } from '../state/state-handler';
import { argumentsOf, costTermsOf } from './costs';
import { BUDGET, KINDS, policyOf } from './draws';
import type { Resource } from './resource';
import { OTHER_DIGEST, type Stage } from './stage';

type Ask = Extract<TicketOperation, { op: 'ask' }>;

/** The interval between an operator's attempts to settle a ticket. */
const SETTLE_AGAIN_MS = 250;

const withoutCost = ({ cost_max: _cost, ...ask }: Ask): Ask => ask;

/**
 * Simulates the requesters of one action. They may repeat the request, reuse its key with other arguments, revoke the
 * ticket, or request a new ticket after it has ended.
 */
export function* request(stage: Stage, number: number, afterMs: number): Acting {
  const { calls, random, roles } = stage;
  const [kind, requester] = [random.pick(KINDS), random.pick(roles.requesters)];
  const ask: Ask = {
    ...{ op: 'ask', kind, key: `deed-${number}`, resource: kind === 'deploy' ? 'web' : random.pick(['web', 'bank']) },
    ...{ arguments: argumentsOf(stage, number), cost_max: random.between(10, 40) },
  };
  yield* calls.wait(afterMs);
  if (random.chance(0.2))
    calls.post(random.pick(roles.requesters), random.chance(0.5) ? ask : { ...ask, arguments: '{"deed":9000}' });
  if (stage.requiresCosts && number % 4 === 0) calls.post(requester, withoutCost(ask));
  const asked = yield* calls.callWithRetries(requester, ask);
  if (asked === undefined || isFailure(asked)) return;
  const { id } = asked.ticket;
  yield* calls.wait(random.below(200));
  if (stage.derivesCosts && random.chance(0.4)) calls.post(requester, { ...ask, cost_max: 0 });
  if (random.chance(0.2)) yield* calls.call(requester, { op: 'revoke_ticket', ticket: id });
  const state = calls.sampleTickets()?.registry.get(id)?.state;
  if (random.chance(state !== undefined && isFinal(state) ? 0.5 : 0.1)) calls.post(requester, { ...ask, again: id });
}

/**
 * Makes all approvers vote on a ticket, whether or not the policy lists them. Most vote immediately. Some vote late,
 * twice, never, or on other arguments.
 */
export function* vote({ calls, random, roles }: Stage, { id, digest, cost_max: costMax }: Ticket): Acting {
  for (const approver of random.shuffled(roles.approvers)) {
    if (random.chance(0.1)) yield* calls.wait(random.below(150));
    if (random.chance(0.08)) continue;
    const shown = random.chance(0.05) ? OTHER_DIGEST : digest;
    const cast = { op: 'vote', ticket: id, digest: shown, cost_max: costMax, approve: random.chance(0.88) } as const;
    calls.post(approver, cast);
    if (random.chance(0.1)) calls.post(approver, { ...cast, approve: true });
  }
}

/** Makes the operator set the initial budget and policies. */
export function* setTerms(stage: Stage): Acting {
  const { calls, random, roles } = stage;
  const [limit, windowMs] = [random.between(60, 140), random.pick([0, 0, 500])];
  const terms: TicketOperation[] = [
    { op: 'set_budget', name: BUDGET, limit, window_ms: windowMs },
    ...KINDS.map((kind) => ({ op: 'set_policy', ...policyOf(random, kind, roles), ...costTermsOf(stage) }) as const),
  ];
  while (calls.sampleTickets()?.policies.get('pay') === undefined) {
    const posted = terms.map((each) => calls.post(roles.operator, each));
    while (!posted.every(({ isOver }) => isOver)) yield;
    // One response shows that the envelope was executed. Under a threshold, the budget's last approval can arrive after
    // the policies, which then fail.
    const results = posted.flatMap(({ result }) => result ?? []);
    const lacksBudget = results.some((result) => isFailure(result) && result.reason === 'no_such_budget');
    if (results.length > 0 && !lacksBudget) return;
  }
}

/**
 * Makes the operator halt tickets for a while, revoke a ticket, or change a policy or budget. Occasionally a requester
 * tries this instead.
 */
export function* intervene(stage: Stage, afterMs: number): Acting {
  const { calls, random, roles } = stage;
  yield* calls.wait(afterMs);
  const party = random.chance(0.1) ? random.pick(roles.requesters) : roles.operator;
  const kind = random.pick(KINDS);
  const open = [...(calls.sampleTickets()?.registry.open.values() ?? [])].filter(
    (ticket) => !isClientKind(ticket.kind),
  );
  switch (random.pick(['halt', 'halt', 'policy', 'policy', 'budget', 'revoke'] as const)) {
    case 'policy':
      calls.post(party, { op: 'set_policy', ...policyOf(random, kind, roles), ...costTermsOf(stage) });
      break;
    case 'budget':
      calls.post(party, { op: 'set_budget', name: BUDGET, limit: random.between(20, 160) });
      break;
    case 'revoke':
      if (open.length > 0) calls.post(party, { op: 'revoke_ticket', ticket: random.pick(open).id });
      break;
    case 'halt': {
      const agent = random.pick([...roles.requesters, ...roles.executors]);
      const what = random.pick([
        { scope: 'all' },
        { scope: 'kind', name: kind },
        { scope: 'agent', name: agent },
      ] as const);
      yield* calls.call(party, { op: 'halt', ...what });
      yield* calls.wait(random.below(100));
      calls.post(party, { op: 'resume', ...what });
    }
  }
}

/**
 * Makes the operator settle an unsure ticket after its receipt has expired. The operator records whether the resource
 * applied the action. Sometimes the operator first tries to mark the ticket as failed before the receipt has expired.
 */
export function* settleUnsure({ calls, random, roles }: Stage, resource: Resource, ticket: Ticket): Acting {
  const finish = { op: 'finish', ticket: ticket.id } as const;
  if (random.chance(0.4)) yield* calls.call(roles.operator, { ...finish, outcome: 'failed' });
  for (; !resource.shouldRefuse(ticket); yield) {
    const state = calls.sampleTickets()?.registry.get(ticket.id)?.state;
    if (state !== undefined && isFinal(state)) return;
  }
  for (;;) {
    const outcome = resource.hasApplied(ticket.id) ? 'done' : 'no_effect';
    const state = (yield* calls.call(roles.operator, { ...finish, outcome }))?.ticket?.state;
    if (state !== undefined && isFinal(state)) return;
    yield* calls.wait(SETTLE_AGAIN_MS);
  }
}
