import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type SwarmSecurityStatus } from '@concordat/client';
import { connectBus, type NatsBus } from '@concordat/nats';
import { until } from '@concordat/until';
import { CLI } from '../testing/command-line';
import { freePortRange } from '../testing/free-port';
import { type LocalUp } from '../testing/local-up';
import { ROOT } from '../testing/swarm';
import { GENEROUS_TIMEOUTS } from '../testing/timeouts';
import { containing, recommendedIn, send, startUp, statusAfterDecision, type } from './new-user';

const SWARM = 'swarm-1756696734588-1rik89o3r';
const NODE = 'byzantine-coordinator';
const DEPLOY = `concordat guard protect --swarm-id ${SWARM} --node-id ${NODE} --total-nodes 9 --protection-level enhanced`;
const MONITOR = 'concordat guard protect --monitor-duration 3600 --output-report security_assessment.json';
const START_MS = 120_000;

/** The fields of the report, as paths. */
const REPORT_FIELDS = Object.entries({
  '': 'security_events_24h threat_analysis recommendations',
  'deployment_summary.': 'swarm_id node_id total_nodes protection_level byzantine_threshold consensus_threshold',
  'swarm_protection_status.': 'swarm_id node_id protection_level monitoring_active timestamp recommendations',
  'swarm_protection_status.consensus.': 'current_view sequence_number primary_node connected_nodes consensus_integrity',
  'swarm_protection_status.security.': 'threat_level monitored_nodes recent_security_events coordinated_attacks',
  'swarm_protection_status.security.threat_summary.': 'low medium high critical',
  'swarm_protection_status.validation.': 'total_validations success_rate average_confidence security_events',
  'swarm_protection_status.memory.': 'chain_integrity total_entries verified_entries integrity_violations',
  'swarm_protection_status.metrics.':
    'messages_processed threats_detected consensus_rounds nodes_isolated view_changes start_time uptime_seconds consensus_integrity active_threats memory_entries',
  'swarm_protection_status.countermeasures.': 'active_responses cooldown_count threat_response_config',
}).flatMap(([prefix, names]) => names.split(' ').map((name) => prefix + name));

let up: LocalUp | undefined;
let bus: NatsBus | undefined;
let guardsPort: number;
const children: ChildProcess[] = [];
const reportedMs: number[] = [];
const scannedMs: number[] = [];
const loggedOn = new Set<string>();

const member = (): string => up?.urlOf('node-0') ?? '';
const report = (): unknown => JSON.parse(readFileSync('security_assessment.json', 'utf8'));

/** Starts a command that runs until Ctrl-C. Only the guards' ports are added, because the default ones are closed. */
function start(line: string): { readonly child: ChildProcess; readonly printed: () => string } {
  const args = [CLI, ...line.split(' ').slice(1), '--guards-port', String(guardsPort)];
  const child = spawn(process.execPath, args, { env: { ...process.env, ...GENEROUS_TIMEOUTS } });
  children.push(child);
  let printed = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part: Buffer) => (printed += part.toString()));
  return { child, printed: () => printed };
}

async function interrupt(child: ChildProcess): Promise<number | null> {
  const ended = once(child, 'exit');
  if (child.kill('SIGINT')) await ended;
  return child.exitCode;
}

/** Waits until all four guards have reported, and a decision has been audited. */
const completeStatus = (): Promise<SwarmSecurityStatus> =>
  until(
    'all guards report',
    async () => {
      const status = (await send(`${member()}/api/v1/protection`)).body as SwarmSecurityStatus;
      const parts = [status.memory, status.validation, status.security.monitored_nodes];
      return !parts.includes(null) && status.consensus.consensus_integrity !== null && status;
    },
    START_MS,
  );

afterAll(async () => {
  for (const child of children) await interrupt(child);
  await bus?.close();
  await up?.stop();
});

describe('the examples of specification B', () => {
  it('B1: without a swarm, the deployment command says how to start the nine members', async () => {
    const { exitCode, text } = await type(DEPLOY);
    expect([exitCode, recommendedIn(text)]).toEqual([2, `concordat up --swarm ${SWARM} --nodes 9`]);
    up = await startUp(SWARM, GENEROUS_TIMEOUTS, '--nodes', '9', '--no-guards');
    bus = await connectBus({ url: String(up.ready['nats_url']), name: 'observer' });
    bus.subscribe(`bft.${SWARM}.event.security`, () => reportedMs.push(performance.now()));
    bus.subscribe(`bft.${SWARM}.api.evidence`, () => scannedMs.push(performance.now()));
    bus.subscribe('swarm.byzantine.security.>', (_, subject) => loggedOn.add(subject));
  });

  it('B2: the deployment command starts the guards with the given name and level', async () => {
    guardsPort = await freePortRange(4);
    start(DEPLOY);
    expect(await completeStatus()).toMatchObject({ swarm_id: SWARM, node_id: NODE, protection_level: 'enhanced' });
  });

  it('B3: nine nodes tolerate two faults, and a decision needs six votes', async () => {
    expect(await statusAfterDecision(member())).toMatchObject({ total_nodes: 9, byzantine_threshold: 2, quorum: 6 });
    expect(await type('concordat run member --from-env', { CONSENSUS_THRESHOLD: '5', ...filesOfMember() })).toEqual({
      exitCode: 2,
      text: containing('CONSENSUS_THRESHOLD is 5, but the quorum of 9 members with f = 2 is 6'),
    });
  });

  it('B4: a connected client returns the security status, in TypeScript and in Python', async () => {
    const expected = {
      security: { threat_level: expect.any(String) as string },
      consensus: { consensus_integrity: 1 },
    };
    const swarm = await connect();
    expect(await swarm.getSwarmSecurityStatus().finally(() => swarm.close())).toMatchObject(expected);
    const program = `import json, concordat_client as c; print(json.dumps(c.Swarm(context=".concordat/${SWARM}").get_swarm_security_status()))`;
    const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python') };
    const { stdout } = await promisify(execFile)('python3', ['-B', '-c', program], { env });
    expect(JSON.parse(stdout)).toMatchObject(expected);
  });

  it('B5: the audit log is published under the memory prefix, and its chain is valid', async () => {
    await until('an entry is published', () =>
      loggedOn.has(`swarm.byzantine.security.${SWARM}.memory-logger.decision`),
    );
    const { body } = await send(`http://127.0.0.1:${guardsPort + 3}/api/v1/log/verify`);
    expect(body).toMatchObject({ holds: true });
    expect((await completeStatus()).memory).toMatchObject({ chain_integrity: true, integrity_violations: 0 });
  });

  it('B8: the orchestrator publishes its status every 30 s, and scans for proofs every 5 s', async () => {
    const [first = 0, second = 0] = await until('two reports', () => reportedMs.length > 1 && reportedMs, START_MS);
    expect(second - first).toBeGreaterThan(20_000);
    const gapsMs = scannedMs.slice(1).map((ms, index) => ms - (scannedMs[index] ?? 0));
    expect(gapsMs.map((ms) => Math.round(ms / 1_000))).toContain(5);
  });

  it('B9: extended monitoring writes a report with every field, also if Ctrl-C ends the hour early', async () => {
    expect(
      await type(
        `concordat guard override level maximum --swarm ${SWARM} --orchestrator http://127.0.0.1:${guardsPort}`,
      ),
    ).toMatchObject({ exitCode: 0 });
    const { child, printed } = start(MONITOR);
    await until('it monitors', () => printed().includes('level: enhanced'));
    expect(await interrupt(child)).toBe(0);
    for (const path of REPORT_FIELDS) expect(report()).toHaveProperty(path);
    expect(report()).toHaveProperty('deployment_summary', {
      ...{ swarm_id: SWARM, node_id: NODE, total_nodes: 9, protection_level: 'enhanced' },
      ...{ byzantine_threshold: 2, consensus_threshold: 6 },
    });
  });

  it('B2: the deployment command warns if an orchestrator with another name already runs', async () => {
    const line = `${DEPLOY.replace(NODE, 'other')} --monitor-duration 1 --guards-port ${guardsPort}`;
    expect(await type(line)).toEqual({ exitCode: 0, text: containing(`orchestrator is named ${NODE}`) });
  });
});

function filesOfMember(): NodeJS.ProcessEnv {
  const folder = up?.folder ?? '';
  return {
    NODE_ID: 'node-0',
    GENESIS_FILE: join(folder, 'genesis.json'),
    KEY_FILE: join(folder, 'node-0/key.json'),
    DATA_DIR: join(folder, 'node-0/data'),
  };
}
