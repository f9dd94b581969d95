import {
  ChangeRequester,
  EXIT,
  renderFields,
  usageError,
  type ChangeSettings,
  type ChangeState,
  type ExitCode,
  type RequestedChange,
} from '@concordat/tooling';
import { InvalidArgumentError, type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { integer, repeated } from '../../arguments/options';
import { timeoutOption } from '../../arguments/time-option';
import { approveChange, expiryOption, forceOption, printApplied, warnOfQuorum } from '../../changes/approve-change';
import { apiOf, memberApisOf } from '../../member-api';
import { offlineOption, operatorKeyOption } from '../../state/connection';
import { serverOption, type ServerOptions, type Session } from '../../session';

/** The options of all commands that request a change of the member table. */
export type ChangeRequestOptions = ServerOptions & ChangeSettings & { readonly out?: string; readonly proof?: string };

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
      'use a nonce above this value; needed if an earlier change was signed with a clock that was ahead',
      integer(0, Number.MAX_SAFE_INTEGER - 1),
    )
    .addOption(serverOption());

/** Returns a requester for the selected member. Unless the user has named that member, the others check the change too. */
export const requesterOf = (options: ChangeRequestOptions, session: Session): ChangeRequester =>
  new ChangeRequester(apiOf(options, session), options, () => memberApisOf(options, session));

/** Parses a number option without checking its range, because members clamp or validate the value. */
export function number(text: string): number {
  const value = Number(text);
  if (text.trim() === '' || !Number.isFinite(value)) throw new InvalidArgumentError('It must be a number.');
  return value;
}

/**
 * Signs and submits a change, waits for it, and prints the result. `build` learns whether the change will be a pending one.
 * Rejects with a CliError on failure.
 */
export async function requestChange(
  requester: ChangeRequester,
  build: (isPending: boolean) => Promise<RequestedChange> | RequestedChange,
  options: ChangeRequestOptions,
  session: Session,
): Promise<ExitCode> {
  const isOffline = options.out !== undefined || options.proof !== undefined;
  if (isOffline && options.memberKey.length > 1)
    throw usageError('with --out or --proof, run the command once for each --member-key.');
  const approve = async (requested: RequestedChange): Promise<ExitCode> => {
    // The `--key` of `member join` and `member rotate` is the new member's key, and must not become the key of the
    // client.
    const approval = { ...options, key: undefined, memberKey: options.memberKey[0] };
    const applied = { ...(await approveChange(requested, approval, session)), node_id: requested.node_id };
    return printApplied(applied, options, session);
  };
  return await requester.submit({
    build,
    isOffline,
    approve,
    awaitRequest: (sent) => printRequest(sent, options.wait, session),
  });
}

/** Waits for a system request, prints its result, and returns the exit code. */
export async function printRequest(sent: Promise<ChangeState>, wait: boolean, session: Session): Promise<ExitCode> {
  const { output } = session;
  const progress = output.progress(wait ? 'waiting for the change to take effect' : 'waiting for the decision');
  const state = await sent.finally(() => progress.stop());
  warnOfQuorum(state, session);
  output.result(state, () => describeChange(state));
  return state.status === 'effective' || (!wait && state.status === 'accepted') ? EXIT.done : EXIT.no;
}

function describeChange(state: ChangeState): string {
  const since = `epoch ${String(state.effective_epoch)} (starting at sequence ${String(state.first_sequence)})`;
  return renderFields([
    ['status', state.status],
    ['node', state.node_id],
    ['proposal', state.proposal_id],
    ['effective from', state.effective_epoch === undefined ? undefined : since],
    ['members', state.current_nodes],
    ['faults tolerated', state.byzantine_threshold],
    ['quorum', state.quorum],
    ['reputation', state.new_reputation],
    ['proven Byzantine', state.is_byzantine],
  ]);
}
