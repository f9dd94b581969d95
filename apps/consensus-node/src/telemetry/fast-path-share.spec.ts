import { FastPathShare } from './fast-path-share';

it('is of the last hundred sequences, and of nothing before the first', () => {
  const share = new FastPathShare();
  expect(share.value).toBeUndefined();
  share.onDecided({});
  expect(share.value).toBe(0);
  for (let count = 0; count < 99; count++) share.onDecided({ unanimous: true });
  expect(share.value).toBe(0.99);
  share.onDecided({ unanimous: true });
  expect(share.value).toBe(1);
});
