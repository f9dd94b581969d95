import type { StateClient } from '@concordat/client/internal';
import { type AppointChange, operatorThresholdOf, toBase64Url } from '@concordat/protocol';
import { EXIT, renderTable, usageError, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { subjectToken } from '../../arguments/options';
import { approvalOptions, approveChange, printApplied, type ApprovalOptions } from '../../changes/approve-change';
import { timeText } from '../../changes/change-text';
import { currentEpochs, needsSeveralOperators } from '../../guards/current-table';
import { checkUntil, untilOption } from '../../guards/until-option';
import { type Session } from '../../session';
import { stateOptions, type StateOptions, withSwarm } from '../../state/connection';

interface RenewOptions extends ApprovalOptions {
  readonly until: number;
}

/** Registers the `concordat guard` commands that manage the guards of the member table. */
export function registerGuard(guard: Command, session: Session): void {
  const named = (name: string, description: string): Command =>
    approvalOptions(guard.command(name)).description(description).argument('<name>', "the guard's name", subjectToken);

  stateOptions(guard.command('list'))
    .description('List the guards in the member table.')
    .action(session.action((options: StateOptions) => list(options, session)));
  named('renew', "Set a new end for a guard's appointment.")
    .addOption(untilOption())
    .action(session.action((name: string, options: RenewOptions) => renew(name, options, session)));
  named('dismiss', 'Remove a guard from the member table.').action(
    session.action((name: string, options: ApprovalOptions) => dismiss(name, options, session)),
  );
}

async function list(options: StateOptions, session: Session): Promise<ExitCode> {
  const { table } = (await withSwarm(options, session, (swarm) => currentEpochs(swarm, options.genesis))).newest;
  const guards = (table.guards ?? []).map(({ nodeId, role, publicKey, until }) => ({
    node_id: nodeId,
    role,
    public_key: toBase64Url(publicKey),
    until: timeText(until),
  }));
  const rows = guards.map((each) => [each.node_id, each.role, each.until, each.public_key]);
  const listed =
    rows.length === 0
      ? 'The member table lists no guards.'
      : renderTable(['guard', 'role', 'until', 'public key'], rows);
  session.output.result({ epoch: table.epoch, guards }, () =>
    operatorThresholdOf(table) > 1
      ? listed
      : `${listed}\nGuards with an appointment file are valid too, and are not shown.`,
  );
  return EXIT.done;
}

async function renew(name: string, options: RenewOptions, session: Session): Promise<ExitCode> {
  const { until } = options;
  checkUntil(until);
  const build = async (swarm: StateClient): Promise<AppointChange> => {
    const { table } = (await currentEpochs(swarm, options.genesis)).newest;
    const guard = table.guards?.find(({ nodeId }) => nodeId === name);
    if (guard === undefined)
      throw usageError(`${name} is not a guard in the member table: use \`concordat guard appoint\`.`);
    return { kind: 'appoint', node_id: name, role: guard.role, public_key: toBase64Url(guard.publicKey), until };
  };
  return printApplied(await approveChange(build, options, session), options, session);
}

async function dismiss(name: string, options: ApprovalOptions, session: Session): Promise<ExitCode> {
  const applied = await approveChange({ kind: 'dismiss', node_id: name }, options, session);
  if (!(await needsSeveralOperators(options, session)))
    session.output.warning(
      `if ${name} also has an appointment file, that file stays valid until you rotate its signer's key or raise the threshold.`,
    );
  return printApplied(applied, options, session);
}
