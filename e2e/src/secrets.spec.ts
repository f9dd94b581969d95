import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { changeRequest } from '@concordat/client';
import { readKeyFile } from '@concordat/crypto';
import { concordatIn } from './testing/command-line';
import { type Asked, LockedSwarm } from './testing/locked-swarm';
import { SWARM } from './testing/provisioned';
import { type Secret, secretsBelow, secretsIn, spellings } from './testing/secrets';

const PROPOSE = '/api/v1/propose?wait=true';
const TOKENS = ['token', 'unknown-token'].map((name): Secret => ({
  name,
  bytes: Buffer.from(randomBytes(24).toString('base64url')),
}));
const [TOKEN = '', UNKNOWN = ''] = TOKENS.map(({ bytes }) => bytes.toString());

const post = (token: string, body: string, more: Readonly<Record<string, string>> = {}): Asked => ({
  ...{ method: 'POST', body },
  headers: { 'content-type': 'application/json', authorization: `Bearer ${token}`, ...more },
});

describe('secret leaks', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-tokens-'));
  let swarm: LockedSwarm;

  beforeAll(async () => {
    const file = join(folder, 'tokens.json');
    const digest = createHash('sha256').update(TOKEN).digest('hex');
    writeFileSync(file, JSON.stringify([{ name: 'planner', role: 'operator', token_sha256: digest }]));
    swarm = await LockedSwarm.start({ API_TOKENS_FILE: file, LOG_LEVEL: 'trace' });
  });
  afterAll(async () => {
    await swarm.stop();
    rmSync(folder, { recursive: true });
  });

  const secrets = (): Secret[] => [...secretsBelow(swarm.provisioned.folder), ...TOKENS];

  it("the test's scanner finds every provisioned secret in each encoding", () => {
    const all = secrets();
    const names = ['node-0/key.json', 'node-0/nats.nk', 'node-0/tls-key.pem', 'orchestrator/key.json'];
    names.push('operator/operator.json', 'operator/nats-system.nk', 'authority/ca-key.pem', 'client/nats.nk');
    names.push('broker/tls-key.pem', 'data/memory-logger/log-key', 'token');
    expect(all.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
    for (const { name, bytes } of all)
      for (const spelling of spellings(bytes)) expect(secretsIn(`{"a":"${spelling}"}`, all)).toEqual([name]);
    const { bytes } = all[0]!;
    expect(secretsIn(`${JSON.stringify(bytes)} ${Buffer.from([1, ...bytes, 2]).toString('base64url')}`, all)).toEqual([
      all[0]!.name,
    ]);
    const pem = readFileSync(swarm.provisioned.file('node-0', 'tls-key.pem'), 'utf8');
    expect(secretsIn(JSON.stringify({ pem }), all)).toEqual(['node-0/tls-key.pem']);
  });

  it('no process logs a secret at trace level, even on invalid requests or a broker outage', async () => {
    const { provisioned } = swarm;
    const answers = async (status: number, path: string, asked: Asked): Promise<void> => {
      const answer = await swarm.ask('node-0', path, asked);
      expect([answer.text, answer.status]).toEqual([answer.text, status]);
    };
    await answers(200, PROPOSE, post(TOKEN, '{"value":"works"}'));
    await answers(401, PROPOSE, post(UNKNOWN, '{"value":1}'));
    await answers(400, PROPOSE, post(TOKEN, `{"value":1,"authorization":"Bearer ${TOKEN}"}`));
    await answers(400, PROPOSE, post(TOKEN, `{"token":"${TOKEN}`));
    await answers(404, `/api/v1/consensus/${TOKEN}?token=${TOKEN}`, post(TOKEN, '{}'));
    const { publicKey } = readKeyFile(provisioned.file('operator', 'operator.json'));
    const forged = changeRequest({ kind: 'leave', node_id: 'node-3', nonce: 1 }, [
      { publicKey, signature: new Uint8Array(64) },
    ]);
    await answers(403, forged.path, post(TOKEN, JSON.stringify(forged.body), forged.headers));
    const member = await provisioned.connect('node-0');
    member.publish(`bft.${SWARM}.consensus.node-0.prepare`, randomBytes(200));
    await member.flush();
    await member.close();

    await provisioned.stopBroker();
    await swarm.ready(503);
    await answers(503, PROPOSE, post(TOKEN, '{"value":"no broker"}'));
    await provisioned.restartBroker();
    await swarm.ready();
    const environment = { NODE_EXTRA_CA_CERTS: swarm.authority, CONCORDAT_TOKEN: TOKEN };
    const proposed = await concordatIn(
      environment,
      'proposal',
      'submit',
      '1',
      '--wait',
      '--unverified',
      '--server',
      swarm.urlOf('node-1'),
    );
    expect(proposed.exitCode).toBe(0);
    await Promise.all(swarm.processes.map((running) => running.end('SIGTERM')));

    for (const running of swarm.processes) {
      expect(running.log()).toContain('"level":"info"');
      expect([running.name, ...secretsIn(running.log(), secrets())]).toEqual([running.name]);
    }
    expect(provisioned.brokerLog).toContain('Server is ready');
    expect(secretsIn(`${provisioned.brokerLog}${JSON.stringify(proposed.body)}`, secrets())).toEqual([]);
  });
});
