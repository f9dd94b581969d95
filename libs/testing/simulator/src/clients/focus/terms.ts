import type { StateOperation } from '@concordat/shared-state';
import { asChange } from '../../operators/proposals';
import { JOB, POLICIES } from '../names';
import type { Stage } from '../stage';

function policyChanges({ random, agents, view }: Stage): StateOperation[] {
  const some = (): string[] =>
    random
      .shuffled(agents)
      .slice(0, 2)
      .map(({ id }) => id);
  const name = random.pick(POLICIES);
  const budget = random.pick(POLICIES);
  const version = view.tickets.policies.get(name)?.version ?? 0;
  const policy: StateOperation = {
    op: 'set_policy',
    name,
    kinds: [name],
    requesters: random.chance(0.2) ? 'anybody' : some(),
    executors: some(),
    life_ms: 1500,
    ...(name === JOB ? { rule: 0 } : { rule: 1, approvers: some().map((id) => ({ id })), budget }),
    if_version: Math.max(0, version + random.pick([-1, 0, 0, 0, 1])),
  };
  return [{ op: 'set_budget', name: budget, limit: 10 }, policy, ...(random.chance(0.3) ? [policy] : [])];
}

function haltChange({ random, agents, view }: Stage): StateOperation {
  const scope = random.pick(['kind', 'agent'] as const);
  const name = scope === 'kind' ? random.pick(POLICIES) : random.pick(agents).id;
  return { op: view.tickets.halts.all.some((halt) => halt.name === name) ? 'resume' : 'halt', scope, name };
}

/** Lets the operators change policies, budgets and halts, while the restricted clients read them. */
export function changeTerms(stage: Stage): void {
  const { random, agents, view, sender, govern } = stage;
  govern((random.chance(0.65) ? policyChanges(stage) : [haltChange(stage)]).map(asChange));
  for (const agent of agents.filter(({ id }) => view.clients.get(id)?.role === 'restricted'))
    sender.asClient(agent, [
      { op: 'list_policies' },
      { op: 'list_budgets' },
      { op: 'list_halts' },
      { op: 'list_tickets' },
      { op: 'get_policy', name: random.pick(POLICIES), ...(random.chance(0.6) && { version: random.between(1, 2) }) },
      { op: 'ask', kind: JOB, key: `job-${random.u32()}`, arguments: '{}' },
    ]);
}
