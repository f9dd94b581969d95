import { until } from '@concordat/until';
import { Broker } from './testing/broker';
import { Link } from './testing/link';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';

/** Longer than every view change may take, so that the members hear each other but decide nothing. */
const DELAY_MS = 4_000;

const contains = (body: unknown, text: string) => JSON.stringify(body).includes(text);

it('health, `why` and the metrics report a request that waits too long, until it is decided', async () => {
  const broker = await Broker.start();
  const link = await Link.open(broker.port);
  const swarm = await Swarm.start({
    timeouts: 'production',
    broker,
    natsUrls: Array<string>(4).fill(link.url),
    environment: { VIEW_CHANGE_TIMEOUT_MAX_MS: '3000' },
  });
  try {
    const member = swarm.member(1);
    const health = async () => (await member.get('/api/v1/health')).body;
    await member.decide('before');
    expect(await health()).toMatchObject({ oldest_waiting_ms: 0, problems: [] });

    link.delayMs = DELAY_MS;
    const id = String((await member.post('/api/v1/propose', { value: 1, timeout_ms: 60_000 })).body['proposal_id']);
    await Promise.all([
      until('health reports the wait', async () => {
        const { status, problems } = await health();
        return status === 'degraded' && contains(problems, 'slow_progress');
      }),
      until('`why` reports the wait', async () =>
        contains((await member.get(`/api/v1/why?proposal_id=${id}`)).body, 'Progress is slow'),
      ),
      until('the metrics report the wait', async () => {
        const limit = await metric(member, 'consensus_wait_limit_seconds');
        return (await metric(member, 'consensus_oldest_wait_seconds')) > limit;
      }),
    ]);

    link.delayMs = 0;
    await member.decided(id);
    await until('the member is healthy', async () => (await health())['status'] === 'healthy');
    expect(await health()).toMatchObject({ oldest_waiting_ms: 0, problems: [] });
  } finally {
    await swarm.stop();
    await link.close();
  }
});

// The monitor takes a delay of all members for distance. Here, the members keep a leader that has stopped.
it('the monitor reports a request that waits too long, and accuses no member of it', async () => {
  const swarm = await Swarm.start({ timeouts: 'production', environment: { PHASE_TIMEOUT_MS: '60000' } });
  try {
    const monitor = await swarm.startGuard('security-monitor');
    await swarm.member(0).end('SIGKILL');
    await swarm.member(1).post('/api/v1/propose', { value: 1, timeout_ms: 60_000 });
    const threat = await until('the monitor reports the wait', async () => {
      const suspected = (await monitor.get('/api/v1/threats')).body['suspected'] as object[];
      return suspected.find((each) => contains(each, 'the oldest request has waited'));
    });
    expect(threat).toMatchObject({ kind: 'slow-leader', level: 'low', members: [] });
  } finally {
    await swarm.stop();
  }
});
