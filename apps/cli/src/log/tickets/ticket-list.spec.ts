import { LogChain, type LogHead, signHead } from '@concordat/audit-log';
import { EPOCH_CHAIN_FORMAT } from '@concordat/client/internal';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { appoint, signValue } from '@concordat/guards';
import { nodeId, swarmId } from '@concordat/protocol';
import { createGenesis, type HttpApi } from '@concordat/tooling';
import { listOmissions, listWarnings } from './list-summary';
import { checkList, fetchedValues } from './ticket-list';

const suite = signatureSuite('ed25519');
const { publicKey, privateKey } = suite.generate();
const signer = { publicKey, sign: suite.prepareSigner(privateKey) };
const members = [{ nodeId: nodeId('n0'), publicKey: suite.generate().publicKey }];
const genesis = createGenesis({ swarm: 'test', scheme: 'ed25519', members, operators: [publicKey] });
const id = swarmId(nativeHash, genesis);
const chain = new LogChain(nativeHash);
for (const from of [1, 2, 3, 4, 5]) chain.append({ kind: 'gap', from, through: from }, 0, false);
const headAt = (size: number): LogHead => ({ log: 'logger', size, root: chain.tree.root(size).toHex() });

/** The responses of a logger to all three operations, for an empty list of its first four entries. */
const respond = (_name: string, { from = 0, to = 0 } = {}) =>
  Promise.resolve({
    ...{ size: 4, audit_retention_days: 400, damage: null },
    head: signHead(id, headAt(4), signer),
    appointment: appoint(id, { nodeId: 'logger', role: 'memory-logger', publicKey, until: 1 }, signer),
    epochs: { format: EPOCH_CHAIN_FORMAT, swarm_id: id, changes: [] },
    page: signValue('log-tickets', id, { root: headAt(4).root, query: {}, from: 0, next: 4, indexes: [] }, signer),
    entries: [],
    proof: to === 0 ? [] : chain.tree.consistency(from, to).map((bytes) => bytes.toHex()),
  });
const api = { call: respond } as unknown as HttpApi;
const check = (head: LogHead, query = {}) =>
  checkList(fetchedValues(api, query), { genesis, across: {}, witnessed: () => [head] }, () => api);

it('a list is valid only if its log is consistent with the witnessed head', async () => {
  for (const size of [3, 4, 5]) {
    expect(await check(headAt(size))).toMatchObject({ witnessed: Math.min(size, 4) });
    await expect(check({ ...headAt(size), root: id })).rejects.toThrow('that the members witnessed');
  }
});

it('a list is invalid if the logger answers another query', async () => {
  await expect(check(headAt(4), { kind: 'pay' })).rejects.toThrow('another query');
});

it('a list of release 0.5.0 is valid, with a warning', async () => {
  expect(listWarnings(await check(headAt(4)), false)).toEqual([expect.stringContaining('0.5.0')]);
});

it.each([
  [{ behind: true }, 'may lack the newest tickets'],
  [{ upgraded_at: 1000 }, 'tickets from before 1970-01-01T00:00:01'],
])('a list with %j is incomplete', async (fields, text) => {
  expect(listOmissions({ ...(await check(headAt(4))), ...fields })).toContainEqual(expect.stringContaining(text));
});
