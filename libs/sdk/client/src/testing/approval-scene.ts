import type { PolicyTerms, Ticket } from '@concordat/shared-state';
import { TicketScene } from './ticket-scene';

/** A swarm in which `payer` requests and executes, and `agent` approves under the name `finance`. */
export class ApprovalScene extends TicketScene {
  override policy(terms: Partial<PolicyTerms> = {}): void {
    super.policy({ rule: 1, approvers: [{ id: this.agent.tickets.id ?? '', name: 'finance' }], ...terms });
  }

  readonly approve = (ticket: Ticket): Promise<Ticket> => this.agent.tickets.vote(ticket, true);
  readonly reject = (ticket: Ticket): Promise<Ticket> => this.agent.tickets.vote(ticket, false, { reason: 'too much' });
}
