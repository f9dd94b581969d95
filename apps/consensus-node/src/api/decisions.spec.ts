import 'reflect-metadata';
import { JsonText } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { DecisionsApi } from './decisions-api';

describe('reading decisions after a cursor', () => {
  let member: FakeMember;
  let api: DecisionsApi;
  beforeEach(() => {
    member = new FakeMember();
    api = new DecisionsApi(member);
  });

  const propose = async (value: unknown): Promise<void> => {
    const fields = { category: 'general', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
    await member.gateway.propose({ ...fields, value: Buffer.from(JSON.stringify(value)), timeoutMs: 1_000 });
    await new Promise((resolved) => setImmediate(resolved));
  };
  const ask = { after: 0, limit: 1_000, wait_ms: 0 };

  it('returns decisions in order, with a cursor for the next page', async () => {
    for (const value of ['a', 'b', 'c']) await propose(value);
    const first = await api.read({ ...ask, limit: 2 });
    expect(first).toMatchObject({ cursor: 2, executed: 3, batches: [{ sequence: 1 }, { sequence: 2 }] });
    const second = await api.read({ ...ask, after: first.cursor });
    expect(second).toMatchObject({ cursor: 3, batches: [{ decisions: [{ value: new JsonText('"c"') }] }] });
    expect(await api.read({ ...ask, after: 3 })).toEqual({ cursor: 3, executed: 3, batches: [] });
  });

  it('waits up to wait_ms for a new decision', async () => {
    const waiting = api.read({ ...ask, wait_ms: 20_000 });
    await propose('late');
    expect(await waiting).toMatchObject({ cursor: 1, batches: [{ decisions: [{ value: new JsonText('"late"') }] }] });
    expect(await api.read({ ...ask, after: 1, wait_ms: 1 })).toMatchObject({ cursor: 1, batches: [] });
  });

  it('delivers a new decision to 500 long-polling readers without ever reading the store concurrently', async () => {
    const waiting = Array.from({ length: 500 }, () => api.read({ ...ask, wait_ms: 20_000 }));
    await propose('for all');
    for (const { cursor } of await Promise.all(waiting)) expect(cursor).toBe(1);
    expect(member.decisions.reads.most).toBe(1);
  });

  it('returns fewer decisions when they exceed the response size limit', async () => {
    for (let n = 0; n < 20; n++) await propose('x'.repeat(60_000));
    const { cursor, batches } = await api.read(ask);
    expect(cursor).toBe(batches.length);
    expect(cursor).toBeGreaterThan(5);
    expect(cursor).toBeLessThan(16);
  });

  it('fails with 410 for decisions that were pruned', async () => {
    await propose(1);
    const bounds = { ...member.state(), oldest: 5, executed: 9 };
    member.state = () => bounds as ReturnType<FakeMember['state']>;
    await expect(api.read(ask)).rejects.toMatchObject({ status: 410, details: { after: 0, oldest: 5 } });
  });
});
