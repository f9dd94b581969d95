import { Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { ConsensusMember } from '../wiring/consensus-member';

/**
 * Keeps the turns of the event loop short while connections arrive. Node.js accepts only one connection in each turn,
 * so a renewal on a new connection would otherwise wait in the kernel for one time slice per earlier connection.
 */
@Injectable()
export class NewConnections implements OnApplicationBootstrap {
  constructor(
    private readonly member: ConsensusMember,
    private readonly http: HttpAdapterHost<FastifyAdapter>,
  ) {}

  onApplicationBootstrap(): void {
    this.http.httpAdapter.getHttpServer().on('connection', () => this.member.load.thread.shortenNextSlice());
  }
}
