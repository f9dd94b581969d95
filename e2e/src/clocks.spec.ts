import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { printed } from './testing/python-package';
import { ROOT, Swarm } from './testing/swarm';

const HOUR_MS = 3_600_000;
/** A Python program that proposes with a clock three hours ahead, and prints the resulting error. */
const AHEAD_IN_PYTHON = `
import json, sys, time
from concordat_client import Swarm, SwarmError
right = time.time
time.time = lambda: right() + 3 * 3600
try:
    Swarm(sys.argv[1], genesis=json.load(open(sys.argv[2]))).decide("ahead")
except SwarmError as refused:
    print(refused)
`;

describe('clock skew', () => {
  const clocks = mkdtempSync(join(tmpdir(), 'concordat-clocks-'));
  const set = (aheadMs: number, ...members: readonly number[]): void => {
    for (const index of members) writeFileSync(join(clocks, `node-${String(index)}`), String(aheadMs));
  };
  let swarm: Swarm;
  let agent: SwarmClient;
  /** Log time stays ahead in this suite, so no member becomes `healthy`. */
  const untilAllVote = (index: number): Promise<unknown> =>
    until(
      'all members vote',
      async () => (await swarm.member(index).get('/api/v1/cluster/status')).body['healthy_nodes'] === 4,
    );
  beforeAll(async () => {
    set(HOUR_MS, 0, 1, 2, 3);
    const preload = join(ROOT, 'e2e/src/testing/set-clock.cjs');
    swarm = await Swarm.start({
      timeouts: 'production',
      environment: { NODE_OPTIONS: `--require "${preload}"`, CLOCKS_FOLDER: clocks },
    });
    const genesis = genesisToJson(swarm.genesis);
    agent = await connect({ servers: swarm.members.map(({ url }) => url), genesis });
  });
  afterAll(async () => {
    await agent.close();
    await swarm.stop();
    rmSync(clocks, { recursive: true });
  });

  it("the swarm keeps deciding after all members' clocks are set back by one hour", async () => {
    await swarm.member(0).decide('while all clocks are ahead');
    set(0, 0, 1, 2, 3);
    await swarm.member(1).decide('after they were set right');
    expect((await agent.decide('signed by the right clock')).value).toBe('signed by the right clock');
    await swarm.member(2).end('SIGTERM');
    swarm.member(2).start();
    await untilAllVote(2);
    await swarm.member(2).decide('after a restart');
  });

  it("a proposal is decided if the client's clock is behind the members' time, but rejected if it is three hours ahead", async () => {
    const [server, genesis] = [swarm.member(0).url, join(swarm.folder, 'genesis.json')];
    expect(await printed('python3', '-m', 'concordat_client', 'decide', server, genesis, '"behind"')).toMatch(
      /: "behind"\n$/,
    );
    const told = /clock is \d+ s ahead of the members': correct it/;
    const clock = jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 3 * HOUR_MS);
    try {
      await expect(agent.decide('ahead')).rejects.toThrow(told);
    } finally {
      clock.mockRestore();
    }
    expect(await printed('python3', '-c', AHEAD_IN_PYTHON, server, genesis)).toMatch(told);
    expect((await agent.decide('after its clock was set right')).value).toBe('after its clock was set right');
  });

  it('a member whose clock is three hours ahead is reported as not voting, with the reason', async () => {
    set(3 * HOUR_MS, 3);
    await swarm.member(0).decide('without its vote');
    const why = 'its clock is 3 hours ahead of the others';
    const status = () => swarm.member(0).get('/api/v1/cluster/status');
    const seen = await until('the others know', async () => {
      const { body } = await status();
      return body['can_tolerate_more_failures'] === false ? body : undefined;
    });
    expect(seen).toMatchObject({ healthy_nodes: 3, consensus_possible: true });
    expect(seen['node_statuses']).toContainEqual(
      expect.objectContaining({ node_id: 'node-3', state: 'wrong-clock', not_voting_because: why }),
    );
    // Poll, because each member checks the clocks on its own schedule, and node-3 may notice later than the others.
    const readiness = await until('the member itself knows', async () => {
      const answer = await swarm.member(3).get('/readyz');
      return answer.status === 200 ? undefined : answer;
    });
    expect(readiness).toEqual({ status: 503, body: { ready: false, reasons: [why] } });
    expect(await swarm.member(3).decide('handed in there all the same')).toMatchObject({ status: 'decided' });
    swarm.member(1).freeze();
    await until('nobody promises decisions', async () => (await status()).body['consensus_possible'] === false);
    set(0, 3);
    await swarm.member(0).decide('with its vote');
    swarm.member(1).thaw();
    await Promise.all([0, 1, 2, 3].map(untilAllVote));
  });
});
