import { sharedStateModule } from '@concordat/modules';
import { type Envelope, type Priority } from '@concordat/protocol';
import { encodeStateRequest, type StateRequest } from '@concordat/shared-state';
import { createMetrics } from '@concordat/telemetry';
import { FakeMember } from '../testing/fake-member';
import { countStateResults } from './state-counts';

/**
 * Returns an envelope signed by a member's gateway. Without `requests`, the envelope contains one request that is
 * unrelated to the shared state.
 */
function envelope(node: string, priority: Priority, ...requests: readonly StateRequest[]): Envelope {
  const all = requests.map((request) => ({ category: 'state', priority, value: encodeStateRequest(request) }));
  return {
    ...{ id: `${node}/${JSON.stringify(requests)}`, signer: { kind: 'gateway', nodeId: node }, signerKey: `g:${node}` },
    summary: { categories: [all.length > 0 ? 'state' : 'general'] },
    requests: all.length > 0 ? all : [{ category: 'general', priority, value: new Uint8Array() }],
  } as unknown as Envelope;
}
const asks = (...requests: readonly StateRequest[]): Envelope => envelope('n1', 'normal', ...requests);
const expires = (node: string, ...leases: readonly number[]): Envelope =>
  envelope(node, 'critical', { op: 'expire', leases: leases.map((lease) => [lease, 0]) });
const GRANT = { op: 'grant', ttl_ms: 1_000 } as const;

function counting() {
  const { sharing } = new FakeMember();
  const metrics = createMetrics(undefined, { processMetrics: false });
  return {
    sharing,
    execute: (...envelopes: readonly Envelope[]): void =>
      countStateResults(metrics.state, {
        results: new Map([[sharedStateModule, sharing.execute(envelopes)]]),
      }),
    counted: async (): Promise<string[]> =>
      (await metrics.scrape()).body.split('\n').filter((line) => /^state_\w+_total\S* [1-9]/.test(line)),
  };
}

describe('key-value store metrics', () => {
  it('count key-value requests by result, and ignore all other requests', async () => {
    const { execute, counted } = counting();
    const create = { op: 'put', key: 'a', value: '', if_revision: 0 } as const;
    execute(asks(), asks(create, create), asks(), asks({ op: 'revoke', lease: 9 }, { op: 'get', key: 'a' }));
    expect(await counted()).toEqual([
      'state_requests_total{result="ok"} 2',
      'state_requests_total{result="LEASE_ENDED"} 1',
      'state_requests_total{result="CONFLICT"} 1',
    ]);
  });

  it('count each expired lease once, and do not count revoked leases', () => {
    const { execute, sharing } = counting();
    const { view } = sharing.member;
    execute(asks(GRANT, GRANT, GRANT, { op: 'put', key: 'a', value: '', lease: 1 }));
    execute(envelope('n1', 'critical', { op: 'revoke', lease: 3 }), expires('n0', 1, 2, 3));
    expect([view.leases.size, sharing.expiredLeases]).toEqual([2, 0]);
    execute(expires('n1', 1, 2, 3), expires('n2', 1, 2, 3));
    expect([view.leases.size, sharing.expiredLeases]).toEqual([0, 2]);
  });
});
