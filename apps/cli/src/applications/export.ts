import { existsSync, statSync } from 'node:fs';
import { appPrefix } from '@concordat/shared-state';
import { cellText, CliError, EXIT, type ExitCode, usageError } from '@concordat/tooling';
import { isOutputStream } from '../output/output-target';
import { type Session } from '../session';
import { type StateOptions, withRead } from '../state/connection';
import { currentKeys, writeExport } from '../state/export-file';
import { check } from '../state/user-input';
import { headerOf } from './data-file';

/** The options of `concordat app export`. */
export interface ExportOptions extends StateOptions {
  readonly out?: string;
  readonly force?: boolean;
}

/** Runs `concordat app export`. */
export async function exportData(name: string, options: ExportOptions, session: Session): Promise<ExitCode> {
  check({ op: 'get_app', app: name });
  const { timeoutMs, out, force = false } = options;
  // After a bad upgrade, an earlier export may be the only copy of the correct data.
  if (
    !force &&
    out !== undefined &&
    !isOutputStream(out) &&
    existsSync(out) &&
    statSync(out).isFile() &&
    statSync(out).size > 0
  )
    throw usageError(`${cellText(out)} exists: choose another file, or add --force to replace it.`);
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
  return writeExport({ ...keys, header: headerOf(name, keys.revision, keys.entries) }, out, session);
}
