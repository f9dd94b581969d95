import { similarNames, ticketNoteIn } from '@concordat/audit-log';
import { cellText, CliError, type HttpApi } from '@concordat/tooling';

/** Returns the kind of an entry's ticket, or the kinds of its policy. */
export function kindsIn({ event }: { readonly event: Parameters<typeof ticketNoteIn>[0] }): string[] {
  const note = ticketNoteIn(event);
  if (note?.about === 'ticket') return [note.kind];
  const kinds = note?.about === 'terms' ? note.terms?.['kinds'] : undefined;
  return Array.isArray(kinds) ? kinds.filter((kind) => typeof kind === 'string') : [];
}

/** Returns a warning if a kind is not among the known ones. `source` completes "no … has the kind". */
export function kindWarning(kind: string, known: ReadonlySet<string>, source: string): string | undefined {
  if (known.has(kind)) return undefined;
  const similar = similarNames(kind, [...known]).map((each) => JSON.stringify(each));
  const advice =
    similar.length === 0
      ? '`concordat ticket policy list` shows the kinds'
      : `the closest ${similar.length === 1 ? 'kind is' : 'kinds are'} ${similar.join(', ')}`;
  return cellText(`no ${source} has the kind ${JSON.stringify(kind)}: ${advice}.`);
}

/** Returns a warning if no policy in a logger's log has a kind. Returns none if the logger cannot search. */
export async function loggedKindWarning(logger: HttpApi, kind: string): Promise<string | undefined> {
  const known = new Set<string>();
  try {
    for (let before: number | undefined; !known.has(kind);) {
      const { entries, next } = await logger.call('search_log', { kind: 'change', before, limit: 256 });
      for (const each of entries.flatMap(kindsIn)) known.add(each);
      if (next === null || next >= (before ?? Infinity)) break;
      before = next;
    }
  } catch (thrown) {
    if (thrown instanceof CliError) return undefined;
    throw thrown;
  }
  return kindWarning(kind, known, 'policy in the log');
}
