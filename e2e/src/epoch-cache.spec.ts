import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Changes } from './testing/changes';
import { CLI } from './testing/command-line';
import { ROOT, Swarm } from './testing/swarm';

const EPOCHS = 4;

let swarm: Swarm;
let url: string;
let genesis: string;
/** A proposal of epoch 1. */
let oldProposal = '';
let home: string;
let oldestAsked: number;

/** Forwards requests to a member, and notes from which epoch on the chain is requested. */
const proxy = createServer((incoming, outgoing) => {
  const target = new URL(incoming.url ?? '', swarm.member(0).url);
  if (target.pathname.endsWith('/epochs'))
    oldestAsked = Math.min(oldestAsked, Number(target.searchParams.get('after')));
  const forwarded = request(target, { method: incoming.method, headers: incoming.headers, agent: false }, (response) =>
    response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
  );
  incoming.pipe(forwarded).on('error', () => outgoing.destroy());
});

/** Runs a program, which must succeed. Returns the number of distinct epochs that it downloads. */
async function downloads([program = '', ...args]: readonly string[]): Promise<number> {
  oldestAsked = EPOCHS;
  const env = { ...process.env, HOME: home, PYTHONPATH: join(ROOT, 'clients/python') };
  await promisify(execFile)(program, args, { env });
  return EPOCHS - oldestAsked;
}

const command = (...args: string[]): string[] => [
  process.execPath,
  CLI,
  ...args,
  '--server',
  url,
  '--genesis',
  genesis,
];
const javaScript = (call: string): string[] => [
  ...[process.execPath, '-e'],
  `require(process.argv[1]).connect({ servers: '${url}', genesis: require(process.argv[2]) })
    .then((swarm) => swarm.${call}.then(() => swarm.close()))`,
  ...[join(ROOT, 'dist/client/index.cjs'), genesis],
];
const python = (call: string): string[] => [
  ...['python3', '-c'],
  `import sys, concordat_client as c\nwith c.Swarm('${url}', genesis=c.read(sys.argv[1])) as swarm: swarm.${call}`,
  genesis,
];

beforeAll(async () => {
  swarm = await Swarm.start({ checkpointInterval: 8 });
  genesis = join(swarm.folder, 'genesis.json');
  const member = swarm.member(0);
  const changes = new Changes(swarm);
  for (let count = 0; count < EPOCHS; count++) {
    await changes.ask(member, { kind: 'reputation', node_id: 'node-1', behavior_score: count % 2, reason: 'test' });
    oldProposal ||= String((await member.post('/api/v1/propose?wait=true', { value: 1 })).body['proposal_id']);
  }
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
});
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'home-'));
});
afterAll(() => Promise.all([once(proxy.close(), 'close'), swarm.stop()]));

describe('the second start in a swarm with several epochs', () => {
  it.each([
    ['JavaScript', javaScript],
    ['Python', python],
  ])('downloads two epochs in %s, unless a certificate is older', async (_, client) => {
    await Promise.all([1, 2, 3].map(() => downloads(client("state.get('a')"))));
    expect(readdirSync(join(home, '.cache/concordat/epochs'))).toHaveLength(1);
    expect(await downloads(client("state.put('a', '1')"))).toBe(2);
    expect(await downloads(client('decide(1)'))).toBe(2);
    expect(await downloads(client(`decision('${oldProposal}')`))).toBe(EPOCHS);
  });

  it('downloads two epochs in a command, but all in an audit', async () => {
    expect(await downloads(command('state', 'list'))).toBe(EPOCHS);
    expect(await downloads(command('state', 'list'))).toBe(2);
    expect(await downloads(command('guard', 'list'))).toBe(2);
    expect(await downloads(command('audit', 'epochs'))).toBe(EPOCHS);
    const { body } = await swarm.member(0).post('/api/v1/propose?wait=true', { value: 2 });
    writeFileSync(join(home, 'decision.json'), JSON.stringify(body['certificate']));
    expect(await downloads(command('verify', join(home, 'decision.json')))).toBe(EPOCHS);
  });
});
