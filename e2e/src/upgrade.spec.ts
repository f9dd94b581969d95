import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { PROTOCOL_VERSION } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { concordat } from './testing/command-line';
import { DirectLoad } from './testing/direct-load';
import { expectAllThere } from './testing/load';
import { ready } from './testing/readiness';
import { ROOT, Swarm, type MemberProcess } from './testing/swarm';

const NEXT = PROTOCOL_VERSION + 1;
/** A build of the code under test that also supports the next protocol version. */
const NEXT_RELEASE = join(ROOT, 'dist/apps/consensus-node-next/main.cjs');

describe('a swarm whose members are upgraded to a newer protocol one by one', () => {
  let swarm: Swarm;
  let load: DirectLoad | undefined;
  beforeAll(async () => {
    execFileSync(process.execPath, [join(ROOT, 'e2e/next-release.mjs')]);
    swarm = await Swarm.start();
  });
  afterAll(async () => {
    await load?.stop();
    await swarm.stop();
  });

  const restart = async (member: MemberProcess, program?: string): Promise<void> => {
    await member.end('SIGTERM');
    member.install(program);
    member.start();
    await ready(member);
  };
  const announce = ({ url }: MemberProcess) =>
    concordat('member', 'upgrade', '--server', url, '--genesis', join(swarm.folder, 'genesis.json'));
  /** Returns the protocol version in effect: the lowest version in the list of members that `member` reports. */
  const followed = async (member: MemberProcess): Promise<number> => {
    const { body } = await member.get('/api/v1/cluster/status');
    return Math.min(...(body['node_statuses'] as { protocol: number }[]).map(({ protocol }) => protocol));
  };

  it("keeps deciding with the old protocol as long as the last member's upgrade has not been announced to the swarm", async () => {
    load = new DirectLoad(swarm.members, 2);
    const last = swarm.member(3);
    for (const member of swarm.members) {
      await load.more();
      await restart(member, NEXT_RELEASE);
      await swarm.decideEverywhere('catch up');
      if (member !== last) expect(await announce(member)).toMatchObject({ exitCode: 0, body: { status: 'effective' } });
    }
    expect(await followed(last)).toBe(PROTOCOL_VERSION);
    await load.more();
    // A member whose upgrade has not been announced can be rolled back.
    await restart(last);
    await load.more();
    await load.stop();
    expect(load.unanswered).toEqual([]);
    expect(swarm.members.map(({ unexpectedExits }) => unexpectedExits)).toEqual([[], [], [], []]);
    for (const member of swarm.members) await expectAllThere(member, load.acknowledged);
  });

  it('makes a member that still runs the old release exit when the new protocol takes effect, and readmits it once upgraded', async () => {
    const [first, last] = [swarm.member(0), swarm.member(3)];
    const validator = await swarm.startValidator();
    // Simulate an operator's mistake: announce an upgrade for a member that still runs the old release.
    const mistaken = { kind: 'upgrade', node_id: last.name, protocol: NEXT } as const;
    const changes = new Changes(swarm, [swarm.operator], Date.now());
    // A second member is rolled back, so the protocol that it has recorded must not count.
    await restart(swarm.member(1));
    const rolledBack = (name: string) =>
      expect.stringContaining(
        `${name} runs a release that supports only protocol ${String(PROTOCOL_VERSION)}`,
      ) as string;
    expect(await changes.ask(first, mistaken)).toMatchObject({
      status: 409,
      body: { error: { code: 'WOULD_LOSE_QUORUM', message: rolledBack('node-1') } },
    });
    await restart(swarm.member(1), NEXT_RELEASE);
    expect(await changes.ask(first, mistaken)).toMatchObject({
      status: 200,
      body: { status: 'effective', warning: rolledBack(last.name) },
    });
    await until('the old release stops', () => last.unexpectedExits.length === 1);
    last.start();
    await until('it does not start either', () => last.unexpectedExits.length === 2);
    const why = `follows protocol ${String(NEXT)}, but this release supports only protocols up to ${String(PROTOCOL_VERSION)}`;
    expect(last.log().split(why)).toHaveLength(3);

    expect(await followed(first)).toBe(NEXT);
    const { proposal_id: id } = await first.decide('by the new rules');
    await restart(last, NEXT_RELEASE);
    expect(await last.decided(id)).toMatchObject({ decided_value: 'by the new rules' });
    await last.decide('all four again');
    for (const { url } of [first, last, validator])
      expect(await (await fetch(`${url}/api/v1/evidence`)).json()).toEqual({ evidence: [], next: null });
  });
});
