import type { SecurityEvent } from '@concordat/client';
import { isExplained, type Outage } from '../../../e2e/src/testing/endurance/outages';
import type { MemberProcess } from '../../../e2e/src/testing/swarm';
import type { Run } from './run';

/** Records each threat and countermeasure that the orchestrator lists, once. */
export class GuardEvents {
  private seen = new Set<string>();

  constructor(
    private readonly orchestrator: MemberProcess,
    private readonly outages: readonly Outage[],
    private readonly run: Run,
  ) {}

  async poll(): Promise<void> {
    const { status, body } = await this.orchestrator.get('/api/v1/protection/events');
    if (status !== 200) throw new Error(`the orchestrator did not list its events: ${JSON.stringify(body)}`);
    const events = body['events'] as readonly SecurityEvent[];
    for (const event of events.toReversed())
      if (!this.seen.has(JSON.stringify(event)) && event.detail !== 'it is over') this.record(event);
    this.seen = new Set(events.map((event) => JSON.stringify(event)));
  }

  private record({ timestamp, type, name, level, members, detail }: SecurityEvent): void {
    const atMs = this.run.elapsedAt(timestamp);
    const text = `${name} (${type === 'threat' ? level : type}) [${members.join(', ')}] ${detail}`;
    const falseAlarm =
      type === 'threat' ? 'threat against a running member' : 'countermeasure against a running member';
    this.run.record(isExplained(members, atMs, this.outages) ? 'report of an outage' : falseAlarm, text, atMs);
  }
}
