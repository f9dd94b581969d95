import type { AnswerOf } from '@concordat/api';
import { isWell } from './health-wait';

const FULL = {
  status: 'degraded',
  clients: 100,
  clients_max: 100,
  not_voting_because: null,
  out_of_reach: [],
  byzantine_nodes: [],
};

describe('the health of a starting member', () => {
  it.each<[string, object, boolean]>([
    ['is acceptable if the only problem is that the client limit is reached', {}, true],
    [
      'is unacceptable if a peer is unreachable, even when the client limit is also reached',
      { out_of_reach: ['node-2'] },
      false,
    ],
    ['is unacceptable if the member is degraded for a reason other than the client limit', { clients: 99 }, false],
  ])('%s', (_title, change, expected) => {
    expect(isWell({ ...FULL, ...change } as unknown as AnswerOf<'get_health'>)).toBe(expected);
  });
});
