import { DAY_MS } from '@concordat/protocol';
import { type PolicyTerms, policyWithDefaults } from '@concordat/shared-state';
import { printPolicy } from './policy-reads';
import { policyDifferences } from './policy-text';

const policyWith = (terms: Partial<PolicyTerms>) =>
  policyWithDefaults({ name: 'pay', kinds: ['pay'], requesters: [], executors: [], rule: 0, ...terms }, 1);

const KEPT = 'changes the time for which ended tickets are kept from 30d to 7d';
const REMEMBERED = 'changes the time for which keys are remembered from 400d to';

it.each([
  [{ keep_ms: 7 * DAY_MS }, [KEPT, `${REMEMBERED} 7d`]],
  [{ keep_ms: 7 * DAY_MS, remember_ms: 400 * DAY_MS }, [KEPT]],
  [{ remember_ms: 0 }, [`${REMEMBERED} 30d`]],
])('describes the new periods %j as %j', (terms, expected) => {
  expect(policyDifferences(policyWith({}), policyWith(terms), {})).toEqual(expected);
});

it.each([
  [4, /are remembered +only as long as their tickets; for 400d after/],
  [5, /are remembered +for 400d/],
])('prints how long a swarm of protocol %i remembers keys', async (protocol, expected) => {
  let printed = '';
  const output = { json: true, result: (_: unknown, text: () => string) => (printed = text()) };
  const swarm = { tickets: { loopParts: { protocol: () => protocol } } };
  await printPolicy(swarm as never, policyWith({}), { output } as never);
  expect(printed).toMatch(expected);
});
