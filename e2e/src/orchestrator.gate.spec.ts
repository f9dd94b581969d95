import { join } from 'node:path';
import { nativeHash, readKeyFile, signatureSuite } from '@concordat/crypto';
import { NoteWriter, type OperatorCommand, type Response, type SignedNote } from '@concordat/guards';
import { connectBus, type NatsBus } from '@concordat/nats';
import { Committee, subjectsOf, swarmId } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { Liar } from './testing/liar';
import { type Answer, type MemberProcess, Swarm } from './testing/swarm';

const suite = signatureSuite('ed25519');

describe('the incident-response service of a running swarm', () => {
  let swarm: Swarm;
  let orchestrator: MemberProcess;
  let bus: NatsBus;
  let operator: NoteWriter;
  /** The responses that the orchestrator has published. */
  const responses: Response[] = [];

  beforeAll(async () => {
    swarm = await Swarm.start({ checkpointInterval: 8 });
    orchestrator = await swarm.startGuard('orchestrator');
    bus = await connectBus({ url: swarm.nats.url, name: 'e2e' });
    bus.subscribe(subjectsOf(swarm.genesis.swarm).allThreats, (bytes, subject) => {
      if (!subject.endsWith('.response')) return;
      responses.push((JSON.parse(Buffer.from(bytes).toString()) as SignedNote<'response'>).value.content);
    });
    await bus.flush();
    const { publicKey, privateKey } = swarm.operator;
    const signer = { publicKey, sign: suite.prepareSigner(privateKey) };
    operator = new NoteWriter(swarmId(nativeHash, swarm.genesis), signer, Date.now);
  });
  afterAll(async () => {
    await bus.close();
    await swarm.stop();
  });

  const response = (action: Response['action']): Promise<Response> =>
    until(`${action} was tried`, () => responses.find((each) => each.action === action));
  const override = (command: OperatorCommand): Promise<Answer> =>
    orchestrator.post('/api/v1/override', operator.write('override', command));

  it('gets a member that equivocates excluded from voting', async () => {
    const key = readKeyFile(join(swarm.folder, 'node-3', 'key.json'));
    const liar = await Liar.connect(swarm, 'node-3', key);
    liar.equivocate(new Committee(swarm.genesis.table, nativeHash), 4, 1);
    expect(await response('isolate')).toMatchObject({ done: true, members: ['node-3'] });
    expect(responses[0]?.took_ms).toBeGreaterThanOrEqual(0);
    await until('it is isolated', async () => {
      const { body } = await orchestrator.get('/api/v1/protection');
      return (body['metrics'] as { nodes_isolated: number }).nodes_isolated === 1;
    });
    await swarm.decideEverywhere({ after: 'isolation' });
    await liar.close();
  });

  it('executes a manual command signed by an operator, and rejects one signed by an unknown key', async () => {
    expect(await override({ kind: 'level', level: 'enhanced' })).toMatchObject({ status: 200 });
    const protection = await until('the orchestrator hears all members', async () => {
      const { body } = await orchestrator.get('/api/v1/protection');
      return (body['consensus'] as { connected_nodes: unknown[] }).connected_nodes.length === 4 && body;
    });
    expect(protection).toMatchObject({ protection_level: 'enhanced' });
    const before = (await swarm.member(0).get('/api/v1/health')).body;
    const leave = {
      kind: 'view-change',
      epoch: Number(before['epoch']),
      view: Number(before['current_view']),
    } as const;
    expect(await override({ kind: 'members', command: leave })).toMatchObject({ status: 200 });
    await until('another member leads', async () =>
      (await swarm.member(0).get('/api/v1/health')).body['leader_node'] === before['leader_node'] ? undefined : true,
    );
    const stranger = suite.generate();
    const signer = { publicKey: stranger.publicKey, sign: suite.prepareSigner(stranger.privateKey) };
    const forged = new NoteWriter(swarmId(nativeHash, swarm.genesis), signer, Date.now).write('override', {
      kind: 'level',
      level: 'minimal',
    });
    expect(await orchestrator.post('/api/v1/override', forged)).toMatchObject({ status: 403 });
    await swarm.decideEverywhere({ after: 'overrides' });
  });

  it("accepts an operator's command to restore a member's voting rights, and keeps the configured security level after a restart", async () => {
    const operation = new Changes(swarm).next({ kind: 'release', node_id: 'node-3' });
    const changes = new Changes(swarm).request(operation);
    const approval = /signature=([^;,]+)/.exec(changes.headers['Concordat-Signature'] ?? '')?.[1] ?? '';
    expect(await override({ kind: 'change', operation: { ...operation }, approval })).toMatchObject({ status: 200 });
    await orchestrator.end('SIGKILL');
    await swarm.member(0).decide({ without: 'an orchestrator' });
    orchestrator.start();
    await until('it is back', async () => {
      const answer = await orchestrator.get('/health').catch(() => undefined);
      return answer?.body['protection_level'] === 'enhanced';
    });
  });
});
