import { askMembers } from '@concordat/client';
import { heartbeatMaxMs } from '@concordat/consensus';
import { NatsBus, NatsServiceStrategy } from '@concordat/nats';
import { CONFIG, LOGGER, type Logger, METRICS, Problems } from '@concordat/service';
import { type NodeMetrics } from '@concordat/telemetry';
import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { watchServers } from '../member/broker-trouble';
import { byzantineProblems } from '../member/byzantine-problems';
import { GenesisWatch } from '../member/genesis-watch';
import { ExpiryWatch } from '../member/expiry-watch';
import { LoggerWatch } from '../member/logger-watch';
import { memoryProblems } from '../member/memory-budget';
import { PolicyWatch } from '../member/policy-watch';
import { splitProblems } from '../member/split-report';
import { timeProblems } from '../member/time-problems';
import { absentBecause } from '../member/unready';
import { ConsensusMember } from '../wiring/consensus-member';
import { type NodeConfig } from './configure';

/** The interval between checks in a quiet swarm. A caller's timeout can be noticed this much too late. */
const QUIET_CHECK_INTERVAL_MS = 500;
/** A long heartbeat interval must not delay the member's readiness, or the timeouts of its callers. */
const CHECK_INTERVAL_MS_MAX = 1_000;

/**
 * Runs the member's periodic checks once per heartbeat interval or more often, and watches its NATS server. The checks
 * continue during the drain.
 */
@Injectable()
export class PeriodicChecks implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private timer: NodeJS.Timeout | undefined;
  private stopWatchingServers: (() => void) | undefined;
  private takesPart = false;
  private readonly expiryWatch: ExpiryWatch;
  private readonly policyWatch: PolicyWatch;
  private readonly genesisWatch: GenesisWatch;
  private readonly loggerWatch: LoggerWatch;

  constructor(
    @Inject(CONFIG) private readonly config: NodeConfig,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly member: ConsensusMember,
    private readonly bus: NatsBus,
    private readonly strategy: NatsServiceStrategy,
    private readonly http: HttpAdapterHost,
    problems: Problems,
    @Inject(METRICS) metrics: NodeMetrics,
  ) {
    this.expiryWatch = new ExpiryWatch(member, logger);
    this.policyWatch = new PolicyWatch(member, logger);
    this.genesisWatch = new GenesisWatch(member, member.peerBus);
    this.loggerWatch = new LoggerWatch(
      {
        tables: () => member.epochs.all.map(({ table }) => table),
        heads: () => member.logHeads().all,
        hasQuorum: () => member.halt === undefined && member.swarm().health !== 'partitioned',
        monotonicMs: () => performance.now(),
      },
      askMembers(bus, member.genesis.swarm),
    );
    // A halted member ignores its peers, so their silence is no problem of its own.
    problems.add(() =>
      member.halt === undefined
        ? this.genesisWatch.problems()
        : [{ code: 'execution_failed', message: member.halt.message }],
    );
    problems.add(() => (member.migration ? [{ code: 'migrating', message: member.migration.message }] : []));
    problems.add(() => splitProblems(member));
    problems.add(() => byzantineProblems(member));
    problems.add(() => this.expiryWatch.problems());
    metrics.sampleBeforeScrape(() => metrics.shares.clientsExpiring.set(this.expiryWatch.count));
    problems.add(() => this.policyWatch.problems());
    metrics.sampleBeforeScrape(() => metrics.shares.policiesUnsatisfiable.set(this.policyWatch.count));
    problems.add(() => this.loggerWatch.problems());
    problems.add(() => member.disk.problems());
    problems.add(() =>
      memoryProblems(member.memory, member.shared.view.limits.bytes, member.shared.view.idempotencyBytes),
    );
    problems.add(() => timeProblems(member));
    problems.add(() => member.quotas.problems());
    metrics.sampleBeforeScrape(() => metrics.shares.clientsNearQuota.set(member.quotas.count));
  }

  onApplicationBootstrap(): void {
    const { replica } = this.config.settings;
    // Listening is the last step of the start that can fail. Until then the node must not serve the shared subjects.
    this.http.listen$.subscribe(() => {
      this.scheduleCheck();
      this.stopWatchingServers = watchServers(this.member, this.bus, replica, this.logger);
    });
  }

  beforeApplicationShutdown(): void {
    this.stopWatchingServers?.();
    clearTimeout(this.timer);
  }

  private scheduleCheck(): void {
    const leastMs = this.member.isQuiet ? QUIET_CHECK_INTERVAL_MS : 0;
    const delayMs = Math.min(CHECK_INTERVAL_MS_MAX, Math.max(leastMs, heartbeatMaxMs(this.config.settings.replica)));
    this.timer = setTimeout(() => {
      this.scheduleCheck();
      this.check();
    }, delayMs);
  }

  /**
   * Besides the member's own checks, subscribes to the shared NATS subjects while the member participates, and
   * unsubscribes otherwise.
   *
   * The node stays subscribed even if the broker rejects a subscription. Otherwise it could not detect when the broker
   * starts to accept the subscription.
   */
  private check(): void {
    this.member.sweep();
    if (this.member.halt === undefined) this.genesisWatch.check();
    this.loggerWatch.check();
    this.member.quotas.check(performance.now());
    this.expiryWatch.check(performance.now());
    this.policyWatch.check(performance.now());
    if ((absentBecause(this.member).length === 0) === this.takesPart) return;
    this.takesPart = !this.takesPart;
    void this.strategy.setReady(this.takesPart);
  }
}
