import type { AnswerOf } from '@concordat/api';
import { FakeServer } from '@concordat/tooling/testing';
import { FakeWait } from '../testing/fake-wait';
import { healthy, isWell, untilMembersPass } from './health-wait';

const FULL = {
  status: 'degraded',
  clients: 100,
  clients_max: 100,
  not_voting_because: null,
  out_of_reach: [],
  byzantine_nodes: [],
  problems: [],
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

it('waits for a member that does not respond until its process exits', async () => {
  const server = await FakeServer.listen({});
  const fake = new FakeWait();
  const process = {
    get pid() {
      return fake.seconds < 40 ? 7 : undefined;
    },
  };
  const member = { nodeId: 'node-0', url: server.url, process };
  const laggards = await untilMembersPass([member], healthy, fake.wait).finally(() => server.close());
  expect([fake.seconds, laggards]).toEqual([40, [{ nodeId: 'node-0', reason: 'its process has exited' }]]);
});
