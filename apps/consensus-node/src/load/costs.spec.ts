import { type Category, utf8Bytes } from '@concordat/protocol';
import { envelopeCost, FULL_RESULT_COST, orderingCost } from './costs';

const requestOf = (category: Category, value = '1') => ({
  category,
  value: utf8Bytes(value),
  metadata: new Uint8Array(0),
});
const many = (count: number, category: Category, value?: string) =>
  Array.from({ length: count }, () => requestOf(category, value));

describe('the estimated cost of ordering', () => {
  it.each([
    ['a small write', many(1, 'state'), 1, 9],
    ['a write of 5 KiB', many(1, 'state', 'x'.repeat(5_120)), 11, 19],
    ['a list', many(1, 'state', '{"op":"list"}'), 1 + FULL_RESULT_COST / 2, 9 + FULL_RESULT_COST / 2],
    ['a small proposal', many(1, 'general'), 0.25, 5.25],
    ['100 proposals of 256 bytes', many(100, 'general', 'x'.repeat(256)), 37.5, 42.5],
    ['a system request', many(1, 'system'), 9, 17],
    ['writes in an envelope that starts with a proposal', [requestOf('general'), ...many(99, 'state')], 100, 108],
  ])('of %s', (_, requests, unsigned, signed) => {
    expect([orderingCost(requests), envelopeCost(requests)]).toEqual([unsigned, signed]);
  });
});
