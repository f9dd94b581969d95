import { type TicketQuery, unknownNameIn, unknownNameText } from '@concordat/audit-log';
import { cellText, CliError, EXIT } from '@concordat/tooling';

/** The names in a file. */
export interface FileNames {
  readonly names: ReadonlySet<string>;
  /** False if the file names only the people of its own tickets. */
  readonly areAll: boolean;
  /** The kinds of the file's tickets and policies. */
  readonly kinds: ReadonlySet<string>;
}

/**
 * Throws a CliError if a name in the query matches nobody in a file. A file without all names cannot tell a mistake from
 * a person without tickets, so the result is only a warning unless the file has a similar name.
 */
export function checkFileNames(query: TicketQuery, { names, areAll }: Omit<FileNames, 'kinds'>): string | undefined {
  const unknown = unknownNameIn(query, names);
  if (unknown === undefined) return undefined;
  if (areAll || unknown.similar.length > 0)
    throw new CliError(EXIT.no, 'UNKNOWN_NAME', cellText(`${unknownNameText(unknown, 'in the file')}.`));
  const { field, name } = unknown;
  return cellText(
    `no ticket in the file has the ${field} ${JSON.stringify(name)}, and the file does not say whether that name exists.`,
  );
}
