import type { AppDetails } from '../applications/types';
import type { Change } from '../results';
import type { Halt, Policy, Ticket } from '../tickets/types';
import { rangeOf, type KeyRange } from './key-ranges';

/** The items that a caller may read (Spec §17.7). A scope is valid only until the state changes. */
export interface Scope {
  /** The id of the restricted client. Absent if the scope includes everything. */
  readonly client?: string;
  /** Returns true if the caller may read the key, and the lock, with this name. */
  hasName(name: string): boolean;
  /** Returns the readable names that start with the prefix, in ascending order. */
  ranges(prefix: string): readonly KeyRange[];
  hasTicket(ticket: Ticket): boolean;
  /** Returns true if the caller may read the key records of this kind and account. */
  hasRecord(kind: string, account: string): boolean;
  hasPolicy(policy: Policy): boolean;
  hasBudget(name: string): boolean;
  hasHalt(halt: Pick<Halt, 'scope' | 'name'>): boolean;
  hasApp(app: Pick<AppDetails, 'callers' | 'readers'>): boolean;
  hasChange(change: Change): boolean;
}

const always = (): boolean => true;

/** The scope of every caller that is not a restricted client. */
export const UNRESTRICTED: Scope = {
  hasName: always,
  ranges: (prefix) => [rangeOf(prefix)],
  hasTicket: always,
  hasRecord: always,
  hasPolicy: always,
  hasBudget: always,
  hasHalt: always,
  hasApp: always,
  hasChange: always,
};
