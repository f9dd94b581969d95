import { type Halt, type HaltTarget, type TicketBudget } from '@concordat/client';
import { TICKET_BOUNDS } from '@concordat/shared-state';
import { EXIT, renderTable, usageError, type ExitCode } from '@concordat/tooling';
import { type ClientNames } from '@concordat/shared-state/display-names';
import { type Command } from 'commander';
import { type Session } from '../../session';
import {
  keyOption,
  operatorOptions,
  stateOptions,
  type StateOptions,
  withRead,
  withWrite,
} from '../../state/connection';
import { checkInput, cost } from '../../ticket/user-input';
import { visible } from '../../ticket/text';
import { duration, durationText } from '../../arguments/duration';
import { CLIENT_FORMS, ClientArguments } from '../../clients/client-arguments';
import { clientText, namesIn } from '../../clients/shown-names';

interface BudgetOptions extends StateOptions {
  readonly window?: number;
}

interface HaltOptions extends StateOptions {
  readonly all?: boolean;
  readonly kind?: string;
  readonly agent?: string;
  readonly reason?: string;
}

const haltOptions = (command: Command): Command =>
  operatorOptions(
    keyOption(
      command
        .option('--all', 'apply to all tickets')
        .option('--kind <kind>', 'apply to the tickets of this kind')
        .option('--agent <client>', `apply to one client: ${CLIENT_FORMS}`),
    ),
  );

/**
 * Registers `concordat ticket budget`, `halt`, `resume` and `halts`. Budgets and halts limit tickets regardless of how
 * approvers vote.
 */
export function registerTicketLimits(ticket: Command, session: Session): void {
  const budget = ticket.command('budget').description('Set and list budgets, which limit the total cost of tickets.');
  const setting = budget
    .command('set')
    .description("Create or change a budget. Requires an operator's key.")
    .argument('<name>', 'name of the budget')
    .argument('<limit>', 'maximum total cost: a whole number, in a unit of your choice, such as cents', cost)
    .option(
      '--window <time>',
      'reset the spent amount at this interval, such as 24h; 0 means never (default: unchanged, or never for a new budget)',
      duration(0, TICKET_BOUNDS.longMsMax),
    );
  operatorOptions(setting).action(
    session.action((name: string, limit: number, options: BudgetOptions) => setBudget(name, limit, options, session)),
  );
  operatorOptions(budget.command('restart'))
    .description("Start a new window now, and reset the spent amount. Requires an operator's key.")
    .argument('<name>', 'name of the budget')
    .action(session.action((name: string, options: StateOptions) => restartBudget(name, options, session)));
  stateOptions(budget.command('list'))
    .description('Show the spent, reserved and remaining amount of each budget.')
    .action(session.action((options: StateOptions) => listBudgets(options, session)));
  haltOptions(
    ticket.command('halt').option('--reason <text>', 'reason that is shown to clients whose requests are rejected'),
  )
    .description(
      "Reject new ticket requests and starts until `concordat ticket resume`. Actions that have already started continue. Requires an operator's key.",
    )
    .action(session.action((options: HaltOptions) => halt(options, session)));
  haltOptions(ticket.command('resume'))
    .description("End a halt. Requires an operator's key.")
    .action(session.action((options: HaltOptions) => resume(options, session)));
  stateOptions(ticket.command('halts'))
    .description('List the active halts.')
    .action(session.action((options: StateOptions) => listHalts(options, session)));
}

const budgetsText = (budgets: readonly TicketBudget[]): string =>
  renderTable(
    ['budget', 'limit', 'spent', 'reserved', 'left', 'window'],
    budgets.map(({ name, limit, spent, reserved, window_ms: windowMs }) => {
      const window = windowMs === 0 ? null : durationText(windowMs);
      return [name, limit, spent, reserved, Math.max(0, limit - spent - reserved), window];
    }),
  );

async function setBudget(name: string, limit: number, options: BudgetOptions, session: Session): Promise<ExitCode> {
  const { window: windowMs, timeoutMs } = options;
  checkInput({ op: 'set_budget', name, limit });
  const budget = await withWrite(
    options,
    session,
    ({ tickets }) => tickets.setBudget(name, limit, { windowMs, timeoutMs }),
    'operator',
  );
  session.output.result(budget, () => budgetsText([budget]));
  return EXIT.done;
}

async function restartBudget(name: string, options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  checkInput({ op: 'restart_budget', name });
  const budget = await withWrite(
    options,
    session,
    ({ tickets }) => tickets.restartBudget(name, { timeoutMs }),
    'operator',
  );
  session.output.result(budget, () => budgetsText([budget]));
  return EXIT.done;
}

async function listBudgets(options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const budgets = await withRead(options, session, ({ tickets }) => tickets.budgets({ timeoutMs }));
  session.output.result({ budgets }, () => (budgets.length === 0 ? 'no budgets' : budgetsText(budgets)));
  return EXIT.done;
}

/**
 * Returns the tickets that a halt or resume applies to: all tickets, one kind, or one agent. The user must choose
 * explicitly, so that an empty shell variable cannot halt or resume all tickets.
 */
async function targetOf(options: HaltOptions, session: Session): Promise<HaltTarget> {
  const { all, kind, agent, reason } = options;
  if ([all, kind, agent].filter((option) => option !== undefined).length !== 1)
    throw usageError('pass exactly one of --all, --kind and --agent.');
  checkInput({ op: 'halt', scope: 'kind', name: kind, reason });
  if (agent !== undefined)
    return { agent: await new ClientArguments(options, session, 'operator').id(agent, '--agent', 'refer') };
  return kind === undefined ? 'all' : { kind };
}

function targetText(target: HaltTarget, names: ClientNames): string {
  if (target === 'all') return 'every ticket';
  return 'kind' in target ? `the ticket kind "${target.kind}"` : `the agent ${clientText(target.agent, names)}`;
}

async function halt(options: HaltOptions, session: Session): Promise<ExitCode> {
  const { reason, timeoutMs } = options;
  const target = await targetOf(options, session);
  return withWrite(
    options,
    session,
    async (swarm) => {
      const set = await swarm.tickets.halt(target, { reason, timeoutMs });
      const names = await namesIn(swarm, target, session.output);
      const others = target === 'all' ? '; keys, locks and applications keep working' : '';
      session.output.result(
        set,
        () => `${targetText(target, names)} is halted since revision ${set.revision}${others}`,
      );
      return EXIT.done;
    },
    'operator',
  );
}

const haltsText = (halts: readonly Halt[], names: ClientNames): string =>
  renderTable(
    ['halted', 'since revision', 'by', 'reason'],
    halts.map(({ scope, name, revision, by, reason }) => [
      `${scope} ${scope === 'agent' ? clientText(name, names) : name}`.trim(),
      revision,
      (by && clientText(by, names)) || (scope === 'all' ? 'the succession' : 'its policy'),
      visible(reason),
    ]),
  );

async function resume(options: HaltOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const target = await targetOf(options, session);
  return withWrite(
    options,
    session,
    async (swarm) => {
      const resumed = await swarm.tickets.resume(target, { timeoutMs });
      // List the remaining halts, because `resume --all` ends only the global halt, not those of a kind or an agent.
      const halts = await swarm.tickets.halts({ timeoutMs });
      const names = await namesIn(swarm, [target, halts], session.output);
      const others = halts.length === 0 ? '' : `; these halts remain:\n${haltsText(halts, names)}`;
      const halted = targetText(target, names);
      const message = resumed ? `the halt of ${halted} has ended` : `there is no halt of ${halted}`;
      session.output.result({ resumed, halts }, () => `${message}${others}`);
      return EXIT.done;
    },
    'operator',
  );
}

function listHalts(options: StateOptions, session: Session): Promise<ExitCode> {
  return withRead(options, session, async (swarm) => {
    const halts = await swarm.tickets.halts({ timeoutMs: options.timeoutMs });
    const names = await namesIn(swarm, halts, session.output);
    session.output.result({ halts }, () => (halts.length === 0 ? 'nothing is halted' : haltsText(halts, names)));
    return EXIT.done;
  });
}
