import { CONFIG, proxyToMembers, webSocketCaller } from '@concordat/service';
import { Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { type OrchestratorConfig } from './config';

/** Forwards the live page's WebSockets to a member. */
@Injectable()
export class WebSocketProxy implements OnApplicationBootstrap {
  constructor(
    @Inject(CONFIG) private readonly config: OrchestratorConfig,
    private readonly http: HttpAdapterHost<FastifyAdapter>,
  ) {}

  onApplicationBootstrap(): void {
    const { settings, accessPolicy } = this.config;
    // Require the proposer role. A member without configured tokens lets every connection propose, so a reader could
    // otherwise propose through this proxy.
    proxyToMembers(this.http.httpAdapter.getHttpServer(), settings.PAGE_URLS, (request) =>
      webSocketCaller(accessPolicy, { role: 'proposer' }, request),
    );
  }
}
