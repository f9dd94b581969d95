import { join } from 'node:path';
import {
  apiController,
  ApiModule,
  APPROVER_PAGE,
  approverController,
  type ApproverPage,
  BusModule,
  CONFIG,
  DRAIN,
  HANDLERS,
  HTTP_OPTIONS,
  LoggerModule,
  MetricsModule,
  PAGE_SOURCE,
  pageControllers,
  pageSource,
  STARTED_FIELDS,
  type StartedFields,
  UNREADY,
  type Unready,
} from '@concordat/service';
import { createMetrics } from '@concordat/telemetry';
import { Module } from '@nestjs/common';
import { memberHandlers } from './api/handlers';
import { memberHttpOptions } from './api/http-options';
import { askFor } from './api/page-ask';
import { WAITING_CALLS_MAX } from './load/call-queue';
import { explainUnready } from './member/unready';
import { ClientAccess } from './start/client-access';
import { type NodeConfig } from './start/configure';
import { DATA_FOLDER, DataFolderModule } from './start/data-folder.module';
import { DecisionPublisher } from './start/decision-publisher';
import { MemberDrain } from './start/member-drain';
import { MemberRunner } from './start/member-runner';
import { optionsProvider, recoveryProvider, tracesProvider } from './start/member.providers';
import { NewConnections } from './start/new-connections';
import { PeriodicChecks } from './start/periodic-checks';
import { WebSockets } from './start/web-sockets';
import { BackReferences } from './wiring/back-references';
import { ConsensusMember } from './wiring/consensus-member';
import { GatewayPart } from './wiring/gateway-part';
import { KeysPart } from './wiring/keys-part';
import { NetworkPart } from './wiring/network-part';
import { ReplicaPart } from './wiring/replica-part';
import { StatePart } from './wiring/state-part';
import { TelemetryPart } from './wiring/telemetry-part';

/** The parts of a consensus node. */
@Module({
  imports: [
    LoggerModule,
    DataFolderModule,
    // A second process with the same data directory must fail on the lock before it connects under the member's name.
    BusModule.forRoot({ after: { module: DataFolderModule, provider: DATA_FOLDER } }),
    MetricsModule.forRoot(({ settings: { local } }: NodeConfig, bus) => {
      const metrics = createMetrics(undefined, { eventLoopSampleMs: local.EVENT_LOOP_SAMPLE_MS });
      metrics.certificates.follow(local, bus);
      metrics.disk.follow(local.DATA_DIR);
      return metrics;
    }),
    // A low limit on the calls of an endpoint would let one caller exclude the others before the fair queues see them.
    ApiModule.forRoot({ name: 'concordat', ready: false, inFlightMax: WAITING_CALLS_MAX }),
  ],
  controllers: [apiController('member'), ...pageControllers(), approverController()],
  providers: [
    tracesProvider,
    optionsProvider,
    recoveryProvider,
    // The member. Each part injects only parts above it, and reaches later ones through BackReferences.
    BackReferences,
    TelemetryPart,
    NetworkPart,
    GatewayPart,
    KeysPart,
    StatePart,
    ReplicaPart,
    ConsensusMember,
    // What the modules of libs/platform/service need from the member.
    {
      provide: HANDLERS,
      inject: [ConsensusMember, CONFIG],
      useFactory: (member: ConsensusMember, { operator }: NodeConfig) => memberHandlers(member, operator),
    },
    {
      provide: PAGE_SOURCE,
      inject: [ConsensusMember, CONFIG],
      useFactory: (member: ConsensusMember, { identity, settings }: NodeConfig) =>
        pageSource({
          ...identity,
          settings: settings.local,
          ask: askFor(member, member.peerBus),
          bundleFolder: __dirname,
        }),
    },
    {
      provide: APPROVER_PAGE,
      inject: [ClientAccess],
      useFactory: ({ approverHandlers }: ClientAccess): ApproverPage => ({
        handlers: approverHandlers,
        folder: join(__dirname, '..', 'dashboard', 'approve'),
      }),
    },
    { provide: HTTP_OPTIONS, inject: [ConsensusMember], useFactory: memberHttpOptions },
    {
      provide: UNREADY,
      inject: [ConsensusMember],
      useFactory:
        (member: ConsensusMember): Unready =>
        () =>
          explainUnready(member),
    },
    {
      provide: STARTED_FIELDS,
      inject: [ConsensusMember],
      useFactory:
        (member: ConsensusMember): StartedFields =>
        () => {
          const { executed, view } = member.state();
          return { executed, view };
        },
    },
    // The providers with lifecycle hooks. Their order in this list has no effect.
    MemberRunner,
    ClientAccess,
    WebSockets,
    NewConnections,
    DecisionPublisher,
    PeriodicChecks,
    { provide: DRAIN, useClass: MemberDrain },
  ],
})
export class AppModule {}
