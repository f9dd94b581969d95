import { compare, haveSameNewViews, RULES, type RuleName } from './rules';

describe('the comparison of the implementation with its formal Promela model', () => {
  it.each<[RuleName, string, string]>([
    ['planNewView', 'case new-view 2 1200 1200 -1 3', 'case new-view 3 1200 1200 -1 3'],
    ['planNewView', 'case new-view 1 100 100 0 -1', 'case new-view 0 100 100 0 -1'],
    ['hasRequiredEntries', 'case new-view 0 200 200 0 0', 'case new-view 2 200 200 0 0'],
    ['Safety.certified', 'case lock 1 0 2 10 21', 'case lock 0 0 2 10 21'],
    ['Safety.refusalOf', 'case vote 0 2 1 3 0 10 21', 'case vote 1 2 1 3 0 10 21'],
    ['BlockTree.decidedBy', 'case commit 1 3 10 21 32', 'case commit 1 3 10 21 42'],
  ])(
    'reports only the case in which code and model disagree (function %s, matching case "%s", differing case "%s")',
    (name, right, wrong) => {
      expect(compare(RULES[name], [right, wrong])).toEqual({ compared: 2, difference: wrong });
    },
  );

  it("throws if the model's output has no test case for the function being compared", () => {
    expect(() => compare(RULES.planNewView, ['case lock 0 0 0'])).toThrow('the model printed no line');
  });

  it('treats two NEW-VIEW test cases that differ by swapping members as equivalent only if the swapped members are honest', () => {
    const cases = ['case new-view 0 100 200 -1 0'];
    expect(haveSameNewViews(cases, ['case new-view 0 -1 200 100 0', ...cases])).toBe(true);
    expect(haveSameNewViews(cases, ['case new-view 0 0 200 -1 100', ...cases])).toBe(false);
  });
});
