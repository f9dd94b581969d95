import { StateError, type ApprovalOutcome } from '@concordat/client';
import type { StateClient } from '@concordat/client/internal';
import { signatureSuite } from '@concordat/crypto';
import { namedOperators } from '@concordat/protocol';
import {
  CHANGE_BOUNDS,
  changeId,
  signApproval,
  signWithdrawal,
  type ChangeApproval,
  type SigningKey,
  type SwarmIdentity,
} from '@concordat/shared-state';
import {
  cellText,
  CliError,
  commandLine,
  EXIT,
  readGenesisFile,
  renderFields,
  usageError,
  type ExitCode,
} from '@concordat/tooling';
import { Option, type Command } from 'commander';
import { rollbackIn } from '../../applications/app-text';
import { printCode } from '../../applications/code-text';
import { time } from '../../arguments/time';
import {
  finishAppChange,
  forceOption,
  leftToFree,
  printApplied,
  settle,
  warnOfQuorum,
  type ApprovalOptions,
} from '../../changes/approve-change';
import { codeFields, printCodeOf } from '../../changes/change-code';
import {
  readChangeFile,
  replaceChangeFile,
  swarmOf,
  type ChangeFile,
  type UnsignedRequest,
} from '../../changes/change-file';
import { appliedText, fullText, summaryOf, timeText } from '../../changes/change-text';
import { codeOfRollback, reviewCodeOffline } from '../../changes/code-review';
import { usedFileError } from '../../changes/used-file';
import { genesisOption } from '../../discovery/parts';
import { type Session } from '../../session';
import { operatorKeyFile, readKeyFor } from '../../state/client-key';
import { operatorKeyOption, stateOptions, type StateOptions, withRead, withSwarm } from '../../state/connection';

interface SignOptions extends Pick<ApprovalOptions, 'genesis' | 'operatorKey' | 'memberKey'> {
  readonly logTime?: number;
}

type SubmitOptions = StateOptions & Pick<ApprovalOptions, 'force'>;

/** The options of `concordat operator change show`. */
export interface ShowOptions extends StateOptions {
  readonly code?: boolean;
}

/** Adds `--member-key`. */
export const memberKeyOption = (command: Command): Command =>
  command.addOption(
    new Option(
      '--member-key <file>',
      "sign with a member's key instead; a quorum of members can change the members",
    ).conflicts('operatorKey'),
  );

/** Registers `concordat operator change sign` and `submit`, which let a key stay offline. */
export function registerOffline(change: Command, session: Session): void {
  memberKeyOption(operatorKeyOption(change.command('sign')))
    .description(
      'Add your signature to a file that --out wrote, and print what you signed. Needs no connection to the swarm.',
    )
    .argument('<file>', 'the change file')
    .addOption(genesisOption())
    .option('--log-time <time>', "the swarm's log time, if a wrong date has left it ahead of the clock", time)
    .action(session.action((file: string, options: SignOptions) => sign(file, options, session)));
  stateOptions(change.command('submit'))
    .description(
      "Submit the signatures in a change file. Needs no operator's key. Exits with 6 while more approvals are needed.",
    )
    .argument('<file>', 'the signed change file')
    .addOption(forceOption())
    .action(session.action((file: string, options: SubmitOptions) => submit(file, options, session)));
}

const idOf = (swarm: SwarmIdentity, request: UnsignedRequest): string =>
  request.op === 'approve_change' ? changeId(swarm, request.change) : request.id;

async function printFile(
  file: string,
  { request, signatures }: ChangeFile,
  genesisFile: string,
  session: Session,
): Promise<ExitCode> {
  const genesis = readGenesisFile(genesisFile);
  const id = idOf(swarmOf(genesisFile), request);
  const approval = request.op === 'approve_change' ? request : undefined;
  const review = await reviewCodeOffline(approval?.change);
  const fields = renderFields([
    ['swarm', genesis.swarm],
    [approval === undefined ? 'withdrawal of' : 'approval of', id],
    ['summary', approval && summaryOf(approval.change, namedOperators(genesis.table))],
    ...codeFields(
      approval?.change,
      {},
      commandLine('operator', 'change', 'show', file, '--code', '--genesis', genesisFile),
    ),
    ...review.fields,
    ['expires', approval && timeText(approval.expires_at)],
    ['revision', request.revision],
    ['signatures', signatures.length],
  ]);
  session.output.result({ id, request, signatures, functions: review.functions, warning: review.warning }, () =>
    approval === undefined ? fields : `${fields}\n${fullText(approval.change)}`,
  );
  return EXIT.done;
}

/** Prints a change file in full, or the code that it deploys. Only the swarm has the code of a rollback. */
export async function showFile(file: string, options: ShowOptions, session: Session): Promise<ExitCode> {
  const { genesis, code, timeoutMs } = options;
  const content = readChangeFile(file, swarmOf(genesis));
  if (code !== true) return printFile(file, content, genesis, session);
  const change = content.request.op === 'approve_change' ? content.request.change : undefined;
  const rollback = change && rollbackIn(change);
  if (rollback === undefined) return printCodeOf(change, session.output);
  return printCode(
    await withRead(options, session, (swarm) => codeOfRollback(swarm, rollback, { timeoutMs })),
    session.output,
  );
}

/** Members reject an approval whose expiry is too distant, but its holder could wait until they accept it. */
function checkExpiry(file: string, expiresAt: number, logTime = 0): void {
  const leftMs = expiresAt - Math.max(Date.now(), logTime);
  if (leftMs > 0 && leftMs <= CHANGE_BOUNDS.lifeMsMax) return;
  throw usageError(
    `${file} expires at ${timeText(expiresAt)}, which is not within the next 31 days: check this machine's clock, or prepare the file again. If the members report the problem log_time_ahead, pass --log-time.`,
  );
}

function sign(file: string, options: SignOptions, session: Session): Promise<ExitCode> {
  const swarm = swarmOf(options.genesis);
  const { request, signatures } = readChangeFile(file, swarm);
  if (request.op === 'approve_change') checkExpiry(file, request.expires_at, options.logTime);
  const scheme = readGenesisFile(options.genesis).table.signatureScheme;
  const { publicKey, privateKey } = readKeyFor(options.memberKey ?? operatorKeyFile(options), scheme);
  const signer: SigningKey = { publicKey, sign: (bytes) => signatureSuite(scheme).sign(privateKey, bytes) };
  const { key, signature } =
    request.op === 'approve_change'
      ? signApproval(swarm, request, signer)
      : signWithdrawal(swarm.swarmId, request.id, request.revision, signer);
  const signed = { request, signatures: [...signatures.filter((each) => each.key !== key), { key, signature }] };
  replaceChangeFile(file, swarm, { before: { request, signatures }, after: signed }, session.output);
  return printFile(file, signed, options.genesis, session);
}

/** Submits approvals until the change is applied. An approval that no longer counts does not stop the others. */
async function submitAll(
  swarm: StateClient,
  approvals: readonly ChangeApproval[],
  { timeoutMs, force }: SubmitOptions,
  session: Session,
): Promise<ApprovalOutcome> {
  let outcome: ApprovalOutcome | undefined;
  let failure: unknown;
  for (const approval of approvals) {
    try {
      outcome = await swarm.changes.submit(approval, { timeoutMs, force });
      if (outcome.status === 'applied') break;
    } catch (thrown) {
      const isOfOneKey = thrown instanceof StateError && ['STALE_APPROVAL', 'NOT_PERMITTED'].includes(thrown.code);
      if (!isOfOneKey || approvals.length === 1) throw thrown;
      failure = thrown;
      session.output.event(
        { key: approval.key, code: thrown.code },
        `skipped the signature of ${cellText(approval.key)}: ${thrown.code}`,
      );
    }
  }
  if (outcome === undefined) throw failure;
  return outcome;
}

function submit(file: string, options: SubmitOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const identity = swarmOf(options.genesis);
  const { request, signatures } = readChangeFile(file, identity);
  if (signatures.length === 0)
    throw usageError(`${file} has no signature: run \`concordat operator change sign\` first.`);
  return withSwarm(options, session, async (swarm) => {
    if (request.op === 'withdraw_change') {
      const counted = await Promise.all(
        signatures.map((each) => swarm.changes.submitWithdrawal({ ...request, ...each }, { timeoutMs })),
      );
      return printWithdrawal(swarm, { id: request.id, timeoutMs, withdrawn: counted.includes(true) }, session);
    }
    const outcome = await submitAll(
      swarm,
      signatures.map((each) => ({ ...request, ...each })),
      options,
      session,
    ).catch(async (thrown: unknown) => {
      if (!(thrown instanceof StateError && thrown.code === 'ALREADY_APPLIED')) throw thrown;
      throw await usedFileError(swarm, { file, id: idOf(identity, request), change: request.change }, timeoutMs);
    });
    warnOfQuorum(outcome, session);
    const rest = leftToFree(request.change, outcome);
    if (rest !== undefined)
      throw new CliError(
        EXIT.pending,
        'NOT_FINISHED',
        `the change is applied, but the client is not completely freed: one operator must continue with \`concordat client free --after=${rest.after}${rest.deleteShared ? ' --delete-shared' : ''} -- ${rest.id}\`.`,
      );
    if (outcome.status === 'applied') await finishAppChange(swarm, request.change, timeoutMs);
    return printApplied(await settle(swarm, outcome, options), {}, session);
  });
}

/** Prints the result of a withdrawal. Throws a CliError if it came too late. */
export async function printWithdrawal(
  { changes }: StateClient,
  { id, withdrawn, timeoutMs }: { readonly id: string; readonly withdrawn: boolean; readonly timeoutMs: number },
  session: Session,
): Promise<ExitCode> {
  const applied = withdrawn ? null : (await changes.get(id, { timeoutMs })).applied;
  if (applied !== null)
    throw new CliError(EXIT.no, 'ALREADY_APPLIED', `${appliedText(applied)}. A withdrawal does not undo it.`);
  session.output.result({ id, withdrawn }, () =>
    withdrawn
      ? `Your approval of change ${id} is withdrawn.`
      : `Change ${id} had no approval from you. Files that you signed for it are now invalid.`,
  );
  return EXIT.done;
}
