import { type MemberChange } from '@concordat/protocol';
import { EXIT, type ExitCode, type QuorumSettings, requestAsQuorum, usageError } from '@concordat/tooling';
import { InvalidArgumentError, type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { integer, repeated } from '../../arguments/options';
import { timeoutOption } from '../../arguments/time-option';
import { approveChange, expiryOption, forceOption, warnOfQuorum } from '../../changes/approve-change';
import { type ChangeReport, describeChange, reportOf } from '../../changes/member-report';
import { apiOf, memberApisOf } from '../../member-api';
import { offlineOption, operatorKeyOption } from '../../state/connection';
import { serverOption, type ServerOptions, type Session } from '../../session';

/** The options of all commands that request a change of the member table. */
export interface ChangeRequestOptions extends ServerOptions, QuorumSettings {
  readonly operatorKey?: string;
  readonly force?: boolean;
  readonly out?: string;
  readonly proof?: string;
}

const TIMEOUT_MS = 30_000;

/** Adds the options that all membership commands share. */
export const changeRequestOptions = (command: Command): Command =>
  operatorKeyOption(expiryOption(offlineOption(command)))
    .option(
      '--member-key <file>',
      "sign with a member's key instead; a quorum of members runs the same command, or you repeat the option",
      repeated,
      [],
    )
    .addOption(forceOption())
    .addOption(genesisOption())
    .option('--no-wait', 'return when the change is decided, without waiting for its epoch to begin')
    .addOption(timeoutOption('maximum time to wait', 1_000, 60_000, TIMEOUT_MS))
    .option(
      '--nonce-above <nonce>',
      'with several --member-key: use a nonce above this value, if an earlier change was signed with a clock that was ahead',
      integer(0, Number.MAX_SAFE_INTEGER - 1),
    )
    .addOption(serverOption());

/** Parses a number option without checking its range, because members clamp or validate the value. */
export function number(text: string): number {
  const value = Number(text);
  if (text.trim() === '' || !Number.isFinite(value)) throw new InvalidArgumentError('It must be a number.');
  return value;
}

/** Returns true if the options have the keys of several members, which then sign one system request together. */
export const signsAsQuorum = ({ memberKey }: Pick<QuorumSettings, 'memberKey'>): boolean => memberKey.length > 1;

async function approveAsOne(
  change: MemberChange,
  options: ChangeRequestOptions,
  session: Session,
): Promise<ChangeReport> {
  // The `--key` of `member join` and `member rotate` is the new member's key, and must not become the client's key.
  const applied = await approveChange(change, { ...options, key: undefined, memberKey: options.memberKey[0] }, session);
  return reportOf(change, applied, apiOf(options, session), options.genesis);
}

async function signAsQuorum(
  change: MemberChange,
  options: ChangeRequestOptions,
  session: Session,
): Promise<ChangeReport> {
  if (options.operatorKey !== undefined) throw usageError('pass either --operator-key or --member-key, not both.');
  if (options.out !== undefined || options.proof !== undefined)
    throw usageError('with --out or --proof, run the command once for each --member-key.');
  const members = { first: apiOf(options, session), members: memberApisOf(options, session) };
  const state = await requestAsQuorum({ change, force: options.force === true, ...members }, options);
  warnOfQuorum(state, session);
  return state;
}

/** Signs and submits a change, waits for it, and prints the result. Rejects with a CliError on failure. */
export async function requestChange(
  change: MemberChange,
  options: ChangeRequestOptions,
  session: Session,
): Promise<ExitCode> {
  const report = await (signsAsQuorum(options) ? signAsQuorum : approveAsOne)(change, options, session);
  session.output.result(report, () => describeChange(report));
  return report.status === 'effective' || (!options.wait && report.status === 'accepted') ? EXIT.done : EXIT.no;
}
