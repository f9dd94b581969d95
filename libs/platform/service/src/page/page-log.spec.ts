import { type PageAnswers } from './page-answers';
import { pageLogProof, searchPageLog } from './page-log';

const LOG = 'logger-b_restored_1';
const headOf = (size: number, log = LOG) => ({ log, size, root: 'r', sequence: 1 });

/** Asks for the proof of an entry in a log of 10 entries. The proof is the call that the logger received. */
function proofOf(index: number, heads: object[] | undefined) {
  const ask = (endpoint: string, request?: object, options?: { node?: string }) =>
    Promise.resolve(endpoint === 'log.status' ? { log: LOG, size: 10 } : { ...request, node: options?.node });
  const ofMembers = () => (heads ? Promise.resolve({ log_heads: heads }) : Promise.reject(new Error('no member')));
  return pageLogProof(ask, { ofMembers } as unknown as PageAnswers, { index });
}

it.each([
  ["the members' head, although the log has grown", 6, [headOf(3, 'logger-a'), headOf(7)], 7],
  ["the logger's head if the members' head ends before the entry", 7, [headOf(7)], 10],
  ["the logger's head if the log is shorter than the members' head", 3, [headOf(12)], 10],
  ["the logger's head if no member responds", 3, undefined, 10],
])('the logger that has reported its size proves an entry for %s', async (_, index, heads, size) => {
  expect((await proofOf(index, heads)).proof).toEqual({ index, size, node: 'logger-b' });
});

it('an entry after the end of the log is unknown', async () => {
  await expect(proofOf(10, [])).rejects.toMatchObject({ code: 'UNKNOWN_ENTRY' });
});

it.each([
  [new Error('no responders'), 'NO_LOGGER', 'no memory logger responds'],
  [{ status: 503, code: 'LOG_DAMAGED', message: 'log.entries: damaged', reason: 'damaged' }, 'LOG_DAMAGED', 'damaged'],
])('a search that fails with %j has the code %s', async (failure, code, message) => {
  const ask = jest.fn().mockRejectedValue(failure);
  await expect(searchPageLog(ask, { kind: 'all', limit: 1 })).rejects.toMatchObject({ status: 503, code, message });
});
