import type { ChangeList, OperatorChange, PendingChange } from '@concordat/client';
import type { StateClient } from '@concordat/client/internal';
import { CliError, EXIT, renderFields, type ExitCode } from '@concordat/tooling';
import { InvalidArgumentError, type Command } from 'commander';
import { deployIn, deploymentFields, rollbackIn } from '../../applications/app-text';
import { printCode } from '../../applications/code-text';
import {
  approvalOptions,
  approveChange,
  forceOption,
  printApplied,
  withApprover,
  type ApprovalOptions,
} from '../../changes/approve-change';
import { CLIENTS_SHOWN_MAX, printCodeOf } from '../../changes/change-code';
import { detailsOf } from '../../changes/change-details';
import { createChangeFile } from '../../changes/change-file';
import { appliedText, fullText, pendingText, summaryOf } from '../../changes/change-text';
import { codeOfRollback, reviewCode } from '../../changes/code-review';
import { namesIn } from '../../clients/shown-names';
import { type Session } from '../../session';
import { operatorOptions, stateOptions, type StateOptions, withRead } from '../../state/connection';
import { memberKeyOption, printWithdrawal, registerOffline, showFile, type ShowOptions } from './offline';

const isId = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);

/** A prefix is not accepted, because an operator could construct a different change whose id has the same prefix. */
function fullId(text: string): string {
  if (!isId(text))
    throw new InvalidArgumentError(
      'It must be the complete id of 64 hexadecimal digits from `concordat operator change list`.',
    );
  return text;
}

const unknownChange = (id: string): CliError =>
  new CliError(
    EXIT.absent,
    'UNKNOWN_CHANGE',
    `change ${id} is not pending: it may have expired, been withdrawn, or been replaced by another change.`,
  );

/** Registers `concordat operator change`, which manages the changes that several operators must approve. */
export function registerChange(program: Command, session: Session): void {
  const change = program.command('change').description('Review and approve the changes that need several operators.');
  stateOptions(change.command('list'))
    .description('List the pending changes, with their approvals and the operators that are missing.')
    .action(session.action((options: StateOptions) => list(options, session)));
  stateOptions(
    change
      .command('show')
      .option('--code', 'print only the code that the change deploys; a pipe receives the exact bytes'),
  )
    .description('Print every field of a pending change, or of a change file. A file needs no connection to the swarm.')
    .argument('<change>', 'id of the change, or a file that --out wrote')
    .action(
      session.action((text: string, options: ShowOptions) =>
        isId(text) ? show(text, options, session) : showFile(text, options, session),
      ),
    );
  approvalOptions(memberKeyOption(change.command('approve')))
    .description('Approve a pending change. Exits with 6 while more approvals are needed.')
    .argument('<id>', 'id of the change', fullId)
    .addOption(forceOption())
    .action(session.action((id: string, options: ApprovalOptions) => approve(id, options, session)));
  operatorOptions(memberKeyOption(change.command('withdraw')))
    .description('Withdraw your approval of a change. This also cancels signed files of that change.')
    .argument('<id>', 'id of the change', fullId)
    .action(session.action((id: string, options: ApprovalOptions) => withdraw(id, options, session)));
  registerOffline(change, session);
}

/** Describes pending changes. JSON output needs no description, and saves the reads. */
function describe(
  swarm: StateClient,
  { changes, operators }: Pick<ChangeList, 'changes' | 'operators'>,
  { genesis, timeoutMs }: StateOptions,
  { output, target }: Session,
): Promise<string[]> {
  return Promise.all(
    (output.json ? [] : changes).map(async (each) =>
      pendingText(
        each,
        operators,
        {
          ...(await detailsOf(swarm, each, { genesis, timeoutMs })),
          ...(await reviewCode(swarm, each.change, { timeoutMs })),
        },
        target.commandLine('operator', 'change', 'show', each.id, '--code'),
      ),
    ),
  );
}

function list(options: StateOptions, session: Session): Promise<ExitCode> {
  const limits = { timeoutMs: options.timeoutMs };
  return withRead(options, session, async (swarm) => {
    const found = await swarm.changes.list(limits);
    const texts = await describe(swarm, found, options, session);
    session.output.result(found, () => texts.join('\n\n') || 'no pending changes');
    return EXIT.done;
  });
}

function show(id: string, options: ShowOptions, session: Session): Promise<ExitCode> {
  const limits = { timeoutMs: options.timeoutMs };
  return withRead(options, session, async (swarm) => {
    const [{ pending, applied }, { operators }] = await Promise.all([
      swarm.changes.get(id, limits),
      swarm.changes.list(limits),
    ]);
    if (pending === null && applied === null) throw unknownChange(id);
    const rollback = pending && rollbackIn(pending.change);
    if (options.code === true && rollback)
      return printCode(await codeOfRollback(swarm, rollback, limits), session.output);
    if (options.code === true) return printCodeOf(pending?.change, session.output);
    const review = pending && session.output.json ? await reviewCode(swarm, pending.change, limits) : undefined;
    const texts = [
      ...(pending === null
        ? []
        : [...(await describe(swarm, { changes: [pending], operators }, options, session)), fullText(pending.change)]),
      ...(applied === null ? [] : [appliedText(applied)]),
    ];
    session.output.result({ pending, applied, functions: review?.functions, warning: review?.warning }, () =>
      texts.join('\n'),
    );
    return EXIT.done;
  });
}

async function pendingChange({ changes }: StateClient, id: string, timeoutMs: number): Promise<PendingChange> {
  const { pending, applied } = await changes.get(id, { timeoutMs });
  if (pending !== null) return pending;
  throw applied === null ? unknownChange(id) : new CliError(EXIT.done, 'ALREADY_APPLIED', `${appliedText(applied)}.`);
}

/** Prints the code's hash, the terms and the functions that an operator is approving, or a warning. */
async function announceDeployment(
  swarm: StateClient,
  change: OperatorChange,
  timeoutMs: number,
  { output }: Session,
): Promise<void> {
  const { functions, warning, fields } = await reviewCode(swarm, change, { timeoutMs });
  if (fields.length === 0) return;
  const request = deployIn(change);
  const terms = request ? deploymentFields(request, await namesIn(swarm, request, output), CLIENTS_SHOWN_MAX) : [];
  output.event(
    warning === undefined ? { event: 'functions', ...functions } : { event: 'warning', message: warning },
    renderFields([['approving', summaryOf(change, [])], ...terms, ...fields]),
  );
}

async function approve(id: string, options: ApprovalOptions, session: Session): Promise<ExitCode> {
  const applied = await approveChange(
    async (swarm) => {
      const { change } = await pendingChange(swarm, id, options.timeoutMs);
      await announceDeployment(swarm, change, options.timeoutMs, session);
      return change;
    },
    options,
    session,
  );
  return printApplied(applied, options, session);
}

function withdraw(id: string, options: ApprovalOptions, session: Session): Promise<ExitCode> {
  const { out, timeoutMs } = options;
  return withApprover(options, session, async (swarm) => {
    if (out === undefined)
      return printWithdrawal(
        swarm,
        { id, timeoutMs, withdrawn: await swarm.changes.withdraw(id, { timeoutMs }) },
        session,
      );
    const { revision } = await swarm.changes.get(id, { timeoutMs });
    throw new CliError(
      EXIT.done,
      'WRITTEN',
      createChangeFile(out, options.genesis, { op: 'withdraw_change', id, revision }, session.output),
    );
  });
}
