import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, JsonText, type SwarmClient } from '@concordat/client';
import { connectBus, type NatsBus, startNatsServer } from '@concordat/nats';
import { genesisToJson, subjectsOf } from '@concordat/protocol';
import { until } from '@concordat/until';
import { WebSocket } from 'ws';
import { CLI, concordat } from './testing/command-line';
import { natsServerBinary, ROOT, Swarm } from './testing/swarm';
import { settledSequence } from './testing/swarm-checks';
import { REQUEST_TIMEOUT_MS } from './testing/timeouts';

const run = promisify(execFile);

/**
 * JSON texts for the tests. The two flags show whether JavaScript and Python, respectively, can parse the text without
 * losing information.
 */
const VALUES: readonly (readonly [text: string, inJavaScript: boolean, inPython: boolean])[] = [
  ['1700000000000000003', false, true],
  ['{ "b": 1,\n  "a": [1.0, 1E2, -0],\r\n\t"b": 2 }', false, false],
  ['1e999', false, false],
  ['0.1234567890123456789', false, false],
  ['"half an emoji: \\ud83d"', true, true],
  ['{"__proto__": {"a": 1}, "2": 0, "1": 0}', true, true],
  ['{"$base64url": "AA"}', true, true],
  ['"\\/ \u2028 \\u00e9 é \ufeff"', true, true],
];
const TEXTS = VALUES.map(([text]) => text);
/** All values in one array, for interfaces where each call is slow. */
const ALL = `[${TEXTS.join(' , ')}]`;

/**
 * A Python program that proposes each value. It then reads back all proposals, including those of other clients, and
 * prints their values.
 */
const IN_PYTHON = `
import json, sys
sys.path.insert(0, sys.argv[1])
from concordat_client import JsonText, Swarm
texts, last = json.loads(sys.argv[4]), int(sys.argv[5])
trusting = dict(genesis=json.load(open(sys.argv[3])))
told = lambda value: [value["value_text"], value["value_is_exact"]]
decided = {}
for trust in (trusting, dict(unverified=True)):
    swarm = Swarm(sys.argv[2], **trust)
    for text in texts:
        answer = swarm.decide(JsonText(text))
        decided[answer["proposal_id"]] = told(answer)
        assert told(swarm.decision(answer["proposal_id"])) == told(answer)
watched = {}
for batch in swarm.watch(after=0):
    watched.update((each["proposal_id"], told(each)) for each in batch["decisions"])
    if batch["cursor"] >= last and decided.keys() <= watched.keys():
        break
print(json.dumps([decided, watched]))
`;
type InPython = readonly [Record<string, [string, boolean]>, Record<string, [string, boolean]>];

describe('the exact JSON text of a value', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-values-'));
  let swarm: Swarm;
  let bus: NatsBus;
  let genesis: unknown;
  const clients: SwarmClient[] = [];
  /** The submitted text of each proposal, by proposal id. */
  const proposed = new Map<string, string>();
  const frames: string[] = [];
  let socket: WebSocket;

  beforeAll(async () => {
    // A store directory enables JetStream.
    const broker = await startNatsServer({ binary: natsServerBinary(), storeDir: folder });
    swarm = await Swarm.start({ broker, environment: { DECISION_STREAM_BYTES: String(16 * 1024 * 1024) } });
    genesis = genesisToJson(swarm.genesis);
    bus = await connectBus({ url: swarm.nats.url, name: 'values' });
    socket = new WebSocket(`${swarm.member(1).url.replace('http', 'ws')}/ws/values?events=decided&after=0`);
    socket.on('message', (data: Buffer) => frames.push(data.toString('utf8')));
    await new Promise((resolve) => socket.once('open', resolve));
  });
  afterAll(async () => {
    socket.terminate();
    await Promise.all(clients.map((client) => client.close()));
    await bus.close();
    await swarm.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const idIn = (answer: string): string => {
    const { status, proposal_id: id } = JSON.parse(answer) as Record<string, unknown>;
    if (status !== 'decided') throw new Error(`not decided: ${answer}`);
    return String(id);
  };
  const read = async (path: string): Promise<string> => (await fetch(`${swarm.member(2).url}/api/v1/${path}`)).text();
  const post = async (body: string): Promise<string> => {
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    return (await fetch(`${swarm.member(0).url}/api/v1/propose?wait=true`, init)).text();
  };
  const ask = async (verb: 'propose' | 'consensus' | 'decisions', question: string): Promise<string> => {
    const reply = await bus.request(subjectsOf('e2e').api(verb), Buffer.from(question), {
      timeoutMs: REQUEST_TIMEOUT_MS,
    });
    return Buffer.from(reply.bytes).toString('utf8');
  };
  const client = async (servers: string, trust: object): Promise<SwarmClient> => {
    const connected = await connect({ servers, swarm: 'e2e', ...trust });
    clients.push(connected);
    return connected;
  };
  const inFrame = async (text: string, index: number): Promise<string> => {
    socket.send(`{"type":"propose","request_id":${String(index)},"wait":true,"value":${text}}`);
    return until('an answer', () => frames.find((frame) => frame.endsWith(`,"request_id":${String(index)}}`)));
  };

  it.each<[string, (text: string, index: number) => Promise<string>]>([
    ['HTTP', (text) => post(`\ufeff{ "value" : ${text} , "metadata":{}}`)],
    ['NATS', (text) => ask('propose', `{"wait":true,"value":${text}}`)],
    ['a WebSocket', inFrame],
  ])('is preserved when proposed over %s', async (_, propose) => {
    for (const [index, text] of TEXTS.entries()) {
      const answer = await propose(text, index);
      expect(answer).toContain(`"decided_value":${text},`);
      proposed.set(idIn(answer), text);
    }
  });

  it.each([
    ['signs and verifies, over HTTP', () => client(swarm.member(0).url, { genesis })],
    ['signs and verifies, over NATS', () => client(swarm.nats.url, { genesis })],
    ['neither signs nor verifies', () => client(swarm.member(0).url, { unverified: true })],
  ])('is preserved when proposed by a client that %s', async (_, connected) => {
    const agent = await connected();
    for (const [text, isValueExact] of VALUES) {
      const decision = await agent.decide(new JsonText(` ${text}\n`));
      expect(decision).toMatchObject({ valueText: text, isValueExact });
      expect(JSON.stringify(decision.value)).toBe(JSON.stringify(JSON.parse(text)));
      proposed.set(decision.proposalId, text);
    }
  });

  it('is preserved when proposed and verified with the CLI', async () => {
    const server = ['--server', swarm.member(0).url, '--genesis', join(swarm.folder, 'genesis.json')];
    const file = join(swarm.folder, 'all.json');
    const shown = await run(process.execPath, [CLI, 'proposal', 'submit', ALL, ...server, '--cert', file]);
    // Invisible characters are printed as the equivalent JSON escapes.
    expect(shown.stdout).toContain(ALL.replace('\u2028', '\\u2028').replace('\ufeff', '\\ufeff'));
    const proof = await concordat('verify', file, '--genesis', join(swarm.folder, 'genesis.json'));
    expect(proof).toMatchObject({ exitCode: 0, body: { value_text: ALL } });
    const id = String(proof.body['proposal_id']);
    expect((await concordat('proposal', 'get', id, ...server)).body).toMatchObject({ value_text: ALL });
    proposed.set(id, ALL);
  });

  it('is returned unchanged by queries, events, streams and both clients', async () => {
    await settledSequence(swarm);
    const { executed } = JSON.parse(await read('decisions?after=9007199254740991')) as { readonly executed: number };
    const trusted = join(swarm.folder, 'genesis.json');
    writeFileSync(trusted, JSON.stringify(genesis));
    const told = [join(ROOT, 'clients/python'), swarm.member(3).url, trusted, JSON.stringify(TEXTS), String(executed)];
    const { stdout } = await run('python3', ['-c', IN_PYTHON, ...told]);
    const [decided, watched] = JSON.parse(stdout) as InPython;
    expect(Object.values(decided)).toEqual([...VALUES, ...VALUES].map(([text, , isExact]) => [text, isExact]));
    for (const [id, [text]] of Object.entries(decided)) proposed.set(id, text);

    const entries = [...proposed].map(
      ([id, text]) => `{"proposal_id":"${id}","status":"decided","category":"general","value":${text}}`,
    );
    const lacking = (all: string): string[] => entries.filter((entry) => !all.includes(entry));
    await until('all executed', async () => (lacking(await read('decisions?after=0')).length === 0 ? 1 : undefined));
    // Any member may respond over NATS.
    await settledSequence(swarm);
    expect(lacking(await ask('decisions', '{"after":0}'))).toEqual([]);
    await until('all events', () => (lacking(frames.join('\n')).length === 0 ? 1 : undefined));
    const consumer = await bus.connection.jetstream().consumers.get('decisions_e2e');
    let kept = '';
    await until('the copy of the broker', async () => {
      for await (const message of await consumer.fetch({ max_messages: 1_000, expires: 1_000 }))
        kept += message.string();
      return lacking(kept).length === 0 ? 1 : undefined;
    });

    const seen = new Map<string, string | undefined>();
    for await (const { decisions } of (await client(swarm.member(1).url, { genesis })).watch({ after: 0 })) {
      for (const { proposal_id: id, value_text: text } of decisions) seen.set(id, text);
      if ([...proposed.keys()].every((id) => seen.has(id))) break;
    }
    const [history, newest] = [await read('history?limit=100'), [...proposed].slice(-10)];
    for (const [id, text] of newest)
      expect(history).toContain(`"proposal_id":"${id}","category":"general","decided_value":${text},`);
    const { decisions: listed } = JSON.parse(await read('page')) as {
      readonly decisions: { readonly recent: unknown };
    };
    for (const [id, text] of newest)
      expect(listed.recent).toContainEqual(expect.objectContaining({ proposal_id: id, value: text }));
    for (const [id, text] of proposed) {
      expect([id, seen.get(id), watched[id]?.[0]]).toEqual([id, text, text]);
      expect(await read(`consensus/${id}`)).toContain(`"decided_value":${text},`);
    }
    expect(await ask('consensus', JSON.stringify({ proposal_id: newest[0]?.[0] }))).toContain(
      `"decided_value":${newest[0]?.[1] ?? ''},`,
    );
  });
});
