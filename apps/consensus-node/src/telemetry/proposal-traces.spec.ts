import { type FinishedSpan } from '@concordat/telemetry';
import { FakeMember } from '../testing/fake-member';
import { causeOf, ProposalTraces } from './proposal-traces';

const PHASES = [
  { phase: 'waiting', fromMs: 90, toMs: 92 },
  { phase: 'prepare', fromMs: 92, toMs: 95 },
  { phase: 'commit', fromMs: 95, toMs: 100 },
] as const;

/** Returns a member's proposal tracer, and the array that collects the spans that it writes. */
function tracesOf(nodeId: string, ratio = 1): { readonly spans: FinishedSpan[]; readonly traces: ProposalTraces } {
  const spans: FinishedSpan[] = [];
  const sink = { write: (span: FinishedSpan) => void spans.push(span) };
  const clocks = { now: () => 5_000, monotonicMs: () => 100 };
  return { spans, traces: new ProposalTraces({ sink, swarmId: 'a swarm', nodeId, ratio, ...clocks }) };
}

async function decided(count: number) {
  const member = new FakeMember();
  member.decidesAtOnce = false;
  const request = { category: 'general', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
  const value = new TextEncoder().encode('1');
  const proposals = Array.from({ length: count }, () =>
    member.gateway.propose({ ...request, value, timeoutMs: 1_000 }),
  );
  const ids = (await Promise.all(proposals)).map((accepted) => Reflect.get(accepted, 'proposalId') as string);
  member.decide();
  return { ids, blocks: member.decisions.records };
}

describe('proposal tracing', () => {
  it('joins the spans of different members into one trace', async () => {
    const { ids, blocks } = await decided(1);
    const [first, other] = [tracesOf('n1'), tracesOf('n2')];
    const parent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
    first.traces.answered(ids[0] ?? '', 4_980, parent);
    for (const { traces } of [first, other]) traces.executed(blocks[0]!, PHASES);
    const [root, ...rest] = [...first.spans, ...other.spans];
    expect(root).toMatchObject({ name: 'proposal', startMs: 4_980, endMs: 5_000, cause: { spanId: 'b'.repeat(16) } });
    expect(new Set(rest.map(({ traceId }) => traceId))).toEqual(new Set([root?.traceId]));
    const orders = rest.filter(({ name }) => name === 'order');
    expect(orders.map(({ parentId, startMs }) => [parentId, startMs])).toEqual(Array(2).fill([root?.spanId, 4_990]));
    expect(rest.map(({ name }) => name)).toEqual(
      Array.from({ length: 2 }, () => ['order', 'waiting', 'prepare', 'commit']).flat(),
    );
    expect(rest[3]).toMatchObject({ parentId: orders[0]?.spanId, startMs: 4_995, endMs: 5_000 });
    expect(new Set([root, ...rest].map((span) => span?.spanId)).size).toBe(9);
  });

  it('samples the same proposals on every member', async () => {
    const { ids, blocks } = await decided(10);
    const [answering, ordering] = [tracesOf('n1', 0.5), tracesOf('n2', 0.5)];
    for (const id of ids) answering.traces.answered(id, 0);
    for (const block of blocks) ordering.traces.executed(block, []);
    const told = ({ spans }: typeof answering) => spans.map(({ attributes }) => attributes['concordat.proposal_id']);
    expect(told(answering)).toEqual(told(ordering));
    expect(told(answering).length).toBeGreaterThan(0);
    expect(told(answering).length).toBeLessThan(ids.length);
    const none = tracesOf('n1', 0);
    for (const id of ids) none.traces.answered(id, 0);
    expect(none.spans).toEqual([]);
  });

  it.each([
    undefined,
    '',
    'nonsense',
    `00-${'0'.repeat(32)}-${'b'.repeat(16)}-01`,
    `00-${'a'.repeat(32)}-${'0'.repeat(16)}-01`,
    `00-${'A'.repeat(32)}-${'b'.repeat(16)}-01`,
  ])('ignores the missing or invalid traceparent "%s"', (traceparent) => {
    expect(causeOf(traceparent)).toBeUndefined();
  });
});
