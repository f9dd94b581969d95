import { NatsServiceStrategy } from '@concordat/nats';
import { Cleanup, CONFIG, type Drain, LOGGER, type Logger, OpenRequests } from '@concordat/service';
import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { ConsensusMember } from '../wiring/consensus-member';
import { type NodeConfig } from './configure';
import { drain } from './drain';
import { WebSockets } from './web-sockets';

/** Drains the member in the first phase of the shutdown, while all other parts still run; see `drain`. */
@Injectable()
export class MemberDrain implements Drain, OnModuleDestroy {
  readonly timeoutMs: number;

  constructor(
    @Inject(CONFIG) { settings }: NodeConfig,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly member: ConsensusMember,
    private readonly strategy: NatsServiceStrategy,
    private readonly requests: OpenRequests,
    private readonly webSockets: WebSockets,
    private readonly http: HttpAdapterHost,
    private readonly cleanup: Cleanup,
  ) {
    this.timeoutMs = settings.local.DRAIN_TIMEOUT_MS;
  }

  giveNotice(): void {
    this.member.willStop = true;
    this.requests.beginEnd();
    // Stop serving the shared NATS subjects immediately, so that other members receive those requests.
    void this.strategy.setReady(false);
  }

  async onModuleDestroy(): Promise<void> {
    // After a failed start there is nothing to drain.
    if (!this.http.listening) return;
    const { member, strategy, requests, logger } = this;
    const endWatching = (): void => this.webSockets.close();
    await this.cleanup.attempt(() => drain({ member, strategy, requests, endWatching, logger }, this.timeoutMs));
  }
}
