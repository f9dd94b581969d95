import { appPrefix } from '@concordat/shared-state';
import { CliError, EXIT, type ExitCode } from '@concordat/tooling';
import { type Session } from '../session';
import { type StateOptions, withRead } from '../state/connection';
import { currentKeys, writeExport } from '../state/export-file';
import { check } from '../state/user-input';
import { headerOf } from './data-file';

/** The options of `concordat app export`. */
export interface ExportOptions extends StateOptions {
  readonly out?: string;
}

/** Runs `concordat app export`. */
export async function exportData(name: string, options: ExportOptions, session: Session): Promise<ExitCode> {
  check({ op: 'get_app', app: name });
  const { timeoutMs } = options;
  const keys = await withRead(options, session, async (swarm) => {
    const read = await currentKeys(swarm, appPrefix(name), timeoutMs);
    const { created, restore } = await swarm.apps.get(name, { timeoutMs });
    if (restore?.partial !== true && Math.max(created, restore?.revision ?? 0) <= read.revision) return read;
    throw new CliError(
      EXIT.no,
      'CONFLICT',
      `the data of ${name} was being replaced, so nothing was exported: try again when \`concordat app list\` does not show it as restoring.`,
    );
  });
  return writeExport({ ...keys, header: headerOf(name, keys.revision, keys.entries) }, options.out, session);
}
