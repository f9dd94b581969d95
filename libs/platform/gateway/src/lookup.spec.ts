import type { EnvelopeProgress } from '@concordat/consensus';
import { type Authentic, type Category, cursorText, type Digest, nodeId, parseCursor, view } from '@concordat/protocol';
import type { DecisionRecord } from '@concordat/records';
import { DecidedTotals } from './decided-totals';
import { readHistory, type HistoryBounds } from './history';
import { ProposalLookup, type DecisionsView, type RequestPosition } from './lookup';
import { Proposals } from './proposals';
import { blockOf, clientEnvelope, gatewayEnvelope, request, unsignedEnvelope, someProgress } from './testing/blocks';

/** An in-memory decision store that uses linear search. */
class Decisions implements DecisionsView {
  constructor(private readonly records: readonly DecisionRecord[]) {}

  find(signerKey: string, nonce: bigint): Promise<RequestPosition | undefined> {
    for (const { batch, sequence } of this.records) {
      for (const [envelopeIndex, envelope] of (batch?.envelopes ?? []).entries()) {
        const requestIndex = Number(nonce - envelope.firstNonce);
        if (envelope.signerKey === signerKey && envelope.requests[requestIndex] !== undefined)
          return Promise.resolve({ sequence, envelopeIndex, requestIndex });
      }
    }
    return Promise.resolve(undefined);
  }

  get(sequence: number): Promise<DecisionRecord | undefined> {
    return Promise.resolve(this.records.find((record) => record.sequence === sequence));
  }

  recent(limit: number, before = Number.MAX_SAFE_INTEGER): Promise<readonly DecisionRecord[]> {
    return Promise.resolve(
      this.records
        .filter(({ sequence }) => sequence < before)
        .toReversed()
        .slice(0, limit),
    );
  }
}

const client = clientEnvelope(1, 40, 'c0', 'c1', 'c2');
const gateway = gatewayEnvelope('n1', 7, 'g0', 'g1');
const waiting = gatewayEnvelope('n1', 9, 'w');
const decisions = new Decisions([
  blockOf(1, [gatewayEnvelope('n2', 1, 'first')]),
  blockOf(2, []),
  blockOf(3, [gateway, client], ['decided', 'expired', 'decided', 'refused', 'duplicate']),
]);
const clientName = client.signerKey.slice(2);

describe('proposal lookup', () => {
  const proposals = new Proposals({ seenMax: 10, waitersMax: 10 });
  proposals.track(waiting);
  const progress = new Map<Digest, EnvelopeProgress>([[waiting.id, someProgress]]);
  const lookup = new ProposalLookup(proposals, decisions, (id) => progress.get(id));

  it.each([
    ['n1:2:7', { status: 'decided', envelopeIndex: 0, requestIndex: 0, durationMs: 30 }],
    ['n1:2:8', { status: 'expired', requestIndex: 1 }],
    [`${clientName}:40`, { status: 'decided', envelopeIndex: 1, requestIndex: 0, durationMs: undefined }],
    [`${clientName}:41`, { status: 'rejected' }],
    [`${clientName}:42`, { status: 'rejected' }],
    ['n1:2:9', { status: 'active', progress: someProgress, proposer: 'me', requestIndex: 0 }],
  ])('reports whether a proposal is pending, decided, expired or rejected (proposal id: %s)', async (id, expected) => {
    expect(await lookup.find(id)).toMatchObject({ proposalId: id, ...expected });
  });

  it.each([
    ["a decided proposal's id with the wrong view", 'n1:3:7'],
    ["a pending proposal's id with the wrong view", 'n1:0:9'],
    ["a gateway's proposal id without a view", 'n1:7'],
    ["a client's proposal id with a view", `${clientName}:2:40`],
    ['an unknown nonce', 'n1:2:1000'],
    ['an unknown node', 'n9:2:7'],
    ['a malformed id', 'nonsense'],
    ['an empty id', ''],
  ])('finds nothing for %s', async (_, id) => {
    expect(await lookup.find(id)).toBeUndefined();
  });

  it('does not find a pending proposal that the pool has dropped', async () => {
    const idle = new ProposalLookup(proposals, decisions, () => undefined);
    expect(await idle.find('n1:2:9')).toBeUndefined();
  });

  it('returns the oldest proposal that is still pending, from any signer', () => {
    const later = clientEnvelope(5, 12, 'later');
    const seen = new Proposals({ seenMax: 10, waitersMax: 10 });
    for (const envelope of [gateway, waiting, later]) seen.track(envelope);
    const active = new Set<Digest>([waiting.id, later.id]);
    const oldest = new ProposalLookup(seen, decisions, (id) => (active.has(id) ? someProgress : undefined));
    expect(oldest.oldestWaiting()).toBe('n1:2:9');
    active.delete(waiting.id);
    expect(oldest.oldestWaiting()).toBe(`${later.signerKey.slice(2)}:12`);
    active.clear();
    expect(oldest.oldestWaiting()).toBeUndefined();
  });

  it('returns the oldest pending proposal behind many envelopes that have left the pool', () => {
    const seen = new Proposals({ seenMax: 1_000, waitersMax: 10 });
    for (let nonce = 100; nonce < 400; nonce++) seen.track(clientEnvelope(5, nonce, 'dropped'));
    seen.track(waiting);
    const oldest = new ProposalLookup(seen, decisions, (id) => (id === waiting.id ? someProgress : undefined));
    expect(oldest.oldestWaiting()).toBe('n1:2:9');
  });

  it('returns the stored result for requests that were executed, but not for different requests that reuse their nonce', async () => {
    expect(await lookup.executionOf(client)).toMatchObject({ envelopeIndex: 1, outcomes: Uint8Array.of(0, 3, 1) });
    expect(await lookup.executionOf(clientEnvelope(1, 40, 'other', 'c1', 'c2'))).toBeUndefined();
    expect(await lookup.executionOf(clientEnvelope(2, 40, 'c0'))).toBeUndefined();
  });
});

describe('decision history', () => {
  const bounds: HistoryBounds = { requestsMax: 10, valueBytesMax: 1_000, blocksMax: 100 };
  const many = new Decisions(
    Array.from({ length: 5 }, (_, i) =>
      blockOf(i + 1, [gatewayEnvelope('n1', 10 * i, i, i + 0.5), clientEnvelope(i, 1, 'c')]),
    ),
  );
  const walk = async (view: DecisionsView, change: Partial<HistoryBounds>): Promise<string[][]> => {
    const pages: string[][] = [];
    let cursor: ReturnType<typeof parseCursor>;
    do {
      const page = await readHistory(view, cursor, { ...bounds, ...change });
      pages.push(page.decisions.map(({ proposalId }) => proposalId));
      cursor = page.next === undefined ? undefined : parseCursor(cursorText(page.next));
    } while (cursor !== undefined && pages.length < 50);
    return pages;
  };

  it('lists only decided requests, newest first', async () => {
    expect(await walk(decisions, {})).toEqual([[`${clientName}:40`, 'n1:2:7', 'n2:2:1']]);
    expect(await walk(new Decisions([]), {})).toEqual([[]]);
  });

  it.each([1, 2, 3, 4, 14, 15, 100])('returns the same decisions with a page size of %i', async (requestsMax) => {
    const [whole = []] = await walk(many, { requestsMax: 1_000 });
    expect(whole).toHaveLength(15);
    const pages = await walk(many, { requestsMax });
    expect(pages.flat()).toEqual(whole);
    for (const page of pages) expect(page.length).toBeLessThanOrEqual(requestsMax);
  });

  it('neither skips nor repeats a decision when pages are limited by bytes or by number of blocks', async () => {
    const [whole = []] = await walk(many, {});
    const rest = (await walk(many, { requestsMax: 1_000 })).flat();
    expect(rest.slice(0, whole.length)).toEqual(whole);
    expect((await walk(many, { valueBytesMax: 1 })).flat()).toEqual(rest);
    expect((await walk(many, { blocksMax: 2 })).flat()).toEqual(rest);
  });

  it("does not count requests that the caller's category filter excludes towards the size limit of a result page", async () => {
    const headOf = (nonce: number): Authentic =>
      unsignedEnvelope({
        signer: { kind: 'gateway', nodeId: nodeId('n3'), acceptedView: view(2) },
        firstNonce: BigInt(nonce),
        requests: [{ ...request('a long head'), category: 'log_head' }],
      });
    const mixed = new Decisions(
      Array.from({ length: 6 }, (_, i) => blockOf(i + 1, i % 3 === 0 ? [gatewayEnvelope('n1', i, i)] : [headOf(i)])),
    );
    const without = new Set<Category>(['log_head']);
    expect(await walk(mixed, { requestsMax: 1, without })).toEqual([['n1:2:3'], ['n1:2:0']]);
    expect(await walk(mixed, { valueBytesMax: 2, without })).toEqual([['n1:2:3', 'n1:2:0']]);
    expect((await walk(mixed, {})).flat()).toHaveLength(6);
  });

  it.each(['', '0-0-0', '1-0', '1-0-0-0', '01-0-0', '1-0-x', '-1-0-0', '99999999999999999-0-0', '1-0-0 '])(
    'rejects the malformed cursor %p',
    (text) => {
      expect(parseCursor(text)).toBeUndefined();
    },
  );
});

describe('decision lookup after log pruning or state transfer', () => {
  it('does not report a repeated envelope as expired if its decision may have been pruned', async () => {
    const blocks = [blockOf(9, [gateway, waiting], ['expired', 'expired', 'decided'])];
    const pruned = Object.assign(new Decisions(blocks), { mayHavePruned: () => Promise.resolve(true) });
    const lookup = new ProposalLookup(new Proposals({ seenMax: 1, waitersMax: 1 }), pruned, () => undefined);
    expect(await lookup.find('n1:2:7')).toMatchObject({ status: 'pruned' });
    expect(await lookup.executionOf(gateway)).toBeUndefined();
    expect(await lookup.find('n1:2:9')).toMatchObject({ status: 'decided' });
  });

  it('reports a pruned decision as pruned, not as unknown', async () => {
    const dropped: DecisionsView = {
      find: () => Promise.resolve({ sequence: 7, envelopeIndex: 0, requestIndex: 0 }),
      get: () => Promise.resolve(undefined),
      recent: () => Promise.resolve([]),
    };
    const registry = new Proposals({ seenMax: 1, waitersMax: 1 });
    const found = await new ProposalLookup(registry, dropped, () => undefined).find('n1:2:7');
    expect(found).toEqual({ status: 'pruned', proposalId: 'n1:2:7', sequence: 7 });
  });

  it('counts new decided requests on top of the total that it received in a state transfer', () => {
    const totals = new DecidedTotals(10, 100, 3);
    totals.onInstalled(64, 500);
    totals.onCommitted(blockOf(65, [client]));
    expect([10, 11, 64, 65].map((sequence) => totals.upTo(sequence))).toEqual([100, undefined, 500, 503]);
  });
});

describe('a query for the number of requests decided up to a sequence number', () => {
  it('returns the count for a recent sequence number, nothing for an old one, and the current total for a future one', () => {
    const totals = new DecidedTotals(10, 100, 3);
    totals.onCommitted(blockOf(11, [gateway], ['decided', 'expired']));
    totals.onCommitted(blockOf(12, [client]));
    expect([10, 11, 12, 99].map((sequence) => totals.upTo(sequence))).toEqual([100, 101, 104, 104]);
    totals.onCommitted(blockOf(13, []));
    expect([10, 11, 13].map((sequence) => totals.upTo(sequence))).toEqual([undefined, 101, 104]);
  });
});
