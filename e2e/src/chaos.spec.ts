import { connectBus, type NatsBus } from '@concordat/nats';
import { subjectsOf, type EngineName } from '@concordat/protocol';
import { until } from '@concordat/until';
import { ChaosLoad, ROUTES } from './testing/chaos-load';
import { reportText, runChaos, type ChaosReport } from './testing/chaos-run';
import { ChaosSwarm } from './testing/chaos-swarm';
import { numberFrom } from './testing/number-from';
import { SEED } from './testing/seed';
import {
  broken,
  decidedAt,
  joined,
  leakedKeys,
  logOnDisk,
  oneLog,
  repeated,
  settledSequence,
  tookOver,
  wholeSwarm,
} from './testing/swarm-checks';

const ENGINES: readonly EngineName[] = ['pbft', 'hotstuff'];
/**
 * CHAOS_MINUTES sets the total duration, which is divided among the engines.
 */
const DURATION_MS = (numberFrom('CHAOS_MINUTES', 1) * 60_000) / ENGINES.length;
const SETTLE_MS = 60_000;
const LOG_TAIL = 2_000;

describe.each(ENGINES)('a swarm under random faults, with %s', (engine) => {
  let chaos: ChaosSwarm;
  let bus: NatsBus;
  const accusations: string[] = [];

  beforeAll(async () => {
    chaos = await ChaosSwarm.start(engine);
    bus = await connectBus({ url: chaos.broker.url, name: 'chaos' });
    bus.subscribe(subjectsOf('e2e').allThreats, (_, subject) => accusations.push(subject));
  });

  afterAll(async () => {
    await bus.close();
    await chaos.stop();
  });

  it(
    'keeps all acknowledged decisions in one order, resumes when the faults end, and reports no member as Byzantine',
    async () => {
      try {
        await survive();
      } catch (error) {
        const logs = chaos.swarm.members.map((member) => {
          const ends = member.unexpectedExits.map((end) => `ended by itself: ${end}`);
          return [`--- ${member.name}`, ...ends, member.log().slice(-LOG_TAIL)].join('\n');
        });
        throw new Error(`CONCORDAT_SEED=${String(SEED)}\n${logs.join('\n')}`, { cause: error });
      }
    },
    2 * DURATION_MS + 600_000,
  );

  async function survive(): Promise<void> {
    const { swarm } = chaos;
    const load = new ChaosLoad(swarm, bus);
    let report: ChaosReport;
    try {
      report = await runChaos(chaos, load, SEED, DURATION_MS);
      for (const route of ROUTES)
        await until(
          `decisions by ${route}`,
          () => load.acknowledged.filter((each) => each.route === route).length > 20,
        );
    } finally {
      await load.stop();
    }
    const settled = await settledSequence(swarm, SETTLE_MS);
    const decisions = `${String(load.acknowledged.length)} acknowledged decisions in ${String(settled)} sequences`;
    process.stderr.write(`chaos: ${engine}, seed ${String(SEED)}: ${decisions}; ${reportText(report)}\n`);
    expect(Object.entries(report.counts).filter(([, count]) => count === 0)).toEqual([]);
    expect(chaos.broker.crashes).toBe(report.counts.broker);
    expect(swarm.members.map(({ unexpectedExits }) => unexpectedExits)).toEqual(swarm.members.map(() => []));

    const { acknowledged } = load;
    const histories = await Promise.all(swarm.members.map((member) => decidedAt(swarm, member)));
    const decided = joined(histories);
    for (const [index, member] of swarm.members.entries())
      expect(histories[index]).toEqual(decided.filter(({ sequence }) => !tookOver(member, sequence)));
    expect(broken(acknowledged, decided)).toEqual([]);
    expect(repeated(acknowledged, decided)).toEqual([]);

    for (const member of swarm.members) {
      expect(await wholeSwarm(member, SETTLE_MS)).toMatchObject({ byzantine_nodes: 0, consensus_possible: true });
      const { bytes } = await bus.request(subjectsOf('e2e').api('health', member.name), new Uint8Array(0), {
        timeoutMs: SETTLE_MS,
      });
      expect(JSON.parse(Buffer.from(bytes).toString())).toMatchObject({ node_id: member.name, byzantine_nodes: [] });
    }
    expect(accusations).toEqual([]);
    expect(leakedKeys(swarm)).toEqual([]);

    await Promise.all(swarm.members.map((member) => member.end('SIGTERM')));
    const logs = await Promise.all(swarm.members.map((member) => logOnDisk(swarm, member)));
    expect(logs.map(({ last }) => last)).toEqual(swarm.members.map(() => settled));
    expect(oneLog(logs)).toHaveLength(settled);
  }
});
