import type { ListTickets, Policy, Ticket } from '@concordat/shared-state';
import { Refused } from '../../feed/requests';
import type { Session } from './session';

/** The result of a search that starts at the newest ticket. */
export interface Found {
  readonly tickets: readonly Ticket[];
  /** True if older tickets were not searched. */
  readonly isCutOff: boolean;
}

/** Resolves with undefined if the read fails with this error code. */
export const unless = <T>(code: string, reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((thrown: unknown) => {
    if (thrown instanceof Refused && thrown.code === code) return undefined;
    throw thrown;
  });

export async function readTickets(session: Session, filter: Omit<ListTickets, 'op'>, pagesMax: number): Promise<Found> {
  const tickets: Ticket[] = [];
  let rest = filter;
  for (let pages = 0; pages < pagesMax; pages++) {
    const page = await session.read({ op: 'list_tickets', ...rest });
    tickets.push(...page.tickets);
    if (page.next === null) return { tickets, isCutOff: false };
    rest = { ...filter, before: page.next };
  }
  return { tickets, isCutOff: true };
}

/** Reads the current policies that list the passkey. */
export async function readPolicies(session: Session): Promise<Policy[]> {
  const policies: Policy[] = [];
  for (;;) {
    const after = policies.at(-1)?.name;
    const page = await session.read({ op: 'list_policies', ...(after !== undefined && { after }) });
    policies.push(...page.policies);
    if (!page.more) return policies;
  }
}

/** Returns the policy version that decides a ticket, or undefined if the passkey may no longer read it. */
export async function recordedPolicy(
  session: Session,
  { policy: name, policy_version: version }: Ticket,
  known: readonly Policy[],
): Promise<Policy | undefined> {
  const found = known.find((policy) => policy.name === name && policy.version === version);
  return found ?? (await unless('NO_POLICY', session.read({ op: 'get_policy', name, version })))?.policy;
}
