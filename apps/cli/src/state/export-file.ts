import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { type StateClient } from '@concordat/client/internal';
import { EXIT, messageOf, systemCode, usageError, type ExitCode } from '@concordat/tooling';
import { type Session } from '../session';
import type { ExportedKeys } from '../snapshot/snapshot-keys';
import type { ExportHeader } from './import-file';
import { atOneRevision, type Page } from './listing';

/** Reads the keys under a prefix through a quorum, all at one revision. */
export const currentKeys = ({ state }: StateClient, prefix: string, timeoutMs: number): Promise<Omit<Page, 'more'>> =>
  atOneRevision({
    page: (from) => state.list(prefix, { timeoutMs, ...from }),
    changes: (after) => state.changes(prefix, after, { timeoutMs }),
  });

/** Writes keys as JSON lines to the file `out`, or to standard output, and prints a summary. */
export async function writeExport(
  { revision, entries, warning, header }: ExportedKeys & { readonly header?: ExportHeader },
  out: string | undefined,
  session: Session,
): Promise<ExitCode> {
  let exported = 0;
  function* lines(): Generator<string> {
    if (header !== undefined) yield `${JSON.stringify(header)}\n`;
    for (const { key, value, ...rest } of entries) {
      exported++;
      yield `${JSON.stringify({ key, value, ...rest })}\n`;
    }
  }
  if (out === undefined) for (const line of lines()) session.surroundings.out(session.output.displayed(line));
  else
    await pipeline(lines(), createWriteStream(out)).catch((thrown: unknown) => {
      throw usageError(`${out} cannot be written (${systemCode(thrown) ?? messageOf(thrown)}).`, { cause: thrown });
    });
  if (warning !== undefined) session.output.event({ event: 'may_be_stale', message: warning }, `warning: ${warning}`);
  const summary = { exported, revision, ...(warning !== undefined && { may_be_stale: true }) };
  const human = `${exported} exported, revision ${revision}`;
  if (out === undefined) session.output.event(summary, human);
  else session.output.result(summary, () => human);
  return EXIT.done;
}
