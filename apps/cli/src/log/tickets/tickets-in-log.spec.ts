import { FakeLogger, LOGGER_GENESIS } from '../../testing/fake-logger';
import { parseLog } from '../open-log';
import { listOmissions } from './list-summary';
import { ticketsInLog } from './tickets-in-log';

/** Lists an export from which somebody has removed the archived entries, and their number. */
async function omissionsOf(logger: FakeLogger): Promise<string[]> {
  logger.pageLength = logger.texts.length;
  const server = await logger.listen();
  const page = await fetch(`${server.url}/api/v1/log/export`)
    .then((response) => response.json() as Promise<Record<string, unknown> & { from: number }>)
    .finally(() => server.close());
  const { format, swarm_id, head, appointment, receipts, from } = page;
  const header = JSON.stringify({ format, swarm_id, head, appointment, receipts });
  const log = parseLog('log', header, logger.texts.slice(from));
  return listOmissions(
    ticketsInLog(log, { genesis: LOGGER_GENESIS, across: {}, witnessed: undefined }, {}, () => undefined),
  );
}

it('a list from a whole log warns that archived tickets can be removed unnoticed', async () => {
  expect(await omissionsOf(new FakeLogger().append(3))).toEqual([]);
  expect(await omissionsOf(new FakeLogger().append(3).prune(2))).toEqual([expect.stringContaining('before entry 2')]);
});
