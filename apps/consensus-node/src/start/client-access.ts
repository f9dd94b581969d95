import { CONFIG, LOGGER, type Logger } from '@concordat/service';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { ClientChanges } from '../access/client-changes';
import { MemberAccess } from '../access/member-access';
import { orderChanges } from '../access/order-changes';
import { ConsensusMember } from '../member/consensus-member';
import { type NodeConfig } from './configure';

const CHECK_EVERY_MS = 500;

/** Adds admitted clients to the access policy before the API is served, and orders the party's changes to them. */
@Injectable()
export class ClientAccess implements OnModuleInit, OnModuleDestroy {
  private timer: NodeJS.Timeout | undefined;
  private ordering: Promise<void> | undefined;

  constructor(
    @Inject(CONFIG) private readonly config: NodeConfig,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly member: ConsensusMember,
  ) {}

  onModuleInit(): void {
    const { accessPolicy, settings } = this.config;
    const changes = new ClientChanges(settings.local.CLIENT_CHANGES_DIR);
    const access = new MemberAccess(this.member, accessPolicy.access, changes);
    accessPolicy.access = access;
    this.timer = setInterval(() => {
      if (!access.catchUp.isComplete()) return;
      this.ordering ??= orderChanges(this.member, changes, this.logger).finally(() => (this.ordering = undefined));
    }, CHECK_EVERY_MS).unref();
  }

  onModuleDestroy(): void {
    clearInterval(this.timer);
  }
}
