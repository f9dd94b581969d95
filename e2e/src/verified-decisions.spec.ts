import { join } from 'node:path';
import { connect, JsonText, type SwarmClient, type WatchedBatch } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { concordat } from './testing/command-line';
import { LyingProxy } from './testing/lying-proxy';
import { printed } from './testing/python-package';
import { Swarm } from './testing/swarm';

const TRUE = 'pay-alice';
const FORGED = 'pay-mallory';
const IN_PYTHON = `
import sys
from concordat_client import Swarm, read
with Swarm(*sys.argv[3:], genesis=read(sys.argv[1])) as swarm:
    print(next(swarm.watch(after=int(sys.argv[2])))["decisions"][0]["value"])
`;

describe.each([
  { engine: 'pbft', protocol: 6 },
  { engine: 'hotstuff', protocol: 7 },
] as const)('decisions of a $engine swarm on protocol $protocol with one lying member', (options) => {
  let swarm: Swarm;
  let liar: LyingProxy;
  let genesisFile: string;
  let decided: { readonly proposalId: string; readonly sequence: number };
  const clients: SwarmClient[] = [];
  const urls = (): string[] => swarm.members.map(({ url }) => url);
  const liarFirst = (): string[] => [liar.url, ...urls().slice(1)];
  const forge = (answer: object): unknown => JSON.parse(JSON.stringify(answer).replaceAll(TRUE, FORGED));

  async function client(servers: string[]): Promise<SwarmClient> {
    const connected = await connect({ servers, genesis: genesisToJson(swarm.genesis) });
    clients.push(connected);
    return connected;
  }

  async function firstDecision(batches: AsyncIterable<WatchedBatch>): Promise<unknown> {
    for await (const { decisions } of batches) if (decisions.length > 0) return decisions[0];
    return undefined;
  }

  const command = (server: string, ...args: string[]): ReturnType<typeof concordat> =>
    concordat(...args, '--server', server, '--genesis', genesisFile);

  beforeAll(async () => {
    swarm = await Swarm.start(options);
    genesisFile = join(swarm.folder, 'genesis.json');
    liar = await LyingProxy.before(swarm.member(0).url);
    decided = await (await client(urls())).decide(TRUE);
  });
  beforeEach(() => void (liar.lie = forge));
  afterAll(async () => {
    await Promise.all(clients.map((each) => each.close()));
    liar.stop();
    await swarm.stop();
  });

  it.each([
    ['HTTP', liarFirst],
    ['NATS', () => [swarm.nats.url]],
  ])('are true in a watch over %s', async (_, servers) => {
    const batches = (await client(servers())).watch({ after: decided.sequence - 1 });
    expect(await firstDecision(batches)).toMatchObject({ value: TRUE, status: 'decided' });
  });

  it('are true in a watch of the Python client', async () => {
    const output = await printed('python3', '-c', IN_PYTHON, genesisFile, String(decided.sequence - 1), ...liarFirst());
    expect(output).toBe(`${TRUE}\n`);
  });

  it('arrive as verified events, from the next decision on', async () => {
    const agent = await client(urls());
    const text = '{ "exact": 1.10 }';
    let deciding: Promise<unknown> | undefined;
    for await (const event of agent.events(['decided'])) {
      deciding ??= agent.decide(new JsonText(text));
      if (!Array.isArray(event['decisions']) || event['decisions'].length === 0) continue;
      expect(event['decisions']).toMatchObject([{ value_text: text }]);
      break;
    }
    await deciding;
  });

  it('end a watch whose cursor the swarm has not reached', async () => {
    const watching = (await client(urls())).watch({ after: 1e9 }).next();
    await expect(watching).rejects.toMatchObject({ code: 'FUTURE_CURSOR' });
  });

  it('are true in `proposal get`', async () => {
    const { body } = await command(liar.url, 'proposal', 'get', decided.proposalId);
    expect(JSON.stringify(body)).not.toContain(FORGED);
    const honest = await command(swarm.member(1).url, 'proposal', 'get', decided.proposalId);
    expect(honest).toMatchObject({ exitCode: 0, body: { decided_value: TRUE } });
  });

  it.each([
    ['forges', forge],
    ['omits', (answer: object) => ({ ...answer, recent_decisions: [] })],
  ])('fail in `proposal history` if the member %s one', async (_, lie) => {
    const honest = await command(swarm.member(1).url, 'proposal', 'history');
    expect(honest.body['recent_decisions']).toContainEqual(expect.objectContaining({ decided_value: TRUE }));
    liar.lie = lie;
    expect((await command(liar.url, 'proposal', 'history')).body).toMatchObject({ error: { code: 'UNPROVEN' } });
  });

  it('fail in `decide` if the member returns the certificate of another value', async () => {
    expect(await command(liar.url, 'decide', 'first')).toMatchObject({ exitCode: 0, body: { decided_value: 'first' } });
    const { body: other } = await swarm.member(1).get(`/api/v1/consensus/${decided.proposalId}`);
    liar.lie = (answer, path) =>
      path.startsWith('/api/v1/propose') ? { ...answer, ...other, decided_value: 'second' } : answer;
    expect((await command(liar.url, 'decide', 'second')).body).toMatchObject({ error: { code: 'UNPROVEN' } });
  });
});
