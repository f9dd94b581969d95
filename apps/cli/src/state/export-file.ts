import { type StateClient } from '@concordat/client/internal';
import { EXIT, type ExitCode, STANDARD_STREAM } from '@concordat/tooling';
import { OutputFile } from '../output/output-file';
import { type Session } from '../session';
import type { ExportedKeys } from '../snapshot/snapshot-keys';
import { supersedesAppExport, supersedesKeys } from './earlier-export';
import type { ExportHeader } from './import-file';
import { atOneRevision, type Page } from './listing';

const CHUNK_LENGTH = 64 * 1024;

/** Reads the keys under a prefix through a quorum, all at one revision. */
export const currentKeys = ({ state }: StateClient, prefix: string, timeoutMs: number): Promise<Omit<Page, 'more'>> =>
  atOneRevision({
    page: (from) => state.list(prefix, { timeoutMs, ...from }),
    changes: (after) => state.changes(prefix, after, { timeoutMs }),
  });

/** Joins lines, so that a large export needs few system calls. */
function* chunked(lines: Iterable<string>): Generator<string> {
  let chunk = '';
  for (const line of lines) {
    chunk += line;
    if (chunk.length < CHUNK_LENGTH) continue;
    yield chunk;
    chunk = '';
  }
  yield chunk;
}

/** Writes keys as JSON lines to the file `out`, or to standard output, and prints a summary. */
export function writeExport(
  { revision, entries, warning, header }: ExportedKeys & { readonly header?: ExportHeader },
  out: string | undefined,
  session: Session,
): ExitCode {
  let exported = 0;
  function* lines(): Generator<string> {
    if (header !== undefined) yield `${JSON.stringify(header)}\n`;
    for (const { key, value, ...rest } of entries) {
      exported++;
      yield `${JSON.stringify({ key, value, ...rest })}\n`;
    }
  }
  const supersedes = header === undefined ? supersedesKeys : supersedesAppExport(header.app);
  using file = new OutputFile(out ?? STANDARD_STREAM, { output: session.output, supersedes, isPrivate: true });
  for (const some of chunked(lines())) file.write(some);
  file.commit();
  if (warning !== undefined) session.output.event({ event: 'may_be_stale', message: warning }, `warning: ${warning}`);
  const summary = { exported, revision, ...(warning !== undefined && { may_be_stale: true }) };
  session.output.result(summary, () => `${exported} exported, revision ${revision}`);
  return EXIT.done;
}
