import type { Policy, Ticket } from '@concordat/shared-state';
import type { ClientNames } from '@concordat/shared-state/display-names';
import { isApprover, type Standing, standingOf } from '../model/standing';
import { readNames, readPolicies, readTickets, recordedPolicy } from './reads';
import type { Session } from './session';

/** What each step of `depth` adds to both lists. */
export const INBOX_STEP = { entries: 25, pages: 2 };

export interface Entry extends Standing {
  readonly ticket: Ticket;
  readonly unit: Policy['unit'];
}

export interface Entries {
  readonly entries: readonly Entry[];
  readonly isCutOff: boolean;
}

export interface Inbox {
  readonly isApprover: boolean;
  readonly waiting: Entries;
  readonly voted: Entries;
  readonly names: ClientNames;
}

/** Reads the tickets that wait for the passkey's owner, and those on which the owner has voted. */
export async function readInbox(session: Session, depth: number): Promise<Inbox> {
  const policies = await readPolicies(session);
  const versions = [...policies];

  async function list(filter: { state?: 'asked' }, isListed: (standing: Standing) => boolean): Promise<Entries> {
    const { tickets, isCutOff } = await readTickets(session, filter, depth * INBOX_STEP.pages);
    const listed = tickets.map((ticket) => ({ ticket, ...standingOf(ticket, policies, session.id) })).filter(isListed);
    const entries: Entry[] = [];
    for (const each of listed.slice(0, depth * INBOX_STEP.entries)) {
      const policy = await recordedPolicy(session, each.ticket, versions);
      if (policy !== undefined) versions.push(policy);
      entries.push({ ...each, unit: policy?.unit });
    }
    return { entries, isCutOff: isCutOff || entries.length < listed.length };
  }

  const [waiting, voted] = await Promise.all([
    list({ state: 'asked' }, ({ isAwaited }) => isAwaited),
    list({}, ({ ownVote }) => ownVote !== undefined),
  ]);
  const requesters = [...waiting.entries, ...voted.entries].map(({ ticket }) => ticket.requester);
  return { isApprover: isApprover(policies, session.id), waiting, voted, names: await readNames(session, requesters) };
}
