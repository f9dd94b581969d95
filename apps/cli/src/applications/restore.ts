import { type CallOptions, StateError } from '@concordat/client';
import { pendingMessage, type StateClient } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { appPrefix, planRestore, type RestorePlan } from '@concordat/shared-state';
import { cellText, CliError, EXIT, type ExitCode, readGenesisFile } from '@concordat/tooling';
import { endWithDraft } from '../changes/draft';
import { withApprover } from '../changes/approve-change';
import { type Session } from '../session';
import { hasOperatorKey } from '../state/client-key';
import { type OfflineOptions, toCliError, withSwarm } from '../state/connection';
import { readImportFile } from '../state/import-file';
import { check, sourceName } from '../state/user-input';
import { statusNote } from './app-text';
import { entriesIn } from './data-file';

/** The options of `concordat app restore`. */
export interface RestoreOptions extends OfflineOptions {
  readonly force?: boolean;
  readonly again?: boolean;
}

/** The part of a batch that a page may fill. The rest is for the envelope and its signatures. */
const BATCH_SHARE = 3 / 4;

/** Approves a restore. Rejects with a CliError if approvals are missing, and after `--out`. */
async function approve(
  swarm: StateClient,
  { request }: RestorePlan,
  options: RestoreOptions,
  { output }: Session,
): Promise<void> {
  const { out, timeoutMs } = options;
  const change = { kind: 'state', request: { ...request } } as const;
  if (out !== undefined) return endWithDraft(swarm, change, { ...options, out, output });
  const outcome = await swarm.changes.approve(change, { timeoutMs });
  if (outcome.status !== 'pending') return;
  const advice = 'The others run this command with a copy of the file.';
  throw new CliError(EXIT.pending, 'APPROVALS_PENDING', `${cellText(pendingMessage(outcome))}. ${advice}`);
}

/** Sends the missing pages. Another operator may be sending the same pages. */
async function sendPages({ apps }: StateClient, { request, pages }: RestorePlan, limits: CallOptions): Promise<void> {
  const { app, digest } = request;
  const awaited = async (): Promise<string | null> => {
    const { restore: latest } = await apps.get(app, limits);
    if (latest?.digest === digest) return latest.next ?? null;
    throw new CliError(EXIT.no, 'CONFLICT', `the operators have replaced this restore of ${app} with another one.`);
  };
  const recover = (thrown: unknown): Promise<string | null> => {
    if (thrown instanceof StateError && thrown.reason === 'unexpected_restore_page') return awaited();
    const error = toCliError(thrown);
    if (!(error instanceof CliError)) throw error;
    const advice = `If \`concordat app list\` shows ${app} as restoring, repeat this command. It needs no new approvals.`;
    throw new CliError(error.exitCode, error.code, `${error.message} ${advice}`, { cause: error });
  };
  let page = pages.get((await awaited()) ?? '');
  while (page !== undefined) page = pages.get((await apps.sendPage(app, page, limits).catch(recover)) ?? '');
  // Two restores can end with the same pages.
  await awaited();
}

/** Runs `concordat app restore`. It also continues a restore of the same data that is already approved. */
export async function restore(
  name: string,
  file: string,
  options: RestoreOptions,
  session: Session,
): Promise<ExitCode> {
  check({ op: 'get_app', app: name });
  const limits = { timeoutMs: options.timeoutMs };
  const entries = entriesIn(
    await readImportFile(file, appPrefix(name)),
    name,
    sourceName(file),
    options.force === true,
  );
  const plan = planRestore(
    nativeHash,
    name,
    entries,
    readGenesisFile(options.genesis).table.batchBytesMax * BATCH_SHARE,
  );
  const { digest, keys } = plan.request;
  // Pages need no operator's key, which may be offline.
  const signer = options.out === undefined && hasOperatorKey(options) ? 'operator' : 'client';
  const connected = <T>(use: (swarm: StateClient) => Promise<T>): Promise<T> =>
    withSwarm(options, session, use, signer);
  const isApproved = await connected(async ({ apps }) => {
    const app = await apps.get(name, limits);
    if (app.restore?.digest !== digest) return false;
    if (app.status === 'restoring') return true;
    // A late operator, or one that has missed the last response, would otherwise discard all later calls.
    if (options.again !== true)
      throw new CliError(
        EXIT.no,
        'CONFLICT',
        `${name} was already restored from this data at revision ${app.restore.revision}, so nothing was changed. To discard everything that it has written since then, add --again.`,
      );
    return false;
  });
  if (!isApproved || options.out !== undefined)
    await withApprover(options, session, (swarm) => approve(swarm, plan, options, session));
  const progress = session.output.progress(`Restoring ${keys} keys`);
  const app = await connected(async (swarm) => {
    await sendPages(swarm, plan, limits);
    return swarm.apps.get(name, limits);
  }).finally(() => progress.stop());
  session.output.result(
    { name, restored: keys, digest, status: app.status },
    () => `Restored ${keys} keys of ${name}.${statusNote(app)}`,
  );
  return EXIT.done;
}
