import type { Ticket } from '@concordat/client';
import { linksText, voteLinks } from '@concordat/client/internal';
import { type End, ENDS } from '@concordat/shared-state';
import { EXIT, usageError, withArguments, withEqual, type ExitCode } from '@concordat/tooling';
import { Argument, type Command, InvalidArgumentError } from 'commander';
import { type Session } from '../../session';
import {
  offlineOption,
  operatorKeyOption,
  stateOptions,
  type StateOptions,
  withSwarm,
  withWrite,
} from '../../state/connection';
import { flag, sameSwarmCommand } from '../../state/same-swarm';
import { stillStarted, withEndAdvice, withVoteAdvice } from '../../ticket/refusals';
import {
  argumentOptions,
  type ArgumentOptions,
  checkInput,
  cost,
  readArguments,
  readSalt,
  ticketArgument,
} from '../../ticket/user-input';
import { shownPolicy, stateText, ticketText } from '../../ticket/text';
import { checkShown, confirmDespiteRejections } from '../../ticket/voting';
import { ticketLinks } from '../../ticket/links';
import { namesIn } from '../../clients/shown-names';

interface ReasonOptions extends StateOptions {
  readonly reason?: string;
}

interface VoteOptions extends ReasonOptions, ArgumentOptions {
  readonly digest?: string;
}

interface EndOptions extends ReasonOptions {
  readonly asOperator?: boolean;
  readonly out?: string;
}

interface SettleOptions extends EndOptions {
  readonly cost?: number;
  readonly force?: boolean;
  readonly early?: boolean;
}

function digestText(text: string): string {
  if (!/^[0-9a-f]{64}$/i.test(text)) throw new InvalidArgumentError('It must be 64 hexadecimal digits.');
  return text.toLowerCase();
}

const reasonOption = (command: Command): Command =>
  command.option('--reason <text>', 'reason, which is stored in the ticket');

const endOptions = (command: Command): Command =>
  stateOptions(
    operatorKeyOption(offlineOption(reasonOption(command)).option('--as-operator', "sign with an operator's key")),
  );

/** Registers `concordat ticket vote`, `revoke` and `settle`. */
export function registerTicketVerdicts(ticket: Command, session: Session): void {
  const voting = reasonOption(ticket.command('vote'))
    .description(
      'Approve or reject a ticket, and print the action that you voted on. On a terminal, asks before it approves an action or key that was rejected before.',
    )
    .addArgument(ticketArgument())
    .addArgument(new Argument('<vote>', 'your vote').choices(['approve', 'reject']));
  argumentOptions(voting, "vote only if these are the ticket's arguments")
    .option('--salt-file <file>', "file with the requester's secret salt, for a ticket with private arguments")
    .option(
      '--digest <hex>',
      'vote only if the ticket has this digest; allows approval without seeing the arguments',
      digestText,
    );
  stateOptions(voting).action(
    session.action((id: number, choice: string, options: VoteOptions) =>
      vote(id, choice === 'approve', options, session),
    ),
  );
  endOptions(ticket.command('revoke'))
    .description('Cancel a ticket that has not started. Only its requester or an operator can do this.')
    .addArgument(ticketArgument())
    .action(session.action((id: number, options: EndOptions) => revoke(id, options, session)));
  const settling = ticket
    .command('settle')
    .description(
      'Record the outcome of an unsure ticket, whose action started but never reported a result. Only its executor or an operator can do this.',
    )
    .addArgument(ticketArgument())
    .addArgument(new Argument('<outcome>', 'the outcome that you confirmed at the affected resource').choices(ENDS))
    .option('--cost <n>', "actual cost (default: the ticket's maximum cost, or 0 for no_effect)", cost)
    .option(
      '--force',
      'as the executor, settle a started ticket before it is unsure; use only if no process is still running it',
    )
    .option(
      '--early',
      'as an operator, settle before the receipt expires, after a wrong date; use only if no resource accepts the receipt',
    );
  endOptions(settling).action(
    session.action((id: number, outcome: End, options: SettleOptions) => settle(id, outcome, options, session)),
  );
}

const signerOf = ({ asOperator, operatorKey }: EndOptions): 'client' | 'operator' =>
  asOperator === true || operatorKey !== undefined ? 'operator' : 'client';

async function vote(id: number, approve: boolean, options: VoteOptions, session: Session): Promise<ExitCode> {
  const { reason, saltFile, digest, timeoutMs } = options;
  const actionArguments = await readArguments(options);
  if (saltFile !== undefined && actionArguments === undefined)
    throw usageError('--salt-file requires --arguments or --arguments-file.');
  const shown = { arguments: actionArguments, salt: saltFile === undefined ? undefined : readSalt(saltFile), digest };
  const liveLink = ticketLinks(options, session)(id);
  const { columns } = session.surroundings;
  return withSwarm(options, session, async (swarm) => {
    const { tickets } = swarm;
    const whole = await withArguments(tickets, await tickets.get(id, { timeoutMs }), { timeoutMs });
    const asked = await withEqual(tickets, whole, { timeoutMs });
    const checked = checkShown(asked, shown, approve);
    if (approve) await confirmDespiteRejections(swarm, asked, { checked, timeoutMs }, session.output);
    const voted = await tickets.vote(asked, approve, { reason, timeoutMs }).catch(async (thrown: unknown) => {
      throw await withVoteAdvice(thrown, tickets, sameSwarmCommand(options, session), { timeoutMs });
    });
    const ticket = { ...asked, ...voted, arguments: asked.arguments };
    const policy = session.output.json ? undefined : await shownPolicy(tickets, ticket, timeoutMs);
    const names = await namesIn(swarm, [ticket, policy?.approvers], session.output);
    const link = session.output.json ? undefined : linksText(await voteLinks(swarm, ticket, liveLink));
    const message = `Your vote to ${approve ? 'approve' : 'reject'} was recorded. Now ${stateText(ticket)}.`;
    session.output.result(ticket, () => `${ticketText(ticket, { names, policy, checked, link, columns })}\n${message}`);
    return EXIT.done;
  });
}

async function revoke(id: number, options: EndOptions, session: Session): Promise<ExitCode> {
  const { reason, timeoutMs } = options;
  checkInput({ op: 'revoke_ticket', ticket: id, reason });
  const words = ['ticket', 'revoke', String(id), ...flag('--reason', reason)];
  const ticket = await withWrite(
    options,
    session,
    ({ tickets }) =>
      tickets.revoke(id, { reason, timeoutMs }).catch((thrown: unknown) => {
        throw withEndAdvice(thrown, words, sameSwarmCommand(options, session));
      }),
    signerOf(options),
  );
  session.output.result(ticket, () => stateText(ticket));
  return EXIT.done;
}

/** Members replace a reported cost if the policy derives it, because an executor's report must not fail. */
function checkCost(
  ticket: Ticket,
  { outcome, cost }: { readonly outcome: End; readonly cost: number | undefined },
): void {
  const charged = outcome === 'no_effect' ? 0 : ticket.cost_max;
  if (ticket.cost_from !== undefined && cost !== undefined && cost !== charged)
    throw usageError(
      `ticket ${ticket.id} takes its cost from the arguments, so it is charged ${charged}: remove --cost.`,
    );
}

async function settle(id: number, outcome: End, options: SettleOptions, session: Session): Promise<ExitCode> {
  const { reason, force = false, timeoutMs } = options;
  const end = { outcome, cost: options.cost, reason, early: options.early };
  checkInput({ op: 'finish', ticket: id, ...end });
  const words = [
    'ticket',
    'settle',
    String(id),
    outcome,
    ...flag('--cost', end.cost?.toString()),
    ...(end.early === true ? ['--early'] : []),
    ...flag('--reason', reason),
  ];
  const command = sameSwarmCommand(options, session);
  const ticket = await withWrite(
    options,
    session,
    async ({ tickets }) => {
      const known = force && end.cost === undefined ? undefined : await tickets.get(id, { timeoutMs });
      if (known !== undefined) checkCost(known, end);
      // Members accept an outcome from the executor at any time. While the ticket is `started`, the CLI still requires
      // `--force`, because another process with the same signing key may be running the action.
      const isRunning = !force && known?.state === 'started';
      if (isRunning && known.executor === tickets.id)
        throw stillStarted(known, command([...words, '--force'], signerOf(options)));
      if (isRunning && (signerOf(options) === 'operator' || options.out !== undefined))
        throw stillStarted(known, undefined);
      return tickets.finish(id, end, { timeoutMs }).catch((thrown: unknown) => {
        throw withEndAdvice(thrown, words, command);
      });
    },
    signerOf(options),
  );
  session.output.result(ticket, () => stateText(ticket));
  return EXIT.done;
}
