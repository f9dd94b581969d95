import type { EngineName } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Broker } from './broker';
import { type MemberFault, type PlannedFault, type Step } from './chaos-plan';
import { Link, type Direction } from './link';
import { Swarm, type MemberProcess } from './swarm';

const NODES = 4;
const SWALLOWED: Readonly<Record<'mute' | 'deaf' | 'isolated', readonly Direction[]>> = {
  mute: ['out'],
  deaf: ['in'],
  isolated: ['in', 'out'],
};
/** A member that does not respond within this time is considered frozen. */
const FROZEN_MS = 250;

/**
 * A function that ends one fault. The function throws if the fault had no effect, because such a step would test
 * nothing.
 */
type Heal = () => void | Promise<void>;

/** The time that a healed swarm took to decide again, in milliseconds. */
export interface Recovery {
  readonly firstMs: number;
  readonly allMs: number;
}

/** A swarm of four whose members reach the broker through TCP proxies, with methods to inject faults. */
export class ChaosSwarm {
  private constructor(
    readonly swarm: Swarm,
    readonly broker: Broker,
    private readonly links: readonly Link[],
  ) {}

  static async start(engine: EngineName): Promise<ChaosSwarm> {
    const broker = await Broker.start();
    const links = await Promise.all(Array.from({ length: NODES }, () => Link.open(broker.port)));
    try {
      const swarm = await Swarm.start({
        timeouts: 'production',
        engine,
        nodes: NODES,
        broker,
        natsUrls: links.map(({ url }) => url),
      });
      return new ChaosSwarm(swarm, broker, links);
    } catch (error) {
      await Promise.all(links.map((link) => link.close()));
      throw error;
    }
  }

  /** Stops the swarm and closes its links. */
  async stop(): Promise<void> {
    await this.swarm.stop();
    await Promise.all(this.links.map((link) => link.close()));
  }

  /** Injects all faults of a step. Returns a function that heals them concurrently. */
  async inject(step: Step): Promise<Heal> {
    const leader = step.faults.some(({ target }) => target === 'leader') ? await this.swarm.leader() : undefined;
    const heals: Heal[] = [];
    for (const fault of step.faults) {
      const index = fault.target === 'leader' ? (leader ?? 0) : fault.target;
      heals.push(await this.strike(index, fault));
    }
    if (step.kind === 'broker') {
      await this.broker.crash();
      heals.push(() => this.broker.restart());
    }
    return async () => {
      await Promise.all(heals.map(async (heal) => heal()));
    };
  }

  /**
   * Waits until every member has decided a new proposal and can reach all other members. Returns two durations in
   * milliseconds: until the first member decided, and until all members decided.
   */
  async recovered(): Promise<Recovery> {
    const start = performance.now();
    const elapsed = (): number => Math.round(performance.now() - start);
    const deciding = this.swarm.members.map((member) =>
      until(`a decision by ${member.name}`, async () => {
        await member.decide({ after: 'healing', by: member.name }, { timeout_ms: 5_000 });
        return elapsed();
      }),
    );
    const all = Promise.all(deciding);
    const firstMs = await Promise.race([Promise.any(deciding), all.then((times) => Math.min(...times))]);
    const allMs = Math.max(...(await all));
    await Promise.all(this.swarm.members.map((member) => reachesAll(member)));
    return { firstMs, allMs };
  }

  private strike(index: number, { fault, reset }: PlannedFault): Promise<Heal> {
    const member = this.swarm.member(index);
    const link = this.links[index];
    if (link === undefined) throw new Error(`no link ${String(index)}`);
    const strikes: Readonly<Record<MemberFault, () => Heal | Promise<Heal>>> = {
      killed: () => kill(member),
      frozen: () => freeze(member),
      cut: () => cut(link, reset),
      mute: () => swallow(link, SWALLOWED.mute, reset),
      deaf: () => swallow(link, SWALLOWED.deaf, reset),
      isolated: () => swallow(link, SWALLOWED.isolated, reset),
    };
    return Promise.resolve(strikes[fault]());
  }
}

async function reachesAll(member: MemberProcess): Promise<void> {
  await until(`${member.name} hears all members`, async () => {
    const { body } = await member.get('/api/v1/cluster/status');
    const nodes = body['node_statuses'] as { state: string }[];
    return nodes.every(({ state }) => state === 'healthy' || state === 'behind');
  });
}

async function kill(member: MemberProcess): Promise<Heal> {
  const { pid } = member;
  await member.end('SIGKILL');
  return async () => {
    member.start();
    if (member.pid === undefined || member.pid === pid) throw new Error(`${member.name} is the process that it was`);
    await until(`${member.name} runs again`, async () => (await member.get('/api/v1/health')).status);
  };
}

async function freeze(member: MemberProcess): Promise<Heal> {
  member.freeze();
  const answered = await fetch(`${member.url}/api/v1/health`, { signal: AbortSignal.timeout(FROZEN_MS) }).then(
    () => true,
    () => false,
  );
  return () => {
    member.thaw();
    if (answered) throw new Error(`${member.name} answered while it was frozen`);
  };
}

function cut(link: Link, reset: boolean): Heal {
  const { broken } = link;
  link.cut(reset ? 'reset' : 'end');
  const had = link.broken - broken;
  return () => {
    link.heal();
    if (had === 0) throw new Error('the cut link had no connection');
  };
}

function swallow(link: Link, directions: readonly Direction[], reset: boolean): Heal {
  const connections = link.connections;
  link.swallow(directions);
  const before = { ...link.forwarded };
  return () => {
    const leaked = directions.filter((direction) => link.forwarded[direction] !== before[direction]);
    link.heal(reset ? 'reset' : 'resume');
    if (connections === 0) throw new Error('the link had no connection');
    if (leaked.length > 0) throw new Error(`the link let bytes through: ${leaked.join(', ')}`);
  };
}
