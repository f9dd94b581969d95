import { type CommittedBlock } from '@concordat/consensus';
import { nativeHash } from '@concordat/crypto';
import { asciiBytes, proposalId } from '@concordat/protocol';
import { systemClock } from '../clocks/system-clock';
import { type FinishedSpan, openTraces, type SpanIds, type TraceSink } from '@concordat/telemetry';
import { type LocalSettings } from '../config/settings';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type TimedPhase } from './phase-clock';

/** The parts of a decided batch that are traced. */
type ExecutedBatch = Pick<CommittedBlock, 'batch' | 'sequence' | 'certificate' | 'outcomes'>;

/** The options of ProposalTraces. */
export interface ProposalTracesOptions {
  readonly sink: Pick<TraceSink, 'write'>;
  readonly swarmId: string;
  readonly nodeId: string;
  /** The fraction of proposals that are traced, from 0 to 1. All members trace the same proposals. */
  readonly ratio: number;
  /** Wall clock, in milliseconds since 1970. */
  readonly now: () => number;
  readonly monotonicMs: () => number;
}

const TRACEPARENT = /^00-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]{2}$/;
const isNothing = (hex: string): boolean => /^0+$/.test(hex);

/** Parses the span that a W3C `traceparent` header names. Returns undefined if the header is absent or invalid. */
export function causeOf(traceparent: string | undefined): SpanIds | undefined {
  const [, traceId = '', spanId = ''] = TRACEPARENT.exec(traceparent ?? '') ?? [];
  return isNothing(traceId) || isNothing(spanId) || traceId === '' ? undefined : { traceId, spanId };
}

/**
 * Records traces of proposals through the swarm. The trace id and the root span id are derived from the proposal id, so
 * the spans of all members join into one trace without any trace context in consensus messages.
 */
export class ProposalTraces {
  constructor(private readonly options: ProposalTracesOptions) {}

  /** Records the root span, when this member has responded to the proposer. */
  answered(proposal: string, receivedAt: number, traceparent?: string): void {
    const rootSpan = this.rootSpanOf(proposal);
    if (rootSpan === undefined) return;
    const { sink, now } = this.options;
    const cause = causeOf(traceparent);
    const times = { startMs: receivedAt, endMs: now() };
    sink.write({ ...rootSpan, ...times, name: 'proposal', attributes: this.about(proposal), ...(cause && { cause }) });
  }

  /** Records the spans of an executed batch and its phases. */
  executed({ batch, sequence, certificate, outcomes }: ExecutedBatch, phases: readonly TimedPhase[]): void {
    if (outcomes.length === 0) return;
    const ids = (batch?.envelopes ?? []).flatMap((envelope) =>
      envelope.requests.map((_, index) => proposalId(envelope, index)),
    );
    const about = {
      'concordat.sequence': sequence,
      'concordat.view': certificate.view,
      'concordat.batch_digest': certificate.digest,
    };
    for (const id of ids) {
      const rootSpan = this.rootSpanOf(id);
      if (rootSpan !== undefined) this.writeSpans(rootSpan, { ...this.about(id), ...about }, phases);
    }
  }

  private writeSpans(root: SpanIds, attributes: FinishedSpan['attributes'], phases: readonly TimedPhase[]): void {
    const { sink, now, monotonicMs } = this.options;
    const endMs = now();
    const wall = (at: number): number => endMs - (monotonicMs() - at);
    const ordering = this.spanOf(root, 'order');
    const startMs = Math.min(endMs, ...phases.map(({ fromMs }) => wall(fromMs)));
    const { traceId, spanId: parentId } = root;
    sink.write({ name: 'order', traceId, spanId: ordering, parentId, startMs, endMs, attributes });
    for (const { phase, fromMs, toMs } of phases) {
      const times = { startMs: wall(fromMs), endMs: wall(toMs) };
      const span = { traceId, spanId: this.spanOf(root, phase), parentId: ordering, ...times };
      sink.write({ ...span, name: phase, attributes: { 'concordat.node': this.options.nodeId } });
    }
  }

  /** Returns the ids of the proposal's root span, or undefined if the proposal is not sampled. */
  private rootSpanOf(proposal: string): SpanIds | undefined {
    const hex = hashed(`concordat trace ${this.options.swarmId} ${proposal}`);
    // The sampling decision depends only on the hash, so it is the same at all members.
    if (Number.parseInt(hex.slice(0, 8), 16) >= this.options.ratio * 2 ** 32) return undefined;
    return { traceId: hex.slice(0, 32), spanId: hex.slice(32, 48) };
  }

  private spanOf({ traceId }: SpanIds, name: string): string {
    return hashed(`${traceId} ${this.options.nodeId} ${name}`).slice(0, 16);
  }

  private about(proposal: string): FinishedSpan['attributes'] {
    return { 'concordat.proposal_id': proposal, 'concordat.node': this.options.nodeId };
  }
}

const hashed = (text: string): string => nativeHash(asciiBytes(text)).toHex();

/** Creates the tracer of proposals and its exporter. Returns undefined if tracing is disabled. */
export async function openProposalTraces(
  { swarmId, nodeId, genesis }: Pick<SwarmIdentity, 'swarmId' | 'nodeId' | 'genesis'>,
  { TRACES_URL: url, TRACES_RATIO: ratio }: Pick<LocalSettings, 'TRACES_URL' | 'TRACES_RATIO'>,
): Promise<{ readonly sink: TraceSink; readonly proposals: ProposalTraces } | undefined> {
  if (url === '') return undefined;
  const fields = { 'concordat.swarm': genesis.swarm, 'service.instance.id': nodeId };
  const sink = await openTraces({ url, service: 'consensus-node', fields });
  const clocks = { now: () => systemClock.now(), monotonicMs: () => systemClock.monotonicMs() };
  return { sink, proposals: new ProposalTraces({ sink, swarmId, nodeId, ratio, ...clocks }) };
}
