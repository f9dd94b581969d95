import { NatsBus, NatsServiceStrategy } from '@concordat/nats';
import { type HaltReason } from '@concordat/replica-host';
import { Cleanup, CONFIG, LOGGER, type Logger, METRICS, ON_FATAL, type OnFatal, Problems } from '@concordat/service';
import { type NodeMetrics } from '@concordat/telemetry';
import { type FactoryProvider } from '@nestjs/common';
import { withFullDiskAdvice } from '../disk/disk-space';
import { MEMBER_OPTIONS, type MemberOptions } from '../member/member-options';
import { openProposalTraces, ProposalTraces } from '../telemetry/proposal-traces';
import { Recovery } from '../wiring/recovery';
import { type NodeConfig } from './configure';
import { DATA_FOLDER } from './data-folder.module';
import { type OpenedFolder } from './open-folder';

/** Provides the ProposalTraces, or undefined if tracing is disabled. */
export const tracesProvider: FactoryProvider<ProposalTraces | undefined> = {
  provide: ProposalTraces,
  // The unused NatsBus makes Nest wait for the bus, so that only one resource is being opened when a start fails.
  inject: [CONFIG, Cleanup, NatsBus],
  useFactory: async ({ identity, settings }: NodeConfig, cleanup: Cleanup) => {
    const traces = await openProposalTraces(identity, settings.local);
    if (traces !== undefined) cleanup.add(() => traces.sink.stop());
    return traces?.proposals;
  },
};

/** Provides the MemberOptions, once the data directory, the bus and the traces are open. */
export const optionsProvider: FactoryProvider<MemberOptions> = {
  provide: MEMBER_OPTIONS,
  inject: [CONFIG, DATA_FOLDER, NatsBus, NatsServiceStrategy, METRICS, ProposalTraces, LOGGER, ON_FATAL, Problems],
  useFactory: (
    { identity, settings }: NodeConfig,
    { folder, voting, retention }: OpenedFolder,
    bus: NatsBus,
    strategy: NatsServiceStrategy,
    metrics: NodeMetrics,
    traces: ProposalTraces | undefined,
    logger: Logger,
    onFatal: OnFatal,
    problems: Problems,
  ) => {
    const onHalted = ({ code, message }: HaltReason): void => {
      try {
        if (code === 'unknown-vote') voting.renounce(message);
      } finally {
        onFatal(`${code}: ${withFullDiskAdvice(message, settings.local.DATA_DIR)}`);
      }
    };
    const subscriptions = { problem: () => bus.subscriptions.problem(), isServing: () => strategy.isServing };
    return {
      identity,
      settings,
      folder,
      retention,
      bus,
      subscriptions,
      metrics,
      traces,
      logger,
      onHalted,
      problems: () => problems.current(),
    };
  },
};

/** Provides the Recovery, for which every part of the member waits. */
export const recoveryProvider: FactoryProvider<Recovery> = {
  provide: Recovery,
  inject: [MEMBER_OPTIONS],
  useFactory: (options: MemberOptions) => Recovery.read(options),
};
