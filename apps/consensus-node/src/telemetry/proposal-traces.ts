import { type CommittedBlock } from '@concordat/consensus';
import { nativeHash } from '@concordat/crypto';
import { asciiBytes, proposalId, toHex } from '@concordat/protocol';
import { systemClock } from '../clocks/system-clock';
import { type FinishedSpan, openTraces, type SpanPlace, type TraceSink } from '@concordat/telemetry';
import { type LocalSettings } from '../config/settings';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type TimedPhase } from './phase-clock';

/** What is told of a decided batch. */
type ExecutedBatch = Pick<CommittedBlock, 'batch' | 'sequence' | 'certificate' | 'outcomes'>;

/** What traces are made of. */
export interface ProposalTracesOptions {
  readonly sink: Pick<TraceSink, 'write'>;
  readonly swarmId: string;
  readonly nodeId: string;
  /** Share of all proposals that are traced, from 0 to 1: the same ones at all members. */
  readonly ratio: number;
  /** Wall clock, in milliseconds since 1970. */
  readonly now: () => number;
  readonly monotonicMs: () => number;
}

const TRACEPARENT = /^00-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]{2}$/;
const isNothing = (hex: string): boolean => /^0+$/.test(hex);

/** The span that a W3C `traceparent` names; undefined for none, or one that means nothing. */
export function causeOf(traceparent: string | undefined): SpanPlace | undefined {
  const [, traceId = '', spanId = ''] = TRACEPARENT.exec(traceparent ?? '') ?? [];
  return isNothing(traceId) || isNothing(spanId) || traceId === '' ? undefined : { traceId, spanId };
}

/**
 * The way of proposals through the swarm. The ids of a trace and of its first span follow from the proposal's id, so that what all members
 * write of it belongs together, though no message between them says a word of it.
 */
export class ProposalTraces {
  constructor(private readonly options: ProposalTracesOptions) {}

  /** This member answered whoever proposed it. */
  answered(proposal: string, receivedAt: number, traceparent?: string): void {
    const place = this.placeOf(proposal);
    if (place === undefined) return;
    const { sink, now } = this.options;
    const cause = causeOf(traceparent);
    const times = { startMs: receivedAt, endMs: now() };
    sink.write({ ...place, ...times, name: 'proposal', attributes: this.about(proposal), ...(cause && { cause }) });
  }

  /** A batch was executed here, after these phases. */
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
      const place = this.placeOf(id);
      if (place !== undefined) this.tell(place, { ...this.about(id), ...about }, phases);
    }
  }

  private tell(root: SpanPlace, attributes: FinishedSpan['attributes'], phases: readonly TimedPhase[]): void {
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

  /** Of the proposal's first span; undefined for one that is not traced. */
  private placeOf(proposal: string): SpanPlace | undefined {
    const hex = hashed(`concordat trace ${this.options.swarmId} ${proposal}`);
    // The same for all members, whatever the time and whoever asks.
    if (Number.parseInt(hex.slice(0, 8), 16) >= this.options.ratio * 2 ** 32) return undefined;
    return { traceId: hex.slice(0, 32), spanId: hex.slice(32, 48) };
  }

  private spanOf({ traceId }: SpanPlace, name: string): string {
    return hashed(`${traceId} ${this.options.nodeId} ${name}`).slice(0, 16);
  }

  private about(proposal: string): FinishedSpan['attributes'] {
    return { 'concordat.proposal_id': proposal, 'concordat.node': this.options.nodeId };
  }
}

const hashed = (text: string): string => toHex(nativeHash(asciiBytes(text)));

/** Traces of proposals, and what takes them away; undefined where nobody asked for them. */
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
