import { existsSync } from 'node:fs';
import { namedOperators, OPERATORS_MAX } from '@concordat/protocol';
import { type PartyChange, partyChange, PartyFolder, tableAfter } from '@concordat/provisioning';
import { CliError, type ExitCode, fetchEpochs } from '@concordat/tooling';
import { type Command } from 'commander';
import { integer } from '../../arguments/options';
import { F_OPTION } from '../../arguments/member-options';
import {
  type ApprovalOptions,
  approvalOptions,
  approveChange,
  forceOption,
  printApplied,
} from '../../changes/approve-change';
import { warnOfDepartingClients } from '../../changes/departing-clients';
import { apiOf } from '../../member-api';
import { type Session } from '../../session';
import { dirOption, type DirOptions } from './dir-option';

type ChangeOptions = ApprovalOptions & DirOptions & PartyChange;

/** Registers `concordat party replace`, `add` and `remove`, each of which approves one change of the member table. */
export function registerChanges(party: Command, session: Session): void {
  const command = (name: string, description: string): Command =>
    approvalOptions(party.command(name))
      .description(`${description} Each operator runs the same command; it exits with 6 until enough have done so.`)
      .option(...F_OPTION)
      .option(
        '--operator-threshold <m>',
        'number of parties that must approve later changes',
        integer(1, OPERATORS_MAX),
      )
      .addOption(forceOption())
      .addOption(dirOption());

  command('replace', "Exchange one party's member, operator key and guards for those of a new party, in one step.")
    .argument('<old>', 'name of the party that leaves')
    .argument('<new>', 'name of the new party, after `concordat party trust`')
    .action(
      session.action((removed: string, added: string, options: ChangeOptions) =>
        approve({ ...options, removed, added }, session),
      ),
    );
  command('add', "Add a party's member, operator key and guards, and keep the threshold at least a majority.")
    .argument('<name>', 'name of the new party, after `concordat party trust`')
    .action(session.action((added: string, options: ChangeOptions) => approve({ ...options, added }, session)));
  command(
    'remove',
    "Remove a party's member, operator key and guards. For an approver, use `concordat client remove-person`.",
  )
    .argument('<name>', 'name of the party that leaves')
    .action(session.action((removed: string, options: ChangeOptions) => approve({ ...options, removed }, session)));
}

async function approve(options: ChangeOptions, session: Session): Promise<ExitCode> {
  const folder = PartyFolder.open(options.dir);
  const genesis = folder.genesis();
  const api = apiOf(options, session);
  const { table } = (await fetchEpochs(api, genesis)).newest;
  const change = partyChange(folder, table, options);
  // This throws if the membership rules forbid the change.
  tableAfter(table, change);
  const { removed } = options;
  if (removed !== undefined && !namedOperators(table).some(({ name }) => name === removed))
    session.output.warning(
      `no operator is named ${removed}, so this change removes no operator key: check \`concordat operator list\`.`,
    );
  if (removed !== undefined && existsSync(folder.peerFile(removed))) {
    const message = `${removed} can read and send messages until you run \`concordat party distrust ${removed}\``;
    session.output.event({ event: 'warning', message }, `warning: ${message}.`);
  }
  if (removed !== undefined) await warnOfDepartingClients(api, removed, session.output);
  return printApplied(await approveChange(change, options, session).catch(withReleasedCode), options, session);
}

/** The party commands have reported a lost quorum as NO_QUORUM since before members checked it, and scripts rely on that. */
function withReleasedCode(thrown: unknown): never {
  if (!(thrown instanceof CliError && thrown.code === 'WOULD_LOSE_QUORUM')) throw thrown;
  throw new CliError(thrown.exitCode, 'NO_QUORUM', thrown.message, { cause: thrown });
}
