import { type Bus } from '@concordat/nats';
import { type GuardIdentity, type ServiceLogger } from '@concordat/service';
import { type LoggerPort, type Stoppage } from './api/log-api';
import { Alarm } from './log/alarm';
import { PeriodicTask } from './periodic-task';

const ALARM_MS = 10_000;

/**
 * Replaces the memory logger when the log's Merkle tree cannot be computed at startup. It raises an alarm, serves no
 * entries, and leaves the files untouched for inspection.
 */
export class DamagedLogger implements LoggerPort {
  readonly files = undefined;
  readonly witnessed = undefined;
  readonly sequence = 0;
  readonly copyMissing = 'the log is damaged';
  private alarm: PeriodicTask | undefined;

  constructor(
    readonly identity: GuardIdentity,
    readonly damage: string,
    private readonly bus: Bus,
    private readonly logger: ServiceLogger,
  ) {}

  get logName(): string {
    return this.identity.nodeId;
  }

  get stoppage(): Stoppage {
    return { status: 'damaged', reason: this.damage };
  }

  verify(): Promise<string> {
    return Promise.resolve(this.damage);
  }

  start(): void {
    const { identity, bus, logger } = this;
    const alarm = new Alarm({ identity, bus, logger });
    const report = (): Promise<boolean> => {
      alarm.report(this.damage);
      return Promise.resolve(true);
    };
    this.alarm = new PeriodicTask(report, { periodMs: ALARM_MS });
  }

  async stop(): Promise<void> {
    await this.alarm?.stop();
  }
}
