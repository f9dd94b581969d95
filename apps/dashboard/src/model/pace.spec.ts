import { isTooFast } from './pace';

it('the dashboard stops showing individual consensus batches when their rate reaches 12 per second, and resumes at 5 per second', () => {
  let state = false;
  expect([2, 11, 12, 8, 6, 5, 11, 400].map((perSecond) => (state = isTooFast(state, perSecond)))).toEqual([
    ...[false, false, true, true, true, false, false, true],
  ]);
});
