import { FastPathShare } from './fast-path-share';

it('the fast-path metric is the fraction of the last 100 decisions that needed only one voting round, and undefined before the first decision', () => {
  const share = new FastPathShare();
  expect(share.value).toBeUndefined();
  share.onDecided({});
  expect(share.value).toBe(0);
  for (let count = 0; count < 99; count++) share.onDecided({ unanimous: true });
  expect(share.value).toBe(0.99);
  share.onDecided({ unanimous: true });
  expect(share.value).toBe(1);
});
