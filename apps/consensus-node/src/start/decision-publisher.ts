import { NatsBus } from '@concordat/nats';
import { CONFIG, LOGGER, type Logger } from '@concordat/service';
import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { DecisionStream, rarelyWhileQuiet } from '../live/decision-stream';
import { ConsensusMember } from '../wiring/consensus-member';
import { type NodeConfig } from './configure';

/** Publishes decisions to the broker's stream until the member has drained, unless DECISION_STREAM_BYTES is 0. */
@Injectable()
export class DecisionPublisher implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private readonly stream: DecisionStream | undefined;

  constructor(
    @Inject(CONFIG) { settings }: NodeConfig,
    @Inject(LOGGER) logger: Logger,
    member: ConsensusMember,
    bus: NatsBus,
  ) {
    const bytesMax = settings.local.DECISION_STREAM_BYTES;
    const isCheckDue = rarelyWhileQuiet(
      () => member.isQuiet,
      () => bus.stats().reconnects,
    );
    this.stream = bytesMax > 0 ? new DecisionStream({ bus, member, bytesMax, isCheckDue, logger }) : undefined;
  }

  onApplicationBootstrap(): void {
    this.stream?.start();
  }

  beforeApplicationShutdown(): void {
    this.stream?.stop();
  }
}
