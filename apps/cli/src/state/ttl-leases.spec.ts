import { type SwarmClient } from '@concordat/client';
import { LoneMember } from '@concordat/tooling/testing';
import { TtlLeases } from './ttl-leases';

const DAY_MS = 86_400_000;

describe('the leases that `state put --ttl` creates for expiring keys', () => {
  let member: LoneMember;
  let swarm: SwarmClient;
  let leases: TtlLeases;
  beforeEach(() => {
    member = new LoneMember();
    swarm = member.client();
    leases = new TtlLeases(swarm, 60_000);
  });

  const put = (key: string, ttlMs?: number): ReturnType<TtlLeases['write']> =>
    leases.write(key, ttlMs, (lease) => swarm.state.put(key, '', { lease }));
  const living = (): number[] => [...member.state.leases.keys()];

  it('do not accumulate: one lease remains after repeated, concurrent and rejected writes to the same key', async () => {
    await put('a', DAY_MS);
    await Promise.all([put('a', DAY_MS), put('a', 60_000), put('a', DAY_MS)]);
    const create = leases.write('a', DAY_MS, (lease) => swarm.state.create('a', '', { lease }));
    await expect(create).rejects.toMatchObject({ code: 'CONFLICT' });
    expect(living()).toEqual([member.state.get('a')?.lease]);
  });

  it('are revoked when the key is deleted or written without a TTL', async () => {
    for (const key of ['plain', 'deleted', 'many/1', 'many/2']) await put(key, DAY_MS);
    const kept = await put('kept', DAY_MS);
    await put('plain');
    await swarm.state.delete('deleted');
    await leases.release('deleted');
    expect(living()).toHaveLength(3);
    await swarm.state.deletePrefix('many/');
    await leases.releaseAll();
    expect([living(), member.state.get('plain')?.lease]).toEqual([[kept.lease], null]);
  });

  it('are freed if their keys were deleted, once the owning client reaches its lease quota', async () => {
    await member.operator.state.setLimits({ owner_leases: 2 });
    for (const key of ['a', 'b']) await put(key, DAY_MS);
    await expect(put('c', DAY_MS)).rejects.toMatchObject({ code: 'STATE_FULL' });
    await member.client().state.delete('a');
    await put('c', DAY_MS);
    expect(living()).toEqual(['b', 'c'].map((key) => member.state.get(key)?.lease));
  });

  it("are cleaned up without revoking an application's lease or a lease that another key uses", async () => {
    const own = await swarm.state.grant(DAY_MS);
    await swarm.state.put('a', '', { lease: own });
    const reused = await put('a', DAY_MS);
    await swarm.state.put('b', '', { lease: reused.lease });
    const last = await put('a', DAY_MS);
    await leases.releaseAll();
    expect(living()).toEqual([own, reused.lease, last.lease]);
  });

  it('are not revoked when one member falsely reports them as unused', async () => {
    const { lease = 0 } = await put('a', DAY_MS);
    const call = swarm.call.bind(swarm) as (...asked: unknown[]) => Promise<unknown>;
    const lying = (...asked: unknown[]): Promise<unknown> =>
      asked[0] === 'list_leases' ? Promise.resolve({ revision: 99, leases: [{ lease, attached: 1 }] }) : call(...asked);
    await new TtlLeases({ state: swarm.state, call: lying as SwarmClient['call'] }, 60_000).releaseAll();
    expect(living()).toEqual([lease]);
  });
});
