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
    ['a full client table alone does not fail the start', {}, true],
    ['a full client table does not hide an unreachable member', { out_of_reach: ['node-2'] }, false],
    ['a member that is degraded for another reason than a full client table is unhealthy', { clients: 99 }, false],
  ])('%s', (_title, change, expected) => {
    expect(isWell({ ...FULL, ...change } as unknown as AnswerOf<'get_health'>)).toBe(expected);
  });
});
