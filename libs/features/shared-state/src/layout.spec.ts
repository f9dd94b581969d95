import { SPACES } from './layout';

it('each key space has its own first byte', () => {
  const bytes = Object.values(SPACES);
  expect([...new Set(bytes)]).toEqual(bytes);
});
