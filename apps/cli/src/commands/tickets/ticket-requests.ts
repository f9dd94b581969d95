import { type TicketState } from '@concordat/client';
import { voteLinks } from '@concordat/client/internal';
import { EXIT, requestTicket, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { type Session } from '../../session';
import { type KeyOptions } from '../../state/client-key';
import { keyOption, stateOptions, type StateOptions, withSwarm } from '../../state/connection';
import { hadNoEffect, printAwaited, withAgain } from '../../ticket/request-ticket';
import {
  argumentOptions,
  type ArgumentOptions,
  askOf,
  askOptions,
  type AskOptions,
  readArguments,
  ticketArgument,
  waitOption,
} from '../../ticket/user-input';
import { stateText } from '../../ticket/text';
import { linkFields, ticketLinks } from '../../ticket/links';
import { waitWhileApprovable, warnIfStranded } from '../../ticket/watch-approvers';
import { ownKey } from '../../clients/client-arguments';

interface NamedAskOptions extends AskOptions, ArgumentOptions {
  readonly once: string;
}

interface WaitOptions extends StateOptions {
  readonly wait?: number;
  readonly end?: boolean;
}

const WAIT_HELP = `\nExit codes:\n  0   the ticket is granted, started or done\n  ${EXIT.no}   the ticket ended as refused, revoked, lapsed (expired), failed or no_effect, or too few approvers can vote\n  ${EXIT.stillWaiting}  the time in --wait has passed\n  ${EXIT.unsure}  the ticket is unsure: its action started, but the outcome is unknown`;

/** Registers the requester's commands: `concordat ticket whoami`, `request` and `wait`. */
export function registerTicketRequests(ticket: Command, session: Session): void {
  keyOption(ticket.command('whoami'))
    .description(
      'Print the client id of your signing key. Policies identify you by this id. Works without a running swarm; `concordat state id --name` prints your name.',
    )
    .addOption(genesisOption())
    .action(session.action((options: KeyOptions) => whoami(options, session)));
  const asking = askOptions(ticket.command('request'))
    .description(
      'Request approval for one action, and print the id of its ticket. The command does not wait for the votes.',
    )
    .requiredOption(
      '--once <key>',
      'ticket key: your name for this action, such as invoice-17; a repeated request with the same name returns the same ticket',
    );
  stateOptions(argumentOptions(asking, 'exact arguments of the action (default: {})')).action(
    session.action((options: NamedAskOptions) => ask(options, session)),
  );
  const waiting = ticket
    .command('wait')
    .description('Wait until a ticket is granted or has ended.')
    .addArgument(ticketArgument())
    .option('--end', 'keep waiting after the grant, until the ticket has ended or is unsure')
    .addOption(waitOption())
    .addHelpText('after', WAIT_HELP);
  stateOptions(waiting).action(session.action((id: number, options: WaitOptions) => wait(id, options, session)));
}

function whoami(options: KeyOptions, session: Session): ExitCode {
  const own = ownKey(options, session);
  session.output.result(own, () => own.id);
  return EXIT.done;
}

async function ask(options: NamedAskOptions, session: Session): Promise<ExitCode> {
  const { output } = session;
  const actionArguments = await readArguments(options);
  const request = askOf(options, options.once, actionArguments === undefined ? {} : actionArguments);
  const linkOf = ticketLinks(options, session);
  return withSwarm(options, session, async (swarm) => {
    const { tickets } = swarm;
    const ticket = await requestTicket(tickets, await withAgain(tickets, request, options), {
      timeoutMs: options.timeoutMs,
    });
    const links = await voteLinks(swarm, ticket, linkOf(ticket.id));
    output.result({ ...ticket, ...linkFields(links) }, () => String(ticket.id));
    await warnIfStranded(tickets, ticket, options.timeoutMs, output);
    const isOver = hadNoEffect(ticket);
    if (output.json) return isOver ? EXIT.no : EXIT.done;
    if (ticket.state === 'asked') await printAwaited(swarm, ticket, output, options.timeoutMs, links);
    else output.event({}, `concordat: ${stateText(ticket)}${isOver ? '; pass --again to request a new ticket' : ''}`);
    return isOver ? EXIT.no : EXIT.done;
  });
}

function exitCodeAfterWait(state: TicketState, toEnd: boolean): ExitCode {
  if (state === 'asked') return EXIT.stillWaiting;
  if (state === 'granted' || state === 'started') return toEnd ? EXIT.stillWaiting : EXIT.done;
  if (state === 'unsure') return EXIT.unsure;
  return state === 'done' ? EXIT.done : EXIT.no;
}

async function wait(id: number, options: WaitOptions, session: Session): Promise<ExitCode> {
  const { wait: waitMs, end = false, timeoutMs } = options;
  const until: readonly TicketState[] | undefined = end ? ['unsure'] : undefined;
  const ticket = await withSwarm(options, session, ({ tickets }) =>
    waitWhileApprovable(tickets, id, { until, waitMs, timeoutMs }, session.output),
  );
  session.output.result(ticket, () => stateText(ticket));
  return exitCodeAfterWait(ticket.state, end);
}
