import { CliError, EXIT, HttpApi } from '@concordat/tooling';
import { wholeAnswer } from '@concordat/tooling/testing';
import { fetchLog } from './fetch-log';
import { askWitnesses } from './witnesses';

/** Returns a client for which the test replaces `call`, so it contacts no server. */
const unusedApi = (): HttpApi => new HttpApi('no address');

it('downloading the audit log fails when the pagination cursor does not advance', async () => {
  const api = unusedApi();
  const page = { ...(wholeAnswer('GET /api/v1/log/export', {}) as object), entries: [{}], next: 1 };
  const call = jest.spyOn(api, 'call').mockRejectedValue(new Error('it asks on and on'));
  for (let times = 0; times < 5; times++) call.mockResolvedValueOnce(page as never);
  await expect(fetchLog(api)).rejects.toThrow('does not advance');
});

it("asking members for the audit log's recorded checkpoint returns the one that f + 1 members report, even if another member fails", async () => {
  const failing = unusedApi();
  jest.spyOn(failing, 'call').mockRejectedValue(new CliError(EXIT.unreachable, 'UNREACHABLE', 'no response.'));
  const honest = unusedApi();
  const head = { log: 'logger', size: 3, root: 'r' };
  jest.spyOn(honest, 'call').mockResolvedValue({ log_heads: [head] } as never);
  expect((await askWitnesses([failing, honest, honest], 1))('logger')).toEqual([head]);
  const tooFew = await askWitnesses([failing, honest], 1);
  expect(() => tooFew('logger')).toThrow('no response');
});
