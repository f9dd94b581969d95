import { type SecurityEvent } from '@concordat/client';
import { type EngineName } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Broker } from './broker';
import { Changes } from './changes';
import { Link } from './link';
import { type Answer, type MemberProcess, Swarm } from './swarm';

/** HotStuff needs about 50 round trips to end an epoch. */
const EPOCH_DEADLINE_MS = 180_000;

/** Waits until the member has reached an epoch in which it votes. */
export const untilVotes = (member: MemberProcess): Promise<unknown> =>
  until(
    `${member.name} votes`,
    async () => {
      const { status, body } = await member.get('/api/v1/health');
      if (status !== 200 || body['votes'] !== true) throw new Error(`its health is ${JSON.stringify(body)}`);
      return true;
    },
    EPOCH_DEADLINE_MS,
  );

/** Honest members and guards with default settings. Every message between two processes is delayed. */
export class GuardedSwarm {
  private epoch = 0;

  private constructor(
    readonly swarm: Swarm,
    readonly broker: Broker,
    readonly monitor: MemberProcess,
    private readonly orchestrator: MemberProcess,
  ) {}

  /** Starts the processes, calls `use`, and stops them. */
  static async run<T>(engine: EngineName, delayMs: number, use: (guarded: GuardedSwarm) => Promise<T>): Promise<T> {
    const broker = await Broker.start();
    const link = await Link.open(broker.port);
    link.delayMs = delayMs;
    const stop = (): Promise<void> => link.close().then(() => broker.stop());
    const url = delayMs === 0 ? broker.url : link.url;
    const swarm = await Swarm.start({ engine, timeouts: 'production', broker: { url, stop } });
    try {
      const orchestrator = await swarm.startGuard('orchestrator');
      const monitor = await swarm.startGuard('security-monitor');
      return await use(new GuardedSwarm(swarm, broker, monitor, orchestrator));
    } finally {
      await swarm.stop();
    }
  }

  async updateReputation(): Promise<void> {
    const change = { node_id: 'node-3', behavior_score: 0.9 + 0.05 * (this.epoch % 2), reason: 'consistent_voting' };
    await this.change((changes) => changes.ask(this.swarm.member(0), { kind: 'reputation', ...change }, ''));
  }

  async join(): Promise<MemberProcess> {
    const node = await this.swarm.add(`node-${this.swarm.members.length}`);
    node.start();
    await this.change((changes) => changes.join(this.swarm.member(0), node, ''));
    await untilVotes(node);
    return node;
  }

  async leave(node: MemberProcess): Promise<void> {
    await this.change((changes) => changes.ask(this.swarm.member(0), { kind: 'leave', node_id: node.name }, ''));
    await node.end('SIGTERM');
  }

  /** Returns the threats and countermeasures so far, oldest first. */
  async events(): Promise<SecurityEvent[]> {
    const { body } = await this.orchestrator.get('/api/v1/protection/events');
    return (body['events'] as SecurityEvent[]).filter(({ detail }) => detail !== 'it is over').reverse();
  }

  /** Requests a membership change, again if the member lacks a quorum, and waits for the next epoch. */
  private async change(request: (changes: Changes) => Promise<Answer>): Promise<void> {
    const attempt = async (): Promise<Answer | undefined> => {
      const answer = await request(new Changes(this.swarm, undefined, this.epoch));
      return answer.status === 503 ? undefined : answer;
    };
    const { status, body } = await until('a member accepts the change', attempt, EPOCH_DEADLINE_MS);
    if (status >= 300) throw new Error(`the change failed: ${JSON.stringify(body)}`);
    const epoch = ++this.epoch;
    const hasBegun = async (): Promise<boolean> =>
      (await this.swarm.member(0).get('/api/v1/health')).body['epoch'] === epoch;
    await until(`epoch ${epoch}`, hasBegun, EPOCH_DEADLINE_MS);
  }
}

/** Returns true for a threat above `low`, and for any countermeasure but `reconcile`, which follows every restart. */
export const isAlarm = ({ type, name, level }: SecurityEvent): boolean =>
  type === 'threat' ? level !== 'low' : name !== 'reconcile';
