import { type CallOptions, type Ticket, type TicketChange } from '@concordat/client';
import { type LinkCache, type StateClient, type VoteLink, voteLinks } from '@concordat/client/internal';
import { type ClientNames, isClientId } from '@concordat/shared-state/display-names';
import {
  type ComparedTicket,
  EXIT,
  follow,
  FollowedVoter,
  waitingFor,
  withEqual,
  type ExitCode,
} from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { integer } from '../../arguments/options';
import { clientText, namesIn } from '../../clients/shown-names';
import { type Session } from '../../session';
import { stateOptions, withSwarm } from '../../state/connection';
import { count } from '../../state/user-input';
import { checkInput } from '../../ticket/user-input';
import { actionText, approverNotes, argumentsSummary, visible } from '../../ticket/text';
import { linkFields, type LinkOf, ticketLinks } from '../../ticket/links';
import { addressedTo } from '../../ticket/notification';
import { addressOf, createWebhook, recipientOf, webhookOptions, type WebhookOptions } from './webhook-options';

interface WatchOptions extends WebhookOptions {
  readonly after?: number;
  readonly count?: number;
}

type LinksOf = (ticket: Ticket) => Promise<VoteLink[]>;

/** Without a cache, two reads for each line would make the watch fall behind a busy swarm. */
const LINK_CACHE_MS = 10_000;
const WEBHOOKS = ['webhook', 'webhookFile'];
const FREE_TEXT = ['name', 'reason'];

/**
 * Registers `concordat ticket watch`. The CLI calls the webhook itself, so that members never need to open outbound
 * connections.
 */
export function registerTicketWatch(ticket: Command, session: Session): void {
  const command = ticket
    .command('watch')
    .description('Print every change to tickets, policies, budgets and halts, in order, as it happens.')
    .option('--kind <kind>', 'show only tickets of this kind')
    .option(
      '--mine',
      'show only tickets that are waiting for you to vote on them or to settle them, including those that were waiting before the watch began',
    )
    .addOption(
      new Option('--after <revision>', 'start after this revision (default: the current revision)')
        .argParser(count)
        .conflicts(['mine', ...WEBHOOKS]),
    )
    .addOption(
      new Option('--count <n>', 'exit after this many lines')
        .argParser(integer(1, Number.MAX_SAFE_INTEGER))
        .conflicts(WEBHOOKS),
    );
  stateOptions(webhookOptions(command)).action(session.action((options: WatchOptions) => watch(options, session)));
}

function changeText(change: TicketChange, link: string | undefined, names: ClientNames): string {
  if (!('ticket' in change)) {
    const named = (field: string, value: unknown): unknown =>
      typeof value === 'string' && isClientId(value) && !FREE_TEXT.includes(field) ? clientText(value, names) : value;
    const terms = change.terms === null ? 'ended' : visible(JSON.stringify(change.terms, named));
    return [change.revision, change.name.replace('/', '\t'), terms].join('\t');
  }
  const { ticket } = change;
  const more = ticket.reason === '' ? argumentsSummary(ticket, 'private arguments') : ticket.reason;
  const notes = approverNotes(ticket, names);
  const last = notes === '' ? (link ?? []) : [link ?? '', notes];
  return [change.revision, 'ticket', ticket.id, ticket.state, actionText(ticket), visible(more), last]
    .flat()
    .join('\t');
}

async function* asChanges(tickets: AsyncIterable<Ticket>): AsyncGenerator<TicketChange, void, void> {
  for await (const ticket of tickets) yield { revision: ticket.revision, ticket };
}

function cachedLinks(
  swarm: StateClient,
  linkOf: LinkOf,
  voter: FollowedVoter | undefined,
  signal: AbortSignal,
): LinksOf {
  const cache: LinkCache = new Map();
  let clearedAtMs = performance.now();
  return (ticket) => {
    if (performance.now() - clearedAtMs > LINK_CACHE_MS) {
      cache.clear();
      clearedAtMs = performance.now();
    }
    return voteLinks(swarm, addressedTo(voter, ticket), linkOf(ticket.id), { cache, signal });
  };
}

async function print(
  swarm: StateClient,
  changes: AsyncIterable<TicketChange>,
  linesMax: number,
  linksOf: LinksOf,
  { output, limits }: Pick<Session, 'output'> & { readonly limits: CallOptions },
): Promise<void> {
  let left = linesMax;
  for await (const watched of changes) {
    const change: TicketChange & { readonly ticket?: ComparedTicket } =
      'ticket' in watched ? { ...watched, ticket: await withEqual(swarm.tickets, watched.ticket, limits) } : watched;
    const fields = linkFields('ticket' in change ? await linksOf(change.ticket) : []);
    const names = await namesIn(swarm, 'ticket' in change ? change.ticket.rejections : change.terms, output);
    output.result({ ...change, ...fields }, () => changeText(change, fields.link, names));
    if (--left === 0) return;
  }
}

async function watch(options: WatchOptions, session: Session): Promise<ExitCode> {
  const { kind, mine = false, timeoutMs } = options;
  checkInput({ op: 'list_tickets', kind });
  const address = addressOf(options, session);
  const linkOf = ticketLinks(options, session);
  const over = new AbortController();
  const { signal } = over;
  session.surroundings.outClosed?.addEventListener('abort', () => over.abort());
  await withSwarm(options, session, async (swarm) => {
    const { tickets } = swarm;
    // Make this read even if `--after` supplies the revision, so that the command fails if the swarm is unreachable.
    // The watch alone would wait forever on a wrong address.
    const { revision } = await tickets.list({ state: 'open', limit: 1 }, { timeoutMs });
    const recipient = await recipientOf(swarm, options, session);
    const after = options.after ?? revision;
    session.output.event({ event: 'watching', after }, `watching after revision ${after}`);
    const voter = mine ? new FollowedVoter(tickets) : undefined;
    const followed = follow(tickets, { kind, voter, timeoutMs, signal });
    // With a webhook, use `follow`, which recovers if the members have already discarded changes that it needs.
    // `tickets.watch` would fail in that case, and the webhook would stop with it.
    const changes =
      mine || address !== undefined
        ? asChanges(voter === undefined ? followed : waitingFor(voter, followed))
        : tickets.watch({ kind, after, signal });
    const served =
      address === undefined ? [] : [createWebhook(swarm, address, recipient, options, session).serve(signal)];
    const linksOf = cachedLinks(swarm, linkOf, voter, signal);
    const parts = { output: session.output, limits: { timeoutMs, signal } };
    await Promise.all([print(swarm, changes, options.count ?? Infinity, linksOf, parts), ...served]).finally(() =>
      over.abort(),
    );
  });
  return EXIT.done;
}
