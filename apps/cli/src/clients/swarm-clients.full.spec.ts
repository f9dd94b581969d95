import { signatureSuite } from '@concordat/crypto';
import { CLIENT_BOUNDS } from '@concordat/shared-state';
import { LoneMember } from '@concordat/tooling/testing';

describe('the client library for admitted clients', () => {
  it('lists and looks up more clients than one request holds', async () => {
    const member = new LoneMember();
    const names = Array.from({ length: CLIENT_BOUNDS.listed + 1 }, (_, index) => `agent-${1000 + index}`);
    const admitted = await Promise.all(names.map((name) => member.admit(name)));
    const { clients } = member.operator;
    expect(await clients.list()).toEqual(admitted);
    expect(await clients.getMany(['n0/absent', ...admitted.map(({ id }) => id)])).toEqual([null, ...admitted]);
  });

  it('frees a revoked client in several steps, and adds up their counts', async () => {
    const member = new LoneMember();
    const { id } = await member.admit('agent');
    const { clients, state } = member.operator;
    const batchOf = (batch: number) =>
      Array.from({ length: 16 }, (_, index) => ({ op: 'put', key: `~${id}/${batch}/${index}`, value: '' }) as const);
    for (let batch = 0; batch < 750; batch++) await state.txn({ then: batchOf(batch) });
    await clients.revoke(id);
    expect(await clients.free(id)).toMatchObject({ keys: 12_000, kept_keys: 0 });
    expect(member.state.usage.keys).toBe(0);
  });

  it.each([6, 7])('deletes a shared key in protocol %i only with deleteShared', async (protocol) => {
    const member = new LoneMember(protocol);
    const { clients, state } = member.operator;
    const revokedWriterOf = async (name: string): Promise<string> => {
      const keys = signatureSuite('ed25519').generate();
      const { id } = await member.admit(name, 'proposer', keys);
      await member.client(keys.privateKey).state.put(name, 'shared');
      return (await clients.revoke(id)).id;
    };
    const outcome = await clients.free(await revokedWriterOf('kept')).then(JSON.stringify, String);
    expect(outcome).toContain(protocol === 6 ? 'pass --delete-shared' : '"kept_keys":1');
    await clients.free(await revokedWriterOf('deleted'), { deleteShared: true });
    expect([await state.get('kept'), await state.get('deleted')]).toMatchObject([
      { entry: { value: 'shared' } },
      { entry: null },
    ]);
  });
});
