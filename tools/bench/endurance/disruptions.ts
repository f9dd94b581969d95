import { setTimeout as pause } from 'node:timers/promises';
import { until } from '@concordat/until';
import { Changes } from '../../../e2e/src/testing/changes';
import type { Outage } from '../../../e2e/src/testing/endurance/outages';
import type { Swarm } from '../../../e2e/src/testing/swarm';
import type { Run } from './run';

/** The index of the member that is never restarted, because a restart would hide a leak. */
export const PERMANENT_MEMBER = 3;
/** Long enough for the other members to replace a stopped leader. */
const DOWN_MS = 5_000;

/** Restarts members and changes the epoch, alternately. */
export class Disruptions {
  readonly outages: Outage[] = [];
  private readonly changes: Changes;

  constructor(
    private readonly swarm: Swarm,
    private readonly run: Run,
  ) {
    this.changes = new Changes(swarm);
  }

  perform(round: number): Promise<void> {
    const count = Math.floor(round / 2);
    return round % 2 === 0 ? this.restart(count) : this.changeEpoch(count);
  }

  private async restart(count: number): Promise<void> {
    const { swarm, run } = this;
    const index = count % PERMANENT_MEMBER;
    const member = swarm.member(index);
    const signal = count % 2 === 0 ? 'SIGKILL' : 'SIGTERM';
    const role = (await swarm.leader(PERMANENT_MEMBER)) === index ? 'leader' : 'follower';
    const outage: Outage = { member: member.name, fromMs: run.elapsedMs, untilMs: Infinity };
    this.outages.push(outage);
    await member.end(signal);
    await pause(DOWN_MS);
    member.start();
    await member.serving().finally(() => (outage.untilMs = run.elapsedMs));
    const detail = `${signal} to the ${role} ${member.name}, which served again after ${outage.untilMs - outage.fromMs} ms`;
    run.record('restart', detail, outage.fromMs);
  }

  private async changeEpoch(count: number): Promise<void> {
    const member = this.swarm.member(PERMANENT_MEMBER);
    const epoch = async (): Promise<number> => Number((await member.get('/api/v1/cluster/status')).body['epoch']);
    const before = await epoch();
    const change = { kind: 'reputation', node_id: 'node-1', behavior_score: count % 2, reason: 'endurance' } as const;
    const { status, body } = await this.changes.ask(member, change);
    if (status >= 300) throw new Error(`the reputation update failed: ${JSON.stringify(body)}`);
    await until(`the end of epoch ${before}`, async () => (await epoch()) > before);
    this.run.record('epoch change', `epoch ${before + 1} has started`);
  }
}
