import { RecordedSwarm } from '@concordat/recovery/testing';
import { CliError, EXIT, HttpApi } from '@concordat/tooling';
import { askWitnesses, witnessesIn } from './witnesses';

const { table } = new RecordedSwarm().genesis;
const context = {
  servers: ['https://localhost'],
  members: ['n0', 'n1', 'departed'].map((nodeId) => ({ nodeId, url: `https://${nodeId}` })),
};

describe("the audit log's witnesses in a context", () => {
  it('are its current members, each under one address', () => {
    expect(witnessesIn(context, 1, table)).toEqual(['https://n0', 'https://n1']);
  });

  it('are its servers, if it lists at most f members and more than f servers', () => {
    const { servers } = context;
    expect(witnessesIn({ servers }, 1, table)).toBeUndefined();
    expect(witnessesIn({ servers }, 0, table)).toEqual(servers);
  });
});

/** Returns a client for which the test replaces `call`, so it contacts no server. */
const unusedApi = (): HttpApi => new HttpApi('no address');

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
