import type { Millis } from '../ids';
import { PRIORITIES, type Category, type RequestHeader } from './request';

/** The facts about an envelope's requests that a member needs to admit, order and store the envelope. */
export class RequestSummary {
  /** The number of requests. */
  count = 0;
  /** The distinct categories, in the order in which they first occur. */
  categories: readonly Category[] = [];
  /** The highest priority, as an index into PRIORITIES. */
  priority = 0;
  earliestDeadline = Infinity as Millis;
  latestDeadline = 0 as Millis;
  /** The proposer of all requests, or undefined if their proposers differ. */
  proposer: string | undefined;

  add({ category, priority, expiresAt, proposer }: RequestHeader): void {
    if (!this.categories.includes(category)) this.categories = this.categories.concat(category);
    if (priority !== PRIORITIES[this.priority]) this.priority = Math.max(this.priority, PRIORITIES.indexOf(priority));
    if (expiresAt < this.earliestDeadline) this.earliestDeadline = expiresAt;
    if (expiresAt > this.latestDeadline) this.latestDeadline = expiresAt;
    this.proposer = this.count === 0 || proposer === this.proposer ? proposer : undefined;
    this.count++;
  }
}
