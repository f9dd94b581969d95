import { setTimeout as delay } from 'node:timers/promises';
import type { ApprovalOutcome, OperatorChange } from '@concordat/client';
import { pendingMessage, type StateClient } from '@concordat/client/internal';
import { DAY_MS } from '@concordat/protocol';
import { cellText, CliError, EXIT, renderFields, usageError, type ExitCode } from '@concordat/tooling';
import type { ClientOutcomes } from '@concordat/shared-state';
import { type Command, Option } from 'commander';
import { finishRemoval } from '../applications/deployed';
import { type Session } from '../session';
import { operatorOptions, type OfflineOptions, pendingError, withSwarm } from '../state/connection';
import { endWithDraft } from './draft';
import { duration } from '../arguments/duration';

/** The options of the commands that approve a change. */
export interface ApprovalOptions extends OfflineOptions {
  /** The key file of a member that approves in place of an operator. */
  readonly memberKey?: string | undefined;
  readonly expiresIn?: number;
  /** True to approve a change of the member table even if too few members could vote afterwards. */
  readonly force?: boolean;
  /** False to return without waiting for the epoch in which a change of the member table takes effect. */
  readonly wait?: boolean;
}

/** A change that has all its approvals. */
export interface Applied {
  /** `accepted` if the change's epoch has not started yet. */
  readonly status: 'accepted' | 'effective';
  readonly id: string;
  readonly revision: number;
  readonly effective_epoch?: number;
  readonly first_sequence?: number;
  /** The members' warning about the quorum after the change. */
  readonly warning?: string;
}

/** A change, or a function that builds it from the swarm's verified state. */
export type ChangeSource = OperatorChange | ((swarm: StateClient) => Promise<OperatorChange>);

const POLL_MS = 100;
const EPOCH_WAIT_MS = 30_000;

/** Adds `--expires-in`. */
export const expiryOption = (command: Command): Command =>
  command.option(
    '--expires-in <time>',
    'how long your approval counts, such as 12h (default: 7d)',
    duration(1_000, 30 * DAY_MS),
  );

/** Creates the `--force` option of the commands that change members. */
export const forceOption = (): Option =>
  new Option('--force', 'make the change even if too few members could vote afterwards, which stops the swarm');

/** Prints the members' warning about the quorum after a change, if they have one. */
export function warnOfQuorum({ warning }: { readonly warning?: string | undefined }, { output }: Session): void {
  if (warning !== undefined) output.warning(`${cellText(warning)}.`);
}

/** Adds the connection options, `--operator-key`, `--out` and `--expires-in`. */
export const approvalOptions = (command: Command): Command => expiryOption(operatorOptions(command));

/** Runs `use` with a client that has the operator's or the member's key. With `--out`, that key is offline and is not read. */
export function withApprover<T>(
  options: ApprovalOptions,
  session: Session,
  use: (swarm: StateClient) => Promise<T>,
): Promise<T> {
  const { out, memberKey, ...rest } = options;
  if (memberKey !== undefined && options.operatorKey !== undefined)
    throw usageError('pass either --operator-key or --member-key, not both.');
  if (out !== undefined) return withSwarm(rest, session, use);
  if (memberKey !== undefined) return withSwarm({ ...rest, key: memberKey }, session, use);
  return withSwarm(rest, session, use, 'operator');
}

/** Waits until a member reports an epoch. The change is already decided, so a failed call only means that the wait goes on. */
async function hasStarted(swarm: StateClient, epoch: number, timeoutMs: number): Promise<boolean> {
  const untilMs = performance.now() + Math.max(timeoutMs, EPOCH_WAIT_MS);
  while (performance.now() < untilMs) {
    const status = await swarm.call('get_cluster_status', {}).catch(() => undefined);
    if (status !== undefined && status.epoch >= epoch) return true;
    await delay(POLL_MS);
  }
  return false;
}

/** Returns where an applied `free_client` stopped, if it did not finish. One operator can then continue alone. */
export function leftToFree(
  change: OperatorChange,
  outcome: ApprovalOutcome,
): { readonly id: string; readonly after: string; readonly deleteShared: boolean } | undefined {
  if (change.kind !== 'state' || change.request.op !== 'free_client' || outcome.status !== 'applied') return undefined;
  const { next } = outcome.result as ClientOutcomes['free_client'];
  const { id, delete_shared: deleteShared } = change.request;
  return next === null ? undefined : { id: String(id), after: next, deleteShared: deleteShared === true };
}

/** Deletes the remaining data after an applied removal. Rejects with a CliError after a restore, which needs its file. */
export async function finishAppChange(swarm: StateClient, change: OperatorChange, timeoutMs: number): Promise<void> {
  if (change.kind !== 'state') return;
  const app = String(change.request['app']);
  if (change.request.op === 'remove_app') await finishRemoval(swarm, app, { timeoutMs });
  if (change.request.op === 'restore_app')
    throw new CliError(
      EXIT.pending,
      'NOT_FINISHED',
      `the restore is approved, and ${app} runs nothing until its data is sent: run \`concordat app restore ${app} FILE\`.`,
    );
}

/** Waits until an applied change is in effect. Throws a CliError with the exit code `pending` if it lacks approvals. */
export async function settle(swarm: StateClient, outcome: ApprovalOutcome, options: ApprovalOptions): Promise<Applied> {
  if (outcome.status === 'pending') throw pendingError(pendingMessage(outcome), outcome.id);
  const applied: Omit<Applied, 'status'> = { id: outcome.id, revision: outcome.revision, ...outcome.result };
  const { effective_epoch: epoch } = applied;
  const isEffective =
    epoch === undefined || (options.wait !== false && (await hasStarted(swarm, epoch, options.timeoutMs)));
  const { warning } = outcome;
  return { status: isEffective ? 'effective' : 'accepted', ...applied, ...(warning !== undefined && { warning }) };
}

/**
 * Approves a change, and resolves if this approval applied it. Otherwise it rejects with a CliError. That error has the exit
 * code `pending` while approvals are missing, and `done` after `--out` or if other operators applied the change meanwhile.
 */
export function approveChange(source: ChangeSource, options: ApprovalOptions, session: Session): Promise<Applied> {
  const { out, timeoutMs, expiresIn: lifeMs, force } = options;
  return withApprover(options, session, async (swarm) => {
    const change = typeof source === 'function' ? await source(swarm) : source;
    if (out !== undefined) return endWithDraft(swarm, change, { ...options, out, output: session.output });
    const outcome = await swarm.changes.approve(change, { timeoutMs, lifeMs, force });
    warnOfQuorum(outcome, session);
    const rest = leftToFree(change, outcome);
    if (rest !== undefined)
      await swarm.clients.free(rest.id, { after: rest.after, deleteShared: rest.deleteShared, timeoutMs });
    if (outcome.status === 'applied') await finishAppChange(swarm, change, timeoutMs);
    return settle(swarm, outcome, options);
  });
}

/** Prints an applied change, and returns the exit code. */
export function printApplied(applied: Applied, options: Pick<ApprovalOptions, 'wait'>, session: Session): ExitCode {
  const { status, id, effective_epoch: epoch, first_sequence: first } = applied;
  session.output.result(applied, () =>
    renderFields([
      ['status', status],
      ['change', id],
      ['effective from', epoch === undefined ? undefined : `epoch ${epoch} (starting at sequence ${String(first)})`],
    ]),
  );
  return status === 'effective' || options.wait === false ? EXIT.done : EXIT.no;
}
