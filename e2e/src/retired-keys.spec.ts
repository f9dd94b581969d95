import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type ConnectOptions, StateError, type SwarmClient, UnreachableError } from '@concordat/client';
import { createKeyFile, readKeyFile } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { OldMemberProxy } from './testing/old-member-proxy';
import { ROOT, Swarm } from './testing/swarm';

const run = promisify(execFile);
const PATIENT_MS = 60_000;
/** A short timeout, for calls that are expected to time out. */
const BRIEF_MS = 700;
/**
 * The correct results of three calls: reading a stored key, acquiring a lock that is already held, and starting a
 * ticket that does not exist.
 */
const TRUTH = ['true', 'LOCK_TIMEOUT', 'UNKNOWN_TICKET'];
const NO_ANSWER: unknown = expect.stringMatching(/^(UNREACHABLE|UNKNOWN_OUTCOME)$/);

describe("when a Byzantine member forges responses with its own key and another member's former key", () => {
  let swarm: Swarm;
  let liar: OldMemberProxy;
  let oldMember: OldMemberProxy;
  let holder: SwarmClient;

  const clientOf = (servers: string[], more: Partial<ConnectOptions> = {}): Promise<SwarmClient> =>
    connect({ servers, genesis: genesisToJson(swarm.genesis), ...more });

  beforeAll(async () => {
    swarm = await Swarm.start({ checkpointInterval: 8 });
    const keyOf = (node: string): ReturnType<typeof readKeyFile> => readKeyFile(join(swarm.folder, node, 'key.json'));
    const keys = { 'node-2': keyOf('node-2'), 'node-3': keyOf('node-3') };
    const nextKey = join(swarm.folder, 'node-3', 'next-key.json');
    createKeyFile(nextKey, 'ed25519');
    const changes = new Changes(swarm);
    await changes.ask(swarm.member(0), {
      kind: 'rotate',
      ...(await changes.proven(swarm.member(0), 'node-3', nextKey)),
    });
    for (const member of swarm.members)
      await until(`${member.name} is in epoch 1`, async () => (await member.get('/api/v1/health')).body['epoch'] === 1);
    liar = await OldMemberProxy.before(swarm.member(2).url, swarm.genesis, keys);
    oldMember = await OldMemberProxy.before(swarm.member(0).url, swarm.genesis);
    holder = await clientOf([swarm.member(0).url]);
    await holder.state.put('owner', 'true');
    await holder.state.lock('deploy', { ttlMs: 120_000 });
  });

  afterAll(async () => {
    await holder.close();
    liar.stop();
    oldMember.stop();
    await swarm.stop();
  });

  /** Makes the three calls with three new TypeScript clients, and returns the results. */
  async function inTypeScript(servers: string[], timeoutMs: number): Promise<unknown> {
    const start = { kind: 'pay', arguments: {}, store: 's'.repeat(16) };
    const acts: ((client: SwarmClient) => Promise<unknown>)[] = [
      async ({ state }) => (await state.get('owner', { timeoutMs })).entry?.value,
      async ({ state }) => (await state.lock('deploy', { waitMs: 0, timeoutMs })).fence,
      async ({ tickets }) => (await tickets.start(1, start, { timeoutMs })).state,
    ];
    return Promise.all(
      acts.map(async (act) => {
        const client = await clientOf(servers);
        try {
          return await act(client);
        } catch (thrown) {
          if (thrown instanceof UnreachableError) return 'UNREACHABLE';
          return thrown instanceof StateError ? thrown.code : thrown;
        } finally {
          await client.close();
        }
      }),
    );
  }

  async function inPython(servers: string[], timeoutMs: number): Promise<unknown> {
    const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python'), PYTHONDONTWRITEBYTECODE: '1' };
    const program = join(__dirname, 'testing/retired-key-agents.py');
    const given = [join(swarm.folder, 'genesis.json'), String(timeoutMs / 1000), ...servers];
    return JSON.parse((await run('python3', [program, ...given], { env })).stdout);
  }

  describe.each([
    ['TypeScript', inTypeScript],
    ['Python', inPython],
  ])('a new %s client', (_, outcomes) => {
    it('gets correct results if its server list has the Byzantine member first and honest members after it', async () => {
      const before = liar.forged;
      expect(await outcomes([liar.url, swarm.member(0).url, swarm.member(1).url], PATIENT_MS)).toEqual(TRUTH);
      expect(liar.forged).toBeGreaterThan(before);
    });

    it('gets correct results even if the only honest member it knows runs a release too old to confirm the current membership', async () => {
      expect(await outcomes([liar.url, oldMember.url], PATIENT_MS)).toEqual(TRUTH);
    });

    it('accepts none of the forged responses, even if the Byzantine member is the only server it knows', async () => {
      // A call that times out before the forged response arrives proves nothing, so a slow machine gets more time.
      for (let timeoutMs = BRIEF_MS; ; timeoutMs *= 2) {
        const before = liar.forged;
        expect(await outcomes([liar.url], timeoutMs)).toEqual([NO_ANSWER, NO_ANSWER, NO_ANSWER]);
        if (liar.forged >= before + TRUTH.length) break;
        expect(timeoutMs).toBeLessThan(PATIENT_MS);
      }
    });
  });

  it('a NATS client configured to trust only current member keys reads the correct value, even while one member is unresponsive', async () => {
    swarm.member(1).freeze();
    const client = await clientOf([swarm.nats.url], { pin: { epoch: 1 } });
    try {
      const { body } = await swarm.member(0).get(`/api/v1/cluster/epochs/confirm/${'a'.repeat(64)}`);
      expect(body).toMatchObject({ epoch: 1, signatures: { length: 3 } });
      expect((await client.state.get('owner')).entry?.value).toBe('true');
    } finally {
      swarm.member(1).thaw();
      await client.close();
    }
  });
});
