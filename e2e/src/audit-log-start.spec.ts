import { until } from '@concordat/until';
import { Swarm } from './testing/swarm';

let swarm: Swarm;
afterEach(() => swarm.stop());

it('an audit logger started before the members logs their first decision without waiting for its next periodic contact with them', async () => {
  swarm = await Swarm.start({ nodes: 1 });
  const member = swarm.member(0);
  const { process: logger } = await swarm.createGuard('memory-logger', { HEAD_INTERVAL_MS: '3600000' });
  await member.end('SIGTERM');
  logger.start();
  await until('the logger finds no member', () => logger.log().includes('"task":"heads"'));
  member.start();
  await member.healthy();
  await member.decide('first');
  const size = await until('the log has an entry', async () => {
    const { body } = await logger.get('/api/v1/log/status');
    return body['size'] === 0 ? undefined : body['size'];
  });
  expect(size).toBeGreaterThan(0);
});
