import { APP_BOUNDS, type AppEntry, appPrefix, isAppEntry } from '@concordat/shared-state';
import { cellText, sha256, usageError } from '@concordat/tooling';
import { type ExportHeader, type Imported, type Pair } from '../state/import-file';
import { sortedByKey } from '../state/listing';

const checksumOf = (pairs: readonly Pair[]): string =>
  sha256(pairs.map(({ key, value }) => `${key}\t${value}\n`).join(''));

/** Returns the first line of an application's export. The pairs must be sorted by their keys' UTF-8 bytes. */
export const headerOf = (app: string, revision: number, pairs: readonly Pair[]): ExportHeader => ({
  app,
  revision,
  keys: pairs.length,
  sha256: checksumOf(pairs),
});

function checkHeader(header: ExportHeader, app: string, pairs: readonly Pair[], source: string): void {
  if (header.app !== app)
    throw usageError(`${source} is an export of the application ${cellText(header.app)}, not of ${app}.`);
  const advice = 'Use the original file. If you edited it on purpose, delete its first line, and add --force.';
  if (Number(header.keys) !== pairs.length)
    throw usageError(
      `${source} is truncated or edited: it has ${pairs.length} keys, but ${cellText(header.keys)} were exported. ${advice}`,
    );
  if (header.sha256 !== checksumOf(pairs)) throw usageError(`${source} does not match its checksum. ${advice}`);
}

/** Returns an application's entries in an export, sorted. Throws a CliError if restoring them could lose data by mistake. */
export function entriesIn(
  { header, pairs, leased }: Imported,
  app: string,
  source: string,
  force: boolean,
): AppEntry[] {
  const prefix = appPrefix(app);
  const sorted = sortedByKey(pairs);
  if (leased > 0) throw usageError(`${source} has keys with a lease under ${prefix}, which no application can write.`);
  if (header !== undefined) checkHeader(header, app, sorted, source);
  else if (pairs.length === 0) throw usageError(`${source} has no keys under ${prefix}, so it is no export of ${app}.`);
  else if (!force)
    throw usageError(
      `${source} lacks the checksum that \`concordat app export\` writes, so it could be truncated. If its ${pairs.length} keys under ${prefix} are all the data, add --force.`,
    );
  const entries = sorted.map(({ key, value }): AppEntry => [key.slice(prefix.length), value]);
  const invalid = entries.find((entry) => !isAppEntry(entry));
  if (invalid !== undefined)
    throw usageError(
      `${source}: an application cannot store ${cellText(prefix + invalid[0])}. A key needs 1 to ${APP_BOUNDS.keyBytes} bytes after the prefix, and a value must be JSON without tabs and line breaks.`,
    );
  return entries;
}
