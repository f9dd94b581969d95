import { approverWithKey, type Policy, type Ticket } from '@concordat/shared-state';
import { isApprover, type Standing, standingOf } from '../model/standing';
import { type Participants, readParticipants } from './participants';
import { type Found, readPolicies, readTickets, recordedPolicy } from './reads';
import type { Session } from './session';

/** What each step of a list's depth adds: entries, and the result pages that are searched for them. */
export const INBOX_STEP = { waiting: { entries: 100, pages: 100 }, voted: { entries: 25 } };

export type Depths = Readonly<Record<keyof typeof INBOX_STEP, number>>;

export interface Entry extends Standing {
  readonly ticket: Ticket;
  readonly unit: Policy['unit'];
}

export interface Entries {
  readonly entries: readonly Entry[];
  /** The number of tickets that were found. `entries` are the first of them. */
  readonly count: number;
  /** True if older tickets were not searched. */
  readonly isCutOff: boolean;
}

export interface Inbox {
  readonly isApprover: boolean;
  /** The ticket that expires first comes first. */
  readonly waiting: Entries;
  /** The newest ticket comes first. */
  readonly voted: Entries;
  readonly participants: Participants;
}

async function findWaiting(session: Session, depth: number): Promise<Found> {
  const { tickets, isCutOff } = await readTickets(session, { state: 'asked' }, depth * INBOX_STEP.waiting.pages);
  return { tickets: [...tickets].sort((a, b) => a.expires_at - b.expires_at || a.id - b.id), isCutOff };
}

async function findVoted(session: Session, policies: readonly Policy[], depth: number): Promise<Found> {
  // Each policy can list the passkey under another approver id.
  const voters = new Set([session.id, ...policies.flatMap((each) => approverWithKey(each, session.id)?.id ?? [])]);
  const lists = await Promise.all(
    [...voters].map((voter) => readTickets(session, { voter, limit: INBOX_STEP.voted.entries }, depth)),
  );
  const byId = new Map(lists.flatMap(({ tickets }) => tickets).map((ticket) => [ticket.id, ticket]));
  return { tickets: [...byId.values()].sort((a, b) => b.id - a.id), isCutOff: lists.some((each) => each.isCutOff) };
}

/** Reads the tickets that wait for the passkey's owner, and those on which the owner has voted. */
export async function readInbox(session: Session, depths: Depths): Promise<Inbox> {
  const policies = await readPolicies(session);
  const versions = [...policies];

  async function list(
    name: keyof Depths,
    search: Promise<Found>,
    isListed: (standing: Standing) => boolean,
  ): Promise<Entries> {
    const { tickets, isCutOff } = await search;
    const listed = tickets.map((ticket) => ({ ticket, ...standingOf(ticket, policies, session.id) })).filter(isListed);
    const entries: Entry[] = [];
    for (const each of listed.slice(0, depths[name] * INBOX_STEP[name].entries)) {
      const policy = await recordedPolicy(session, each.ticket, versions);
      if (policy !== undefined) versions.push(policy);
      entries.push({ ...each, unit: policy?.unit });
    }
    return { entries, count: listed.length, isCutOff };
  }

  const [waiting, voted] = await Promise.all([
    list('waiting', findWaiting(session, depths.waiting), ({ isAwaited }) => isAwaited),
    list('voted', findVoted(session, policies, depths.voted), ({ ownVote }) => ownVote !== undefined),
  ]);
  const requesters = [...waiting.entries, ...voted.entries].map(({ ticket }) => ticket.requester);
  const participants = await readParticipants(session, requesters);
  return { isApprover: isApprover(policies, session.id), waiting, voted, participants };
}
