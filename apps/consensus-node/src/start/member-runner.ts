import { NatsServiceStrategy } from '@concordat/nats';
import { Cleanup, CONFIG } from '@concordat/service';
import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { PeerVerifier } from '../peers/peer-verifier';
import { ConsensusMember } from '../wiring/consensus-member';
import { type NodeConfig } from './configure';

/**
 * Starts the member before its API is served. The member stops after the servers close, and before the bus and the
 * data directory close.
 */
@Injectable()
export class MemberRunner implements OnModuleInit {
  constructor(
    private readonly member: ConsensusMember,
    private readonly cleanup: Cleanup,
    @Inject(CONFIG) { identity }: NodeConfig,
    strategy: NatsServiceStrategy,
  ) {
    const verifier = new PeerVerifier({ identity, committee: () => member.committee });
    strategy.authenticate = (request) => verifier.authenticate(request);
  }

  onModuleInit(): void {
    this.member.start();
    this.cleanup.add(() => this.member.stop());
  }
}
