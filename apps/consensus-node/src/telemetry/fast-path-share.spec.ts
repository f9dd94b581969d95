import { FastPathShare } from './fast-path-share';

it('FastPathShare is the fast-path fraction of the last 100 decisions, and undefined before the first', () => {
  const share = new FastPathShare();
  expect(share.value).toBeUndefined();
  share.onDecided({});
  expect(share.value).toBe(0);
  for (let count = 0; count < 99; count++) share.onDecided({ unanimous: true });
  expect(share.value).toBe(0.99);
  share.onDecided({ unanimous: true });
  expect(share.value).toBe(1);
});
