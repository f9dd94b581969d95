import { DAY_MS } from '@concordat/protocol';
import { type PolicyTerms, policyWithDefaults } from '@concordat/shared-state';
import { policyDifferences, policyText } from './policy-text';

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

it('prints how long keys are remembered', () => {
  expect(policyText(policyWith({}), {})).toMatch(/are remembered +for 400d/);
});
