import { CONFIG, LOGGER, type Logger, ON_FATAL, type OnFatal } from '@concordat/service';
import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { serveLive } from '../live/serve-live';
import { ConsensusMember } from '../wiring/consensus-member';
import { type NodeConfig } from './configure';

/** Serves WebSockets on the port of the HTTP API. */
@Injectable()
export class WebSockets implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private stopServing: (() => void) | undefined;

  constructor(
    @Inject(CONFIG) private readonly config: NodeConfig,
    @Inject(LOGGER) private readonly logger: Logger,
    @Inject(ON_FATAL) private readonly onFatal: OnFatal,
    private readonly member: ConsensusMember,
    private readonly http: HttpAdapterHost<FastifyAdapter>,
  ) {}

  onApplicationBootstrap(): void {
    this.member.onHalt = () => this.close();
    this.stopServing = serveLive(this.http.httpAdapter.getHttpServer(), {
      member: this.member,
      accessPolicy: this.config.accessPolicy,
      logger: this.logger,
      onFatal: (error) => this.onFatal(error.message),
    });
  }

  beforeApplicationShutdown(): void {
    this.close();
  }

  /** Closes all connections, so that watchers connect to another member. */
  close(): void {
    this.stopServing?.();
  }
}
