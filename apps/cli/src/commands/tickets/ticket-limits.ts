import { type Halt, type HaltTarget, type TicketBudget } from '@concordat/client';
import { TICKET_BOUNDS } from '@concordat/shared-state';
import { EXIT, renderTable, usageError, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { type Session } from '../../session';
import {
  keyOption,
  operatorOptions,
  stateOptions,
  type StateOptions,
  withSwarm,
  withWrite,
} from '../../state/connection';
import { checkInput, cost, partyOf } from '../../ticket/user-input';
import { visible } from '../../ticket/text';
import { duration, durationText } from '../../arguments/duration';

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
        .option('--agent <party>', 'apply to one client: a client id, a key file, or "me"'),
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

async function listBudgets(options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const budgets = await withSwarm(options, session, ({ tickets }) => tickets.budgets({ timeoutMs }));
  session.output.result({ budgets }, () => (budgets.length === 0 ? 'no budgets' : budgetsText(budgets)));
  return EXIT.done;
}

/**
 * Returns the tickets that a halt or resume applies to: all tickets, one kind, or one agent. The user must choose
 * explicitly, so that an empty shell variable cannot halt or resume all tickets.
 */
function targetOf(options: HaltOptions, session: Session): HaltTarget {
  const { all, kind, agent, reason } = options;
  if ([all, kind, agent].filter((option) => option !== undefined).length !== 1)
    throw usageError('pass exactly one of --all, --kind and --agent.');
  checkInput({ op: 'halt', scope: 'kind', name: kind, reason });
  if (agent !== undefined) return { agent: partyOf(agent, '--agent', options, session) };
  return kind === undefined ? 'all' : { kind };
}

function targetText(target: HaltTarget): string {
  if (target === 'all') return 'everything';
  return 'kind' in target ? `the ticket kind "${target.kind}"` : `the agent ${target.agent}`;
}

async function halt(options: HaltOptions, session: Session): Promise<ExitCode> {
  const [target, { reason, timeoutMs }] = [targetOf(options, session), options];
  const set = await withWrite(
    options,
    session,
    ({ tickets }) => tickets.halt(target, { reason, timeoutMs }),
    'operator',
  );
  session.output.result(set, () => `${targetText(target)} is halted since revision ${set.revision}`);
  return EXIT.done;
}

const haltsText = (halts: readonly Halt[]): string =>
  renderTable(
    ['halted', 'since revision', 'by', 'reason'],
    halts.map(({ scope, name, revision, by, reason }) => [
      `${scope} ${name}`.trim(),
      revision,
      by || (scope === 'all' ? 'the succession' : 'its policy'),
      visible(reason),
    ]),
  );

async function resume(options: HaltOptions, session: Session): Promise<ExitCode> {
  const [target, { timeoutMs }] = [targetOf(options, session), options];
  const done = await withWrite(
    options,
    session,
    async ({ tickets }) => ({
      resumed: await tickets.resume(target, { timeoutMs }),
      // List the remaining halts, because `resume --all` ends only the global halt, not those of a kind or an agent.
      halts: await tickets.halts({ timeoutMs }),
    }),
    'operator',
  );
  const others = done.halts.length === 0 ? '' : `; these halts remain:\n${haltsText(done.halts)}`;
  const message = done.resumed
    ? `the halt of ${targetText(target)} has ended`
    : `there is no halt of ${targetText(target)}`;
  session.output.result(done, () => `${message}${others}`);
  return EXIT.done;
}

async function listHalts(options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const halts = await withSwarm(options, session, ({ tickets }) => tickets.halts({ timeoutMs }));
  session.output.result({ halts }, () => (halts.length === 0 ? 'nothing is halted' : haltsText(halts)));
  return EXIT.done;
}
