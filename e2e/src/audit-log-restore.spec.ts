import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { AnswerOf } from '@concordat/api';
import { until } from '@concordat/until';
import { sequenceOf } from './testing/certificates';
import { concordat } from './testing/command-line';
import { Swarm } from './testing/swarm';

type Status = AnswerOf<'get_log_status'>;

let swarm: Swarm;
afterEach(() => swarm.stop());

it('the audit log records that entries were lost each time it is restored from an outdated export', async () => {
  swarm = await Swarm.start({ nodes: 1 });
  const { process: logger } = await swarm.createGuard('memory-logger', { HEAD_INTERVAL_MS: '100' }, 'logger');
  const file = (name: string): string => join(swarm.folder, name);
  const genesis = ['--genesis', file('genesis.json')];
  const log = (...args: string[]) =>
    concordat('audit', 'log', ...args, ...genesis, '--server', logger.url, '--witness', swarm.member(0).url);
  const statusWhen = (what: string, holds: (status: Status) => boolean): Promise<Status> =>
    until(what, async () => {
      const status = (await logger.get('/api/v1/log/status')).body as Status;
      return holds(status) ? status : undefined;
    });
  const logDecision = async (): Promise<Status> => {
    const decided = sequenceOf(await swarm.member(0).decide('value'));
    return statusWhen(
      'the decision is witnessed',
      ({ sequence, size, witnessed }) => sequence >= decided && witnessed?.size === size,
    );
  };

  logger.start();
  const exported = await logDecision();
  expect(await log('export', file('log.json'))).toMatchObject({ exitCode: 0 });
  let last = await logDecision();
  const gaps: object[] = [];
  for (const restores of [1, 2]) {
    gaps.push({ index: exported.size + gaps.length, log: last.log, size: last.size, root: last.root });
    await logger.end('SIGKILL');
    rmSync(file('logger/data'), { recursive: true });
    expect(await log('import', file('log.json'), '--data', file('logger/data'))).toMatchObject({ exitCode: 0 });
    logger.start();
    last = await logDecision();
    expect(await log('verify', '--earlier', file('log.json'))).toMatchObject({
      exitCode: 7,
      body: { restores, gaps },
    });
  }

  await logger.end('SIGKILL');
  logger.start();
  // The log has all five decisions, because the logger has fetched the lost ones again.
  expect(await logDecision()).toMatchObject({ status: 'healthy', log: 'logger_restored_2', size: 5 + gaps.length });
});
