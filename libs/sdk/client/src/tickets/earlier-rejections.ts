import { supports } from '@concordat/protocol';
import { type EarlierRejections, rejectionsAmong, rejectionsQuestion, type Ticket } from '@concordat/shared-state';
import type { LoopParts } from '../actions/loop-client';
import { readShared, type TicketLister } from '../actions/shared-reads';
import { checkSurplus } from '../options/check-options';
import { type Channel, order } from '../state/channel';
import { isUnsupported } from '../state/lock-request';
import type { CallOptions } from '../state/types';

type Client = TicketLister & { readonly loopParts: Pick<LoopParts, 'protocol'> };

/** Without the members' index, this many pages of the kind are searched. Each has up to 200 tickets or 128 KiB. */
const PAGES_MAX = 5;

async function listNewest(
  tickets: TicketLister,
  kind: string,
  options: CallOptions,
): Promise<{ readonly listed: readonly Ticket[]; readonly isAll: boolean }> {
  const listed: Ticket[] = [];
  let before: number | null | undefined;
  for (let pages = 0; pages < PAGES_MAX && before !== null; pages++) {
    const page = await tickets.list({ kind, ...(before !== undefined && { before }) }, options);
    listed.push(...page.tickets);
    before = page.next;
  }
  return { listed, isAll: before === null };
}

/** Resolves with undefined if the members have no complete index of rejections. */
async function askMembers(
  channel: Channel,
  ticket: Ticket,
  options: CallOptions,
  ...surplus: []
): Promise<EarlierRejections | undefined> {
  checkSurplus('askMembers', surplus);
  try {
    return (await order(channel, { op: 'equal_tickets', ...rejectionsQuestion(ticket) }, options)).rejections;
  } catch (thrown) {
    // A client without a genesis learns only from this failure that the protocol is older than 5.
    if (isUnsupported(thrown)) return undefined;
    throw thrown;
  }
}

/** Implements `tickets.rejections`. */
export async function earlierRejections(
  tickets: Client,
  channel: Channel,
  ticket: Ticket,
  options: CallOptions,
): Promise<EarlierRejections> {
  const mayHaveIndex = (): boolean =>
    channel.id === undefined || supports(tickets.loopParts.protocol(), 'earlierRejections');
  const asksFirst = mayHaveIndex();
  const found = asksFirst ? await askMembers(channel, ticket, options) : undefined;
  if (found !== undefined) return found;
  const { kind } = ticket;
  const { listed, isAll } = await readShared(tickets, ['rejections', kind], options, (limits) =>
    listNewest(tickets, kind, limits),
  );
  // The responses name the current protocol, so the first call after an upgrade does not rely on lists.
  const upgraded = !asksFirst && mayHaveIndex() ? await askMembers(channel, ticket, options) : undefined;
  return upgraded ?? rejectionsAmong(ticket, listed, isAll);
}
