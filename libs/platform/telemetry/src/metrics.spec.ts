import { MESSAGE_KINDS, REJECTION_CODES } from '@concordat/protocol';
import { FAILURES } from '@concordat/shared-state';
import { register, Registry } from 'prom-client';
import { PROCESS_METRICS } from './meters';
import { createMetrics, MEMBER_STATES, PHASES, VIEW_END_REASONS } from './metrics';

/** Returns the series of one metric as `labels value`, without histogram buckets. */
const series = (body: string, name: string): string[] =>
  body
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `))
    .map((line) => line.slice(name.length).trim());

const node = () => createMetrics(new Registry(), { processMetrics: false });
const zeros = (label: string, values: readonly string[]): string[] => values.map((value) => `{${label}="${value}"} 0`);

describe("a member's Prometheus metrics registry", () => {
  it.each([
    { name: 'byzantine_consensus_rounds', expected: ['0'] },
    { name: 'byzantine_detections', expected: zeros('kind', ['equivocation', 'contradictory-new-view']) },
    { name: 'byzantine_view_changes', expected: ['0'] },
    { name: 'consensus_views_left_total', expected: zeros('reason', VIEW_END_REASONS) },
    { name: 'consensus_latency_ms_count', expected: ['0'] },
    { name: 'consensus_phase_duration_seconds_count', expected: zeros('phase', PHASES) },
    { name: 'consensus_rejections_total', expected: zeros('code', REJECTION_CODES) },
    { name: 'consensus_messages_received_total', expected: zeros('kind', Object.keys(MESSAGE_KINDS)) },
    { name: 'consensus_messages_sent_total', expected: zeros('kind', Object.keys(MESSAGE_KINDS)) },
    { name: 'consensus_received_bytes_total', expected: zeros('kind', Object.keys(MESSAGE_KINDS)) },
    { name: 'consensus_sent_bytes_total', expected: zeros('kind', Object.keys(MESSAGE_KINDS)) },
    {
      name: 'consensus_requests_total',
      expected: zeros('outcome', ['decided', 'duplicate', 'expired', 'refused', 'invalid']),
    },
    { name: 'consensus_inbox_overflows_total', expected: zeros('lane', ['consensus', 'client']) },
    { name: 'consensus_pool_requests', expected: ['0'] },
    { name: 'consensus_pool_used_ratio', expected: ['0'] },
    { name: 'consensus_pipeline_sequences', expected: ['0'] },
    { name: 'consensus_inbox_events', expected: ['0'] },
    { name: 'consensus_engine', expected: zeros('engine', ['pbft', 'hotstuff']) },
    { name: 'consensus_ready', expected: ['0'] },
    { name: 'consensus_leads', expected: ['0'] },
    { name: 'consensus_members', expected: zeros('state', MEMBER_STATES) },
    { name: 'consensus_fault_margin', expected: ['0'] },
    { name: 'consensus_behind_sequences', expected: ['0'] },
    { name: 'consensus_batch_requests_count', expected: ['0'] },
    { name: 'storage_fsync_duration_seconds_count', expected: ['0'] },
    { name: 'consensus_view', expected: ['0'] },
    { name: 'consensus_executed_sequence', expected: ['0'] },
    { name: 'consensus_stable_sequence', expected: ['0'] },
    { name: 'consensus_oldest_sequence', expected: ['0'] },
    { name: 'consensus_epoch', expected: ['0'] },
    { name: 'consensus_epoch_change_seconds_count', expected: ['0'] },
    { name: 'consensus_snapshots_installed_total', expected: ['0'] },
    { name: 'consensus_gap_sequences_total', expected: ['0'] },
    { name: 'consensus_snapshot_chunks', expected: ['0'] },
    { name: 'consensus_snapshot_chunks_in_all', expected: ['0'] },
    { name: 'swarm_key_faults_total', expected: zeros('part', ['dealing', 'signature']) },
    { name: 'swarm_key_seconds', expected: ['0'] },
    { name: 'ballots', expected: zeros('stage', ['key_being_made', 'open', 'closed', 'tallied']) },
    { name: 'ballot_faults_total', expected: zeros('part', ['dealing', 'vote']) },
    { name: 'ballot_key_seconds', expected: ['0'] },
    { name: 'tls_certificate_end_timestamp_seconds', expected: zeros('use', ['http', 'nats', 'nats_ca', 'broker']) },
    {
      name: 'state_requests_total',
      expected: zeros('result', ['ok', ...Object.keys(FAILURES)]),
    },
    { name: 'state_leases_expired_total', expected: ['0'] },
    { name: 'state_used_ratio', expected: zeros('limit', ['bytes', 'keys', 'leases']) },
    { name: 'tickets_open', expected: zeros('state', ['asked', 'granted', 'started', 'unsure']) },
    {
      name: 'tickets_ended_total',
      expected: zeros('state', ['refused', 'revoked', 'lapsed', 'done', 'failed', 'no_effect']),
    },
    { name: 'tickets_oldest_asked_seconds', expected: ['0'] },
    { name: 'ticket_halts', expected: zeros('scope', ['all', 'kind', 'agent']) },
    { name: 'bus_connected', expected: ['0'] },
    { name: 'bus_reconnects_total', expected: ['0'] },
    { name: 'bus_dropped_messages_total', expected: zeros('reason', ['disconnected', 'overflow']) },
  ])('exports $name as 0 at startup', async ({ name, expected }) => {
    const { body } = await node().scrape();
    expect(series(body, name)).toEqual(expected);
  });

  it('documents every metric', async () => {
    const described = await node().registry.getMetricsAsJSON();
    expect(described).toHaveLength(88);
    for (const { help } of described) expect(help).toMatch(/^[A-Z].*\.$/);
  });

  it('adds a counter increment only to the series with the label that the caller passed', async () => {
    const metrics = node();
    metrics.consensusRounds.inc(3);
    metrics.rejections.inc('bad_signature');
    metrics.messagesReceived.inc('prePrepare');
    metrics.bytesReceived.inc('prePrepare', 117);
    const { body, contentType } = await metrics.scrape();
    expect(contentType).toContain('text/plain');
    expect(series(body, 'byzantine_consensus_rounds')).toEqual(['3']);
    expect(series(body, 'consensus_rejections_total').filter((line) => !line.endsWith(' 0'))).toEqual([
      '{code="bad_signature"} 1',
    ]);
    expect(series(body, 'consensus_messages_received_total')).toContain('{kind="prePrepare"} 1');
    expect(series(body, 'consensus_received_bytes_total')).toContain('{kind="prePrepare"} 117');
  });

  it('sorts latencies from 1 ms to 10 s into buckets', async () => {
    const metrics = node();
    for (const latencyMs of [0.8, 2.1, 9_999, 60_000]) metrics.latencyMs.observe(latencyMs);
    const { body } = await metrics.scrape();
    const bucket = (le: string): string[] =>
      series(body, 'consensus_latency_ms_bucket').filter((line) => line.includes(`"${le}"`));
    expect(['1', '2', '3', '10000', '+Inf'].flatMap(bucket)).toEqual([
      '{le="1"} 1',
      '{le="2"} 1',
      '{le="3"} 2',
      '{le="10000"} 3',
      '{le="+Inf"} 4',
    ]);
  });

  it('exports up-to-date message bus statistics, such as dropped messages, on every scrape', async () => {
    const metrics = node();
    let drops = 5;
    const stats = () => ({ droppedDisconnected: drops, droppedOverflow: 0, reconnects: 2 });
    metrics.bus.follow({ status: () => 'connected', stats });
    const reading = async () => series((await metrics.scrape()).body, 'bus_dropped_messages_total')[0];
    expect(await reading()).toBe('{reason="disconnected"} 5');
    drops = 9;
    expect(await reading()).toBe('{reason="disconnected"} 9');
    const { body } = await metrics.scrape();
    expect(['bus_connected', 'bus_reconnects_total'].flatMap((name) => series(body, name))).toEqual(['1', '2']);
  });

  it('keeps the metrics of two nodes in one process separate, and out of the global registry', async () => {
    const [a, b] = [node(), createMetrics(new Registry(), { detectionKinds: ['replay'], processMetrics: false })];
    a.consensusRounds.inc();
    b.detections.inc('replay', 2);
    const [ofA, ofB] = [(await a.scrape()).body, (await b.scrape()).body];
    expect([series(ofA, 'byzantine_consensus_rounds'), series(ofB, 'byzantine_consensus_rounds')]).toEqual([
      ['1'],
      ['0'],
    ]);
    expect(series(ofB, 'byzantine_detections')).toEqual(['{kind="replay"} 2']);
    expect(register.getMetricsAsArray()).toEqual([]);
  });

  it('exports only event loop lag, memory and CPU as process metrics', async () => {
    const metrics = createMetrics();
    const { body } = await metrics.scrape();
    const own = metrics.registry.getMetricsAsArray().filter(({ name }) => /^(process|nodejs)_/.test(name));
    expect(own.map(({ name }) => name).sort()).toEqual([...PROCESS_METRICS].sort());
    for (const name of [
      'nodejs_eventloop_lag_p99_seconds',
      'process_resident_memory_bytes',
      'process_cpu_seconds_total',
    ]) {
      expect(series(body, name)).toHaveLength(1);
    }
  });
});
