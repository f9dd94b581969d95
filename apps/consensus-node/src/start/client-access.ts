import { type ApproverPage, CONFIG, LOGGER, type Logger } from '@concordat/service';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { ClientChanges } from '../access/client-changes';
import { MemberAccess } from '../access/member-access';
import { orderChanges } from '../access/order-changes';
import { approverHandlers } from '../approvers/approver-handlers';
import { Sessions } from '../approvers/sessions';
import { ConsensusMember } from '../wiring/consensus-member';
import { type NodeConfig } from './configure';

const CHECK_EVERY_MS = 500;

/** Adds admitted clients to the access policy before the API is served, and orders the party's changes to them. */
@Injectable()
export class ClientAccess implements OnModuleInit, OnModuleDestroy {
  readonly approverHandlers: ApproverPage['handlers'];
  private readonly changes: ClientChanges;
  private readonly access: MemberAccess;
  private readonly sessions: Sessions;
  private timer: NodeJS.Timeout | undefined;
  private ordering: Promise<void> | undefined;

  constructor(
    @Inject(CONFIG) private readonly config: NodeConfig,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly member: ConsensusMember,
  ) {
    this.changes = new ClientChanges(config.settings.local.CLIENT_CHANGES_DIR);
    this.access = new MemberAccess(member, config.accessPolicy.access, this.changes);
    this.sessions = new Sessions(member, this.access);
    const { access, sessions } = this;
    this.approverHandlers = approverHandlers({ member, identity: config.identity, access, sessions });
  }

  onModuleInit(): void {
    const { accessPolicy } = this.config;
    const { access, changes } = this;
    accessPolicy.sessions = this.sessions;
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
