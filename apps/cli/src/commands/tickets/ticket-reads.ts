import { isDeepStrictEqual } from 'node:util';
import { type Ticket, type TicketFilter } from '@concordat/client';
import { linksText, voteLinks } from '@concordat/client/internal';
import { TICKET_BOUNDS, TICKET_STATES, TicketsOfKey } from '@concordat/shared-state';
import { type ClientNames } from '@concordat/shared-state/display-names';
import {
  type ComparedTicket,
  EXIT,
  type ExitCode,
  renderTable,
  shortened,
  STANDARD_STREAM,
  withArguments,
  withEqual,
} from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { integer } from '../../arguments/options';
import { writeOutput } from '../../output/output-file';
import { supersedesJson } from '../../output/supersedes-json';
import { type Session } from '../../session';
import { stateOptions, type StateOptions, withSwarm } from '../../state/connection';
import { checkInput, ticketArgument } from '../../ticket/user-input';
import { approverNotes, argumentsSummary, shownPolicy, statePhrase, ticketText, visible } from '../../ticket/text';
import { linkFields, ticketLinks } from '../../ticket/links';
import { warnIfStranded } from '../../ticket/watch-approvers';
import { CLIENT_FORMS, ClientArguments } from '../../clients/client-arguments';
import { namesIn } from '../../clients/shown-names';
import { allowPartialOption, type PartialOptions, requireWhole } from '../../output/partial-result';

interface ListOptions extends StateOptions, PartialOptions, Pick<TicketFilter, 'state' | 'kind'> {
  readonly mine?: boolean;
  readonly client?: string;
  readonly limit?: number;
}

interface ReceiptOptions extends StateOptions {
  readonly out?: string;
}

const LISTED = 50;
const OLDER = 'There are older tickets: increase --limit to see them.';
const CELL_LENGTH_MAX = 48;

/** Registers `concordat ticket show`, `list` and `receipt`. */
export function registerTicketReads(ticket: Command, session: Session): void {
  stateOptions(ticket.command('show'))
    .description(`Show a ticket with its arguments and votes. Exits with ${EXIT.absent} if the ticket does not exist.`)
    .addArgument(ticketArgument())
    .action(session.action((id: number, options: StateOptions) => show(id, options, session)));
  const listing = ticket
    .command('list')
    .description('List tickets, newest first.')
    .option('--mine', 'list only tickets that are waiting for you to vote, and tickets that you requested or started')
    .addOption(new Option('--client <client>', `like --mine, for another client: ${CLIENT_FORMS}`).conflicts('mine'))
    .option('--kind <kind>', 'list only tickets of this kind')
    .addOption(
      new Option('--state <state>', 'list only tickets in this state; open means all that have not ended').choices([
        'open',
        ...TICKET_STATES,
      ]),
    )
    .option(
      '--limit <n>',
      `maximum number of tickets to list (default: ${LISTED}, and exit with 7 if there are more)`,
      integer(1, 100_000),
    )
    .addOption(allowPartialOption());
  stateOptions(listing).action(session.action((options: ListOptions) => list(options, session)));
  stateOptions(ticket.command('receipt').option('--out <file>', 'write the receipt to this file'))
    .description(
      "Print a ticket's receipt: the ticket with the members' signatures, which `concordat verify` checks offline.",
    )
    .addArgument(ticketArgument())
    .action(session.action((id: number, options: ReceiptOptions) => receipt(id, options, session)));
}

function show(id: number, options: StateOptions, session: Session): Promise<ExitCode> {
  const [{ timeoutMs }, { output }] = [options, session];
  const liveLink = ticketLinks(options, session)(id);
  return withSwarm(options, session, async (swarm) => {
    const { tickets } = swarm;
    const whole = await withArguments(tickets, await tickets.get(id, { timeoutMs }), { timeoutMs });
    const ticket = await withEqual(tickets, whole, { timeoutMs });
    if (ticket.arguments === null && ticket.arguments_bytes !== undefined)
      output.event(
        { event: 'arguments_dropped', ticket: id },
        `concordat: ticket ${id} has ended, and its arguments are no longer stored`,
      );
    const policy = output.json ? undefined : await shownPolicy(tickets, ticket, timeoutMs);
    const names = await namesIn(swarm, [ticket, policy?.approvers], output);
    const links = await voteLinks(swarm, ticket, liveLink);
    output.result({ ...ticket, ...linkFields(links) }, () =>
      ticketText(ticket, { names, policy, link: linksText(links), columns: session.surroundings.columns }),
    );
    await warnIfStranded(tickets, ticket, timeoutMs, output);
    return EXIT.done;
  });
}

const cell = (text: string): string => shortened(visible(text), CELL_LENGTH_MAX);

function rowOf(ticket: Ticket, own: TicketsOfKey): unknown[] {
  const { id, state, kind, resource, key, cost, cost_max: costMax, waiting_for: awaited } = ticket;
  const others = awaited.length - Number(own.awaitsVote(ticket));
  const who = [...(others < awaited.length ? ['you'] : []), ...(others > 0 ? [`${others} more`] : [])];
  const argumentsCell = cell(argumentsSummary(ticket, 'private'));
  return [id, state, kind, cell(resource), cell(key), argumentsCell, cost ?? costMax, who.join(', ')];
}

function noteLine(ticket: ComparedTicket, names: ClientNames): string {
  const notes = approverNotes(ticket, names);
  return notes && `\nticket ${ticket.id}: ${notes}`;
}

const SEARCHES_AT_ONCE = 16;

async function list(options: ListOptions, session: Session): Promise<ExitCode> {
  const { state, kind, mine = false, limit = LISTED, timeoutMs } = options;
  checkInput({ op: 'list_tickets', kind });
  const client =
    options.client === undefined
      ? undefined
      : await new ClientArguments(options, session).id(options.client, '--client', 'refer');
  const linkOf = ticketLinks(options, session);
  return withSwarm(options, session, async (swarm) => {
    const { tickets } = swarm;
    const { id: me = '' } = tickets;
    const policies = await tickets.policies({ timeoutMs });
    const own = new TicketsOfKey(me, policies);
    const concerned = mine ? own : client === undefined ? undefined : new TicketsOfKey(client, policies);
    // Fetch one extra ticket to find out whether more exist.
    const pageLimit = Math.min(limit + 1, TICKET_BOUNDS.listed);
    const filter = { limit: pageLimit, ...(state && { state }), ...(kind && { kind }) };
    const found: Ticket[] = [];
    for (let before: number | null | undefined; before !== null && found.length <= limit;) {
      const asked: TicketFilter = { ...filter, ...(before !== undefined && { before }) };
      const pages = (concerned?.parties ?? []).map((party) => tickets.list({ ...asked, party }, { timeoutMs }));
      const page = concerned?.merge(pageLimit, await Promise.all(pages)) ?? (await tickets.list(asked, { timeoutMs }));
      found.push(...page.tickets);
      before = page.next;
    }
    const more = found.length > limit;
    const isCut = more && options.limit === undefined;
    const shown: ComparedTicket[] = [];
    for (const left = found.slice(0, limit); left.length > 0;) {
      const searches = left.splice(0, SEARCHES_AT_ONCE).map((each) => withEqual(tickets, each, { timeoutMs }));
      shown.push(...(await Promise.all(searches)));
    }
    const names = await namesIn(
      swarm,
      shown.map((each) => each.rejections),
      session.output,
    );
    session.output.result({ tickets: shown.map((each) => ({ ...each, link: linkOf(each.id) })), more }, () => {
      const head = ['ticket', 'state', 'kind', 'resource', 'ticket key', 'arguments', 'cost', 'waits for'];
      const rows = shown.map((each) => rowOf(each, own));
      const rest = more && !isCut ? `\n${OLDER}` : '';
      const notes = shown.map((each) => noteLine(each, names)).join('');
      return rows.length === 0 ? 'no tickets' : `${renderTable(head, rows)}${notes}${rest}`;
    });
    return requireWhole(isCut ? [OLDER] : [], options, session.output);
  });
}

async function receipt(id: number, options: ReceiptOptions, session: Session): Promise<ExitCode> {
  const { out: file, timeoutMs } = options;
  const signed = await withSwarm(options, session, ({ tickets }) => tickets.receipt(id, { timeoutMs }));
  // Escape invisible characters. They can occur only inside JSON strings, where an escape does not change the value.
  const text = JSON.stringify(signed, undefined, 2).replace(/[^\n]+/g, visible);
  if (file === undefined) session.output.result(signed, () => text);
  else {
    const { state } = signed.ticket;
    const supersedes = supersedesJson(signed, ({ ticket }) => isDeepStrictEqual(ticket, signed.ticket));
    writeOutput(file, `${text}\n`, { output: session.output, supersedes });
    session.output.result(
      { file, ticket: id, state },
      () => `${file === STANDARD_STREAM ? 'The receipt' : file} shows that ticket ${id} ${statePhrase(state)}`,
    );
  }
  return EXIT.done;
}
