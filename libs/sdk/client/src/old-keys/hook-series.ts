import { createHash } from 'node:crypto';
import type { Ticket } from '@concordat/shared-state';
import type { CallOptions } from '../state/types';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import { latestTickets, mayHaveTicketsBefore } from './old-tickets';

/** The tool call that a hook's series of tickets is for. */
export interface HookCall {
  readonly kind: string;
  readonly sessionId: string;
  /** The digest of the action, or of its preview if it has one. */
  readonly digest: string;
  readonly hasPreview: boolean;
  /** The cost in the hook's rule. */
  readonly cost: number;
}

/** Finds a hook's tickets from before protocol 5, when the prefix of their keys depended on the client and the cost. */
export class OldHookSeries {
  constructor(
    private readonly tickets: SwarmTickets,
    private readonly call: HookCall,
  ) {}

  /** Returns true if a ticket has the key that its requester would have given to this call. */
  includes({ key, requester, cost_max: cost }: Ticket): boolean {
    return [cost, this.call.cost, 0].some((each) => key.startsWith(this.prefixFor(requester, each)));
  }

  /** Returns this client's prefix, or undefined if the swarm can have no ticket with it. */
  async clientsPrefix(options: CallOptions): Promise<string | undefined> {
    if (!mayHaveTicketsBefore(this.tickets, 'callerlessKeys')) return undefined;
    const { kind, cost } = this.call;
    const policies = cost === 0 ? [] : await this.tickets.policies(options);
    // With `cost_from`, no ticket records the rule's cost, so the prefix omitted it.
    const isDerived = policies.some((policy) => policy.kinds.includes(kind) && policy.cost_from !== undefined);
    return this.prefixFor(this.tickets.id, isDerived ? 0 : cost);
  }

  /** Lists the tickets among which a large input may have one of protocol 2, with a preview in place of the arguments. */
  async previewCandidates(options: CallOptions): Promise<readonly Ticket[]> {
    const { tickets, call } = this;
    const mayHavePreview = call.hasPreview && mayHaveTicketsBefore(tickets, 'largeArguments');
    return mayHavePreview ? latestTickets(tickets, call.kind, options) : [];
  }

  private prefixFor(client: string | undefined, cost: number): string {
    const text = JSON.stringify([client, this.call.sessionId, this.call.digest, cost]);
    return `hook/${createHash('sha256').update(text).digest('hex')}/`;
  }
}
