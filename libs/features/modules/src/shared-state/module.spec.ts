import { resultsOf, sharedRootOf, type Ledger } from '@concordat/consensus';
import {
  Driver,
  envelopeOf,
  nextEpochOf,
  OPERATOR,
  testCommittee,
  testLedger,
  type EnvelopeOptions,
} from '@concordat/consensus/testing';
import { createBatch, LayoutError, portableHash, type Envelope, type Millis, type Sequence } from '@concordat/protocol';
import { BOUNDS, encodeStateRequest, isFailure, type StateRequest } from '@concordat/shared-state';
import { STANDARD_MODULES } from '../standard-modules';
import { gateway } from '../testing/swarm-key';
import { sharedStateModule } from './module';

const committee = testCommittee(4, { protocol: 2, operators: [OPERATOR] });
const PUT = { op: 'put', key: 'a', value: 'v' } as const;
const asking = (name: string, request: StateRequest, options: EnvelopeOptions = {}) =>
  envelopeOf(name, { category: 'state', value: encodeStateRequest(request), ...options });
const execute = (ledger: Ledger, ...envelopes: Envelope[]) =>
  ledger.execute((ledger.executed + 1) as Sequence, createBatch(portableHash, 1000 as Millis, envelopes));

describe('the replicated state machine with the key-value store', () => {
  it("switches to the serialization format that includes the store's Merkle root only when the first key is written", () => {
    const ledger = testLedger(committee, STANDARD_MODULES);
    execute(ledger, asking('A', { op: 'get', key: 'a' }), asking('B', { ...PUT, if_revision: 1 }));
    expect([ledger.encode()[0], ledger.pages(), ledger.checkpoint().tree.shape.shared]).toEqual([
      5,
      undefined,
      undefined,
    ]);
    execute(ledger, asking('C', PUT));
    const root = { pages: ledger.pages()?.digest, revision: 1 };
    expect([ledger.encode()[0], sharedRootOf(ledger.encode()), ledger.checkpoint().tree.shape.shared]).toEqual([
      6,
      root,
      root,
    ]);
  });

  it('skips a request that has a used nonce or has expired', () => {
    const ledger = testLedger(committee, STANDARD_MODULES);
    const [first, second] = [asking('A', PUT), asking('A', PUT, { count: 2 })];
    const block = execute(ledger, first, first, second, asking('B', PUT, { expiresAt: 999 }), envelopeOf('C'));
    expect(resultsOf(sharedStateModule, block)).toEqual([
      { envelope: first.id, results: [{ revision: 1 }] },
      { envelope: second.id, results: [null, { revision: 2 }] },
    ]);
    expect(execute(ledger, first)).not.toHaveProperty('results');
  });

  it('produces the same checkpoint after being restored from saved state as an instance that kept running', () => {
    const [ledger, restored] = [testLedger(committee, STANDARD_MODULES), testLedger(committee, STANDARD_MODULES)];
    execute(ledger, asking('A', { op: 'grant', ttl_ms: 500 }), asking('A', { ...PUT, lease: 1 }, { nonce: 2n }));
    restored.restore(ledger.encode(), ledger.pages());
    for (const each of [ledger, restored]) execute(each, asking('A', { op: 'revoke', lease: 1 }, { nonce: 3n }));
    expect(restored.checkpoint().content).toEqual(ledger.checkpoint().content);
    const changes = restored.moduleView(sharedStateModule).changes({ of: 'keys', prefix: '', after: 0 })?.changes;
    expect(changes).toMatchObject([{ kind: 'put' }, { kind: 'delete' }]);
  });

  it('limits the response size separately for each signed group of requests', () => {
    const ledger = testLedger(committee, STANDARD_MODULES);
    execute(ledger, asking('A', { ...PUT, value: 'v'.repeat(BOUNDS.valueBytes) }));
    const reads = ['B', 'C'].map((name) => asking(name, { op: 'get', key: 'a' }, { count: 3 }));
    const errors = resultsOf(sharedStateModule, execute(ledger, ...reads)).map(({ results }) =>
      results.map((result) => (result !== null && isFailure(result) ? result.error : 'none')),
    );
    expect(errors).toEqual(reads.map(() => ['none', 'none', 'ENVELOPE_FULL']));
  });

  it("ignores members' votes to expire a lease if they were cast before the last reconfiguration", () => {
    const vote = (member: string, nonce = 1n): Envelope =>
      asking(member, { op: 'expire', leases: [[1, 0]] }, { signer: gateway(member), nonce });
    const ledger = testLedger(committee, STANDARD_MODULES);
    execute(ledger, asking('A', { op: 'grant', ttl_ms: 500 }), vote('node-0'));
    const next = nextEpochOf(ledger);
    execute(next, vote('node-1'));
    expect(next.moduleView(sharedStateModule).leases.size).toBe(1);
    execute(next, vote('node-0', 2n));
    expect(next.moduleView(sharedStateModule).leases.size).toBe(0);
  });

  it("cannot be restored from saved state if the store's Merkle tree is missing or outdated", () => {
    const ledger = testLedger(committee, STANDARD_MODULES);
    execute(ledger, asking('A', PUT));
    const earlier = ledger.pages();
    execute(ledger, asking('B', PUT));
    for (const pages of [undefined, earlier])
      expect(() => testLedger(committee, STANDARD_MODULES).restore(ledger.encode(), pages)).toThrow(LayoutError);
  });
});

it.each([
  [1, { kind: 'refused', rejection: { code: 'malformed', reason: expect.stringContaining('protocol 1') as string } }],
  [2, { kind: 'admitted' }],
])(
  'a member accepts key-value requests only in protocol version 2 or later (tested with version %i)',
  (protocol, effect) => {
    const member = new Driver(1, { committee: testCommittee(4, { protocol }) });
    const effects = member.replica.step({ kind: 'submit', ...member.moment, envelope: asking('A', PUT) });
    expect(effects.filter(({ kind }) => kind === 'refused' || kind === 'admitted')).toMatchObject([effect]);
  },
);

describe('the deduplication record of an idle client', () => {
  it('stays for as long as the client has a lease that it renews with keep-alives', () => {
    const ledger = testLedger(testCommittee(4, { protocol: 4 }), STANDARD_MODULES);
    const grant = { op: 'grant', ttl_ms: 500 } as const;
    execute(ledger, asking('A', { ...grant, unordered: true }), asking('B', grant));
    const later = 10_000_000 as Millis;
    expect(ledger.expiredClients(later)).toBe(1);
    ledger.execute(2 as Sequence, createBatch(portableHash, later, [asking('B', PUT)]));
    ledger.checkpoint();
    expect(ledger.clients).toBe(1);
    execute(ledger, asking('A', { op: 'revoke', lease: 1 }, { nonce: 2n, expiresAt: later }));
    expect(ledger.expiredClients((2 * later) as Millis)).toBe(1);
  });
});
