import { nativeHash } from '@concordat/crypto';
import { type SignedStatement } from '@concordat/evidence';
import { PayloadTooLargeError } from '@concordat/nats';
import {
  Committee,
  createEpochTable,
  digest,
  type EngineName,
  epoch,
  memberIndex,
  nodeId,
  PROTOCOL_VERSION,
  sequence,
  view,
} from '@concordat/protocol';
import { createMetrics } from '@concordat/telemetry';
import { HostTelemetry } from '../telemetry/host-telemetry';
import { blockOf } from '../testing/blocks';
import { dispatchHostEvents } from './host-events';

/** The broker's maximum payload size. */
const PAYLOAD_BYTES = 300;

function observing(engine: EngineName, protocol: number = PROTOCOL_VERSION) {
  const keys = [1, 2, 3, 4].map((byte) => new Uint8Array(32).fill(byte));
  const members = keys.map((publicKey, index) => ({ nodeId: nodeId(`n${index}`), publicKey }));
  const committee = new Committee(createEpochTable({ members, engine, protocol }), nativeHash);
  const lines: string[] = [];
  const events: string[] = [];
  const told: string[] = [];
  const clock = { ms: 0 };
  const write =
    (level: string) =>
    (fields: Readonly<Record<string, unknown>>, message: string): number =>
      lines.push(`${level} ${message} ${JSON.stringify(fields)}`);
  const logger = { info: write('info'), warn: write('warn'), error: write('error') };
  const metrics = createMetrics(undefined, { processMetrics: false });
  const monotonicMs = (): number => clock.ms;
  const telemetry = new HostTelemetry({
    metrics,
    logger,
    traces: undefined,
    monotonicMs,
    first: committee,
    committee: () => committee,
  });
  const tell = (name: string) => (): void => void told.push(name);
  const observer = dispatchHostEvents({
    nodeId: 'n1',
    swarm: 's',
    current: { committee, totals: { onCommitted: tell('totals'), onInstalled: tell('totals') } },
    telemetry,
    clocks: { onDecided: tell('clocks'), onRefusedTime: tell('clocks') },
    timeOrigin: { onExecuted: tell('time origin') },
    ballots: { wake: tell('ballots') },
    shared: { onExecuted: tell('shared state') },
    observers: { onExecuted: tell('observers') },
    readSigner: { onProgress: tell('reads') },
    gateway: { onCommitted: tell('gateway') },
    proposals: { onCommitted: tell('callers'), drop: tell('callers') },
    events: { onExecuted: tell('watchers'), onView: tell('view'), onProof: tell('proof') },
    stable: tell('stable'),
    epochBegan: tell('epoch'),
    halted: tell('halted'),
    bus: {
      maxPayloadBytes: PAYLOAD_BYTES,
      publish: (subject: string, bytes: Uint8Array) => {
        if (bytes.length > PAYLOAD_BYTES) throw new PayloadTooLargeError(bytes.length, PAYLOAD_BYTES);
        return events.push(`${subject} ${Buffer.from(bytes).toString()}`) > 0;
      },
    },
    logger,
  });
  return { observer, lines, events, told, clock, failedViews: telemetry.failedViews, metrics };
}

describe('a decided block', () => {
  it('reaches the state before the waiting callers, and the callers before the watchers', () => {
    const { observer, told } = observing('pbft');
    observer.committed?.(blockOf(1, view(0)), []);
    const state = ['clocks', 'time origin', 'totals', 'shared state', 'observers', 'reads'];
    expect(told).toEqual([...state, 'gateway', 'callers', 'watchers']);
  });
});

describe('view change telemetry', () => {
  it('with PBFT, logs and publishes every view change', () => {
    const { observer, lines, events } = observing('pbft');
    for (const at of [1, 2]) {
      observer.viewLeft?.(view(at - 1), 'timeout');
      observer.viewEntered?.(view(at), memberIndex(at));
    }
    expect(lines).toEqual([
      'warn left view {"view":0,"leader":"n0","reason":"timeout"}',
      'info entered view {"view":1,"leader":"n1"}',
      'warn left view {"view":1,"leader":"n1","reason":"timeout"}',
      'info entered view {"view":2,"leader":"n2"}',
    ]);
    expect(events).toEqual([
      'bft.s.event.view {"node_id":"n1","view":1,"leader_node":"n1"}',
      'bft.s.event.view {"node_id":"n1","view":2,"leader_node":"n2"}',
    ]);
  });

  it('with HotStuff, publishes and counts every failed view, but logs at most one per 10 s', async () => {
    const { observer, lines, events, clock, failedViews, metrics } = observing('hotstuff', 5);
    for (const [ms, failed] of [
      [0, 6],
      [250, 7],
      [9_000, 14],
      [10_500, 15],
    ] as const) {
      clock.ms = ms;
      observer.viewLeft?.(view(failed), 'timeout');
      observer.viewEntered?.(view(failed + 1), memberIndex(Math.floor((failed + 1) / 2) % 4));
    }
    expect(lines).toEqual([
      'warn left view {"view":6,"leader":"n3","reason":"timeout"}',
      'info entered view {"view":7,"leader":"n3"}',
      'warn left view {"view":15,"leader":"n3","reason":"timeout","unwritten":2}',
      'info entered view {"view":16,"leader":"n0","unwritten":2}',
    ]);
    expect(events).toHaveLength(4);
    const { body } = await metrics.scrape();
    expect(body).toMatch(/^byzantine_view_changes 4$/m);
    expect(body).toMatch(/^consensus_views_left_total\{reason="timeout"\} 4$/m);
    expect(failedViews).toMatchObject({ total: 4, sinceDecision: 4 });
  });

  it('resets the count of consecutive failed views at a decision', () => {
    const { observer, failedViews } = observing('hotstuff');
    observer.viewLeft?.(view(2), 'timeout');
    observer.viewEntered?.(view(4_096), memberIndex(1));
    expect(failedViews).toMatchObject({ total: 1, sinceDecision: 1 });
    observer.committed?.(blockOf(1, view(4_097)), []);
    expect(failedViews).toMatchObject({ total: 1, sinceDecision: 0 });
  });

  it.each([
    ['term', 0],
    ['timeout', 1],
  ] as const)('with long HotStuff terms, counts a view that ends for the reason %s as %i failures', (reason, total) => {
    const { observer, failedViews } = observing('hotstuff');
    observer.viewLeft?.(view(9), reason);
    observer.viewEntered?.(view(4_096), memberIndex(1));
    observer.committed?.(blockOf(1, view(4_097)), []);
    expect(failedViews).toMatchObject({ total, sinceDecision: 0 });
  });
});

describe("evidence that a member finds of a peer's misbehaviour", () => {
  const said = (letter: string, signatureBytes: number): SignedStatement => ({
    statement: {
      kind: 'commit',
      epoch: epoch(0),
      view: view(0),
      sequence: sequence(1),
      digest: digest(letter.repeat(64)),
      sender: memberIndex(2),
    },
    signature: new Uint8Array(signatureBytes),
  });

  it.each([
    ['is logged and published to subscribers', 64, ['bft.s.threat.n1.evidence']],
    ['does not crash the member if it is too large for the broker', 256, []],
  ])('%s', (_, signatureBytes, subjects) => {
    const { observer, lines, events, told } = observing('pbft');
    const [first, second] = [said('a', signatureBytes), said('b', signatureBytes)];
    observer.accused?.({ kind: 'equivocation', accused: memberIndex(2), first, second });
    const fields = { accused: 'n2', kind: 'equivocation', published: subjects.length > 0 };
    expect(lines).toEqual([`warn proof of misbehaviour ${JSON.stringify(fields)}`]);
    expect(events.map((event) => event.split(' ')[0])).toEqual(subjects);
    expect(told).toEqual(['proof']);
  });
});
