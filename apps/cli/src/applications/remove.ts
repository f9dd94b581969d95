import { EXIT, type ExitCode, usageError } from '@concordat/tooling';
import { sizeText } from '../arguments/size';
import { withApprover } from '../changes/approve-change';
import { type Session } from '../session';
import { type OfflineOptions, withWrite } from '../state/connection';
import { check } from '../state/user-input';
import { finishRemoval } from './deployed';

/** The options of `concordat app remove`. */
export interface RemoveOptions extends OfflineOptions {
  readonly force?: boolean;
}

/** Runs `concordat app remove`. It also completes a removal that was interrupted. */
export async function remove(name: string, options: RemoveOptions, session: Session): Promise<ExitCode> {
  check({ op: 'remove_app', app: name });
  const limits = { timeoutMs: options.timeoutMs };
  const app = await withApprover(options, session, async (swarm) =>
    (await finishRemoval(swarm, name, limits)) ? undefined : swarm.apps.get(name, limits),
  );
  if (app !== undefined) {
    if (app.used_bytes > 0 && options.force !== true)
      throw usageError(
        `removing ${name} permanently deletes its data (${sizeText(app.used_bytes)}): add --force to confirm. \`${session.target.commandLine('app', 'export', name)}\` prints a copy.`,
      );
    await withWrite(options, session, ({ apps }) => apps.remove(name, limits), 'operator');
  }
  session.output.result({ name, removed: true }, () => `Removed ${name} and its data.`);
  return EXIT.done;
}
