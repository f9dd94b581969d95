import { DAY_MS } from '@concordat/protocol';
import type { Ask } from '../tickets/requests';
import type { PolicyTerms, Ticket } from '../tickets/types';
import { basisOf } from './bench';
import { ClientBench } from './client-bench';
import type { Answer } from './ticket-bench';

/** A policy without votes and budget, which has the default periods. */
const UNVOTED: Partial<PolicyTerms> = { rule: 0, budget: null, keep_ms: 30 * DAY_MS };

/** A ClientBench for tests that span days. */
export class RetentionBench extends ClientBench {
  constructor(terms: Partial<PolicyTerms> = {}, basis = basisOf()) {
    super({ ...UNVOTED, ...terms }, basis);
    this.refusalsMayDrop = true;
  }

  override policy(terms: Partial<PolicyTerms> = {}): Answer {
    return super.policy({ ...UNVOTED, ...terms });
  }

  /** Runs the action of a ticket key, and returns its ticket's id. */
  pay(key: string, fields: Partial<Ask> = {}, outcome: 'done' | 'failed' | 'unsure' = 'done'): number {
    const id = this.ask({ key, ...fields }).ticket?.id ?? 0;
    this.start(id);
    this.finish(id, outcome);
    return id;
  }

  /** Lets days pass, with one write after each `stepDays`. */
  pass(days: number, stepDays = 10): void {
    for (let left = days; left > 0; left -= stepDays) {
      this.time += Math.min(left, stepDays) * DAY_MS;
      this.run('other', { op: 'renew', leases: [] });
    }
  }

  find(key: string, name = 'agent'): Ticket | null {
    return this.run(name, { op: 'find_ticket', kind: 'pay', key }).ticket ?? null;
  }

  /** Returns how much members still store of a ticket key. */
  stored(key: string): 'whole' | 'shrunk' | 'hidden' | 'nothing' {
    const ticket = this.find(key);
    return ticket === null ? 'nothing' : (ticket.partial ?? 'whole');
  }
}
