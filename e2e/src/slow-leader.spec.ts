import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type SecurityEvent } from '@concordat/client';
import { until } from '@concordat/until';
import { Broker } from './testing/broker';
import { Link } from './testing/link';
import { Load } from './testing/load';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';

it("the incident-response service triggers a view change when the leader's network is delayed by 300 ms, and marks no member as Byzantine", async () => {
  const broker = await Broker.start();
  const link = await Link.open(broker.port);
  // Use a long timeout, so that the members do not replace the leader without the orchestrator. The monitor keeps
  // its production settings, for which the delay is too long.
  const swarm = await Swarm.start({
    timeouts: 'production',
    broker,
    natsUrls: [link.url],
    environment: { PHASE_TIMEOUT_MS: '60000' },
  });
  let load: Load | undefined;
  try {
    await swarm.startGuard('security-monitor');
    const orchestrator = await swarm.startGuard('orchestrator');
    expect(await swarm.leader(1)).toBe(0);
    link.delayMs = 300;
    load = new Load([swarm.member(2)], 1);
    await until('another member leads', async () => ((await swarm.leader(1)) === 0 ? undefined : true));
    const events = await until('the orchestrator tells what it did', async () => {
      const told = (await orchestrator.get('/api/v1/protection/events')).body['events'] as SecurityEvent[];
      return told.some(({ name }) => name === 'view-change') ? told : undefined;
    });
    expect(events.filter(({ proven }) => proven)).toEqual([]);
    expect((await swarm.member(1).get('/api/v1/health')).body['byzantine_nodes']).toEqual([]);
  } finally {
    await load?.stop();
    await swarm.stop();
    await link.close();
  }
});

it('a leader with a slow disk hands over after its term if all clients call it, which counts as no failure', async () => {
  const NODE_OPTIONS = `${process.env['NODE_OPTIONS'] ?? ''} --require "${join(__dirname, 'testing/slow-disk.cjs')}"`;
  const swarm = await Swarm.start({
    hosts: [{ environment: { NODE_OPTIONS } }],
    environment: { PHASE_TIMEOUT_MS: '1500' },
  });
  const leader = swarm.member(0);
  const load = new Load([leader]);
  try {
    writeFileSync(join(swarm.folder, leader.name, 'data', 'sync-delay'), '100');
    await until('another member leads', async () => ((await swarm.leader(1)) === 0 ? undefined : true), 60_000);
    expect(await metric(leader, 'consensus_views_left_total{reason="term"}')).toBe(1);
    for (const member of swarm.members) expect(await metric(member, 'byzantine_view_changes')).toBe(0);
  } finally {
    await load.stop();
    await swarm.stop();
  }
});
