import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type SwarmClient, type WatchedBatch } from '@concordat/client';
import { connectBus, READY_QUEUE } from '@concordat/nats';
import { genesisToJson } from '@concordat/protocol';
import { freePort } from './testing/free-port';
import { ROOT, Swarm } from './testing/swarm';

const run = promisify(execFile);
const PROPOSALS = 150;

describe('clients of a running swarm', () => {
  let swarm: Swarm;
  let genesis: unknown;
  const clients: SwarmClient[] = [];

  beforeAll(async () => {
    swarm = await Swarm.start({ timeouts: 'production' });
    genesis = genesisToJson(swarm.genesis);
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await swarm.stop();
  });

  const client = async (servers: string | string[]): Promise<SwarmClient> => {
    const connected = await connect({ servers, genesis });
    clients.push(connected);
    return connected;
  };
  const urls = (): string[] => swarm.members.map(({ url }) => url);

  it.each([
    ['HTTP', () => urls()],
    ['NATS', () => [swarm.nats.url]],
  ])(
    'see each proposal exactly once in the stream of decisions, even if the leader is killed (transport: %s)',
    async (way, servers) => {
      const [agent, watcher] = [await client(servers()), await client(servers())];
      const ended = new AbortController();
      const seen: WatchedBatch[] = [];
      const values = new Set<unknown>();
      const watching = (async () => {
        for await (const batch of watcher.watch({ after: 0, signal: ended.signal })) {
          seen.push(batch);
          for (const { value } of batch.decisions) values.add(value);
          if (Array.from({ length: PROPOSALS }, (_, n) => `${way} ${String(n)}`).every((value) => values.has(value)))
            break;
        }
      })();
      const { current_view: view, current_leader: leader } = await agent.status();
      const leading = swarm.members.find(({ name }) => name === leader) ?? swarm.member(view % 4);
      const decisions = Array.from({ length: PROPOSALS }, async (_, n) => {
        if (n === PROPOSALS / 2) await leading.end('SIGKILL');
        const decision = await agent.decide(`${way} ${String(n)}`);
        expect(decision.committedBy?.length).toBeGreaterThanOrEqual(3);
        return decision.sequence;
      });
      await Promise.all(decisions);
      await watching;
      leading.start();
      await leading.serving();
      expect(seen.map(({ cursor }) => cursor)).toEqual(seen.map((_, index) => index + 1));
      const told = seen
        .flatMap(({ decisions: all }) => all.map(({ value }) => value))
        .filter((value) => String(value).startsWith(way));
      expect(told).toHaveLength(PROPOSALS);
    },
  );

  it("get a decision even if a rogue subscriber joins the members' NATS queue group and discards the requests it receives", async () => {
    const thief = await connectBus({ url: swarm.nats.url, name: 'thief' });
    for (let times = 0; times < 1_000; times++)
      for (const verb of ['submit', 'consensus'])
        thief.subscribe(`bft.e2e.api.${verb}`, () => undefined, { queue: READY_QUEUE });
    await thief.flush();
    const agent = await client(swarm.nats.url);
    expect(await agent.decide('in spite of it')).toMatchObject({ value: 'in spite of it' });
    await thief.close();
  });

  it('vote in a poll with public votes, and all read the same outcome', async () => {
    const agents = await Promise.all(
      urls()
        .slice(0, 3)
        .map((url) => client(url)),
    );
    const asked = { question: 'Deploy?', voters: agents.map(({ publicKey }) => publicKey ?? ''), duration_ms: 600_000 };
    const ballot = await agents[0]!.ballots.open({ ...asked, secrecy: 'open', rule: 'two_thirds' });
    await swarm.decideEverywhere('catch up');
    for (const [at, choice] of ['approve', 'approve', 'reject'].entries())
      await agents[at]!.ballots.vote(ballot, choice, { open: true, reason: `agent ${String(at)}` });
    for (const { outcome, votes } of await Promise.all(agents.map((agent) => agent.ballots.outcome(ballot)))) {
      expect(outcome).toEqual({ status: 'approved' });
      expect(votes?.map(({ reason }) => reason)).toEqual(['agent 0', 'agent 1', 'agent 2']);
    }
    await expect(agents[0]!.ballots.vote('node-0:0:99999', 'approve')).rejects.toMatchObject({
      code: 'UNKNOWN_BALLOT',
    });
  });

  it('get a value decided with the command of the Python client', async () => {
    const args = ['decide', urls()[0] ?? '', join(swarm.folder, 'genesis.json'), '{"from":"Python","é":[1]}'];
    const { stdout } = await run('python3', ['-m', 'concordat_client', ...args], { cwd: join(ROOT, 'clients/python') });
    expect(stdout).toMatch(/^[\w-]{43}:\d+: \{"from":"Python","é":\[1\]\}\n$/);
  });

  it('get decisions from forked Python processes, and ignore http_proxy when they connect to a member on localhost', async () => {
    const environment = {
      ...process.env,
      PYTHONPATH: join(ROOT, 'clients/python'),
      http_proxy: `http://127.0.0.1:${String(await freePort())}`,
      no_proxy: '',
    };
    const script = join(__dirname, 'testing/forked-workers.py');
    const { stdout } = await run('python3', [script, `${urls()[0] ?? ''}/`, join(swarm.folder, 'genesis.json')], {
      env: environment,
    });
    expect(JSON.parse(stdout)).toEqual({ ended: [0, 0, 0], decided: ['first', 'last'] });
  });

  it('decide in turns with one key', async () => {
    const privateKey = new Uint8Array(32).fill(7);
    const replica = () => connect({ servers: urls(), genesis, privateKey });
    const [older, newer] = [await replica(), await replica()];
    clients.push(older, newer);
    for (const [turn, each] of [older, newer, older].entries()) expect((await each.decide(turn)).value).toBe(turn);
  });
});
