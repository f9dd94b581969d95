import { type CallOptions, type Ticket } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { type Approver, fullName, keysOf } from '@concordat/shared-state';

/** Like a FollowedVoter, for an approver whose key this client does not have. */
export class FollowedApprover {
  /** An entry `kind/id` for each kind of ticket that she approves. */
  private roles = new Set<string>();

  /** `id` is her id in a policy, or one of her keys. Her full `name` still identifies her after a key is replaced. */
  constructor(
    private readonly swarm: Pick<StateClient, 'tickets' | 'clients'>,
    private readonly id: string,
    private readonly name?: string,
  ) {}

  get isInPolicy(): boolean {
    return this.roles.size > 0;
  }

  awaitsVote({ kind, waiting_for: awaited }: Ticket): boolean {
    return awaited.some((id) => this.roles.has(`${kind}/${id}`));
  }

  /** Reads the policies. Resolves with true if her roles have changed. */
  async reload(options: CallOptions): Promise<boolean> {
    const { swarm, id, name } = this;
    const policies = await swarm.tickets.policies(options);
    const keys = new Set(policies.flatMap(({ approvers }) => approvers.flatMap(keysOf)));
    const records = name === undefined ? [] : await swarm.clients.getMany([...keys], options);
    const ownKeys = [id, ...records.flatMap((client) => (client && fullName(client) === name ? [client.id] : []))];
    const isOwn = (approver: Approver): boolean =>
      approver.id === id || keysOf(approver).some((key) => ownKeys.includes(key));
    const before = [...this.roles].join();
    this.roles = new Set(
      policies.flatMap(({ kinds, approvers }) =>
        approvers.filter(isOwn).flatMap((own) => kinds.map((kind) => `${kind}/${own.id}`)),
      ),
    );
    return [...this.roles].join() !== before;
  }
}
