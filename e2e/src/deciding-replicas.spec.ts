import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect } from '@concordat/client';
import { verifyDecision } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
import { type Agent, PartySwarm } from './restricted/party-swarm';
import { ROOT } from './testing/swarm';

const VALUES = 1_000;
const VALUES_PER_PROCESS = 250;
const REPLICAS = { a: 'cjs', b: 'cjs', c: 'cjs', d: 'py', e: 'py' };
const PYTHONPATH = join(ROOT, 'clients/python');

describe('replicas with the context of one admitted client, in a closed swarm', () => {
  let parties: PartySwarm;
  let agent: Agent;
  let context: string;

  beforeAll(async () => {
    parties = await PartySwarm.start({ timeouts: 'production' });
    agent = await parties.admit('node-0', 'billing', 'proposer');
    context = parties.writeContext(agent);
    await (await parties.connect()).clients.setAccess({ closed: true });
  });
  afterAll(() => parties.stop());

  /** Runs one process of a replica, and returns its last certificate. */
  async function runOnce(name: string, extension: string, first: number, end: number): Promise<unknown> {
    const program = [join(__dirname, `testing/deciding-replica.${extension}`), name, String(first), String(end)];
    const env = { ...process.env, PYTHONPATH, CONCORDAT_CONTEXT: context };
    const { stdout } = await promisify(execFile)(extension === 'py' ? 'python3' : process.execPath, program, { env });
    return JSON.parse(stdout);
  }

  it('each decide 1,000 values at the same time, once, across their restarts and that of a member', async () => {
    let onRestart = (): void => undefined;
    const restarted = new Promise<void>((resolve) => (onRestart = resolve));
    const running = Object.entries(REPLICAS).map(async ([name, extension]) => {
      for (let first = 0; first < VALUES; first += VALUES_PER_PROCESS) {
        const certificate = await runOnce(name, extension, first, first + VALUES_PER_PROCESS);
        expect(verifyDecision(certificate, parties.swarm.genesis, verifierPrimitives('ed25519'))).toMatchObject({
          signed_by: { kind: 'client', id: agent.id },
          metadata: { replica: name },
        });
        onRestart();
      }
    });
    const restarting = restarted.then(async () => {
      await parties.swarm.member(0).end('SIGKILL');
      parties.swarm.member(0).start();
    });
    await Promise.all([...running, restarting]);

    await agent.client.decide('end');
    const decided: unknown[] = [];
    for await (const { decisions } of agent.client.watch({ after: 0 })) {
      for (const { status, category, value } of decisions)
        if (status === 'decided' && category === 'general') decided.push(value);
      if (decided.at(-1) === 'end') break;
    }
    const expected = Object.keys(REPLICAS).flatMap((name) =>
      Array.from({ length: VALUES }, (_, at) => `${name}/${at}`),
    );
    expect(decided.slice(0, -1).sort()).toEqual(expected.sort());
  }, 600_000);

  it('decide nothing after the revocation of that client, also over NATS, where members check no access proof', async () => {
    const { genesis, nats, folder } = parties.swarm;
    const replica = await connect({ servers: nats.url, genesis: genesisToJson(genesis), keyFile: agent.keyFile });
    try {
      await replica.decide('before');
      await (await parties.connect(join(folder, 'node-0/key.json'))).clients.revoke(agent.id);
      await expect(replica.decide('after', { timeoutMs: 5_000 })).rejects.toThrow(/admission has ended|rejected/);
    } finally {
      await replica.close();
    }
  });
});
