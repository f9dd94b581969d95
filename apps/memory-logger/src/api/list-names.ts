import { ApiError } from '@concordat/api';
import {
  LISTED_NAMES_MAX,
  type LogEntry,
  matchesQuery,
  namesIn,
  namesInQuery,
  summaryFilter,
  type TicketQuery,
  unknownNameIn,
  unknownNameText,
} from '@concordat/audit-log';
import { type AuditLogFiles } from '@concordat/storage';

/** Resolves with the names of the members' clients and operators. */
export type MembersNames = () => Promise<readonly string[]>;

/** The members also know clients whose admission the log does not have yet, or has deleted. */
async function knownNames(files: AuditLogFiles, membersNames: MembersNames): Promise<Set<string>> {
  const names = new Set(await membersNames());
  await files.index.withoutPruning(async () => {
    for await (const { entry } of files.index.select(({ kind }) => kind === 'change'))
      for (const name of namesIn(JSON.parse(entry) as LogEntry)) names.add(name);
  });
  return names;
}

const isInLog = (files: AuditLogFiles, person: string): Promise<boolean> =>
  files.index.withoutPruning(async () => {
    const query = { kind: 'all', person } as const;
    for await (const { entry } of files.index.select(summaryFilter(query)))
      if (matchesQuery(JSON.parse(entry) as LogEntry, query)) return true;
    return false;
  });

/** Rejects with an ApiError if neither the log nor the members know a name in the query. */
export async function checkNames(files: AuditLogFiles, query: TicketQuery, membersNames: MembersNames): Promise<void> {
  for (const { field, name } of namesInQuery(query)) {
    if (await isInLog(files, name)) continue;
    const unknown = unknownNameIn({ [field]: name }, await knownNames(files, membersNames));
    if (unknown !== undefined)
      throw new ApiError(404, 'UNKNOWN_NAME', `${unknownNameText(unknown, 'in the audit log or at the members')}.`, {
        ...unknown,
      });
  }
}

/**
 * Returns the names with which the reader of an exported list tells a mistyped name from a person without tickets. A
 * list for one key or one client may be meant for an outsider, so it has none.
 */
export async function namesForList(
  files: AuditLogFiles,
  { key, approver, agent }: TicketQuery,
  membersNames: MembersNames,
): Promise<string[] | undefined> {
  if ((key ?? approver ?? agent) !== undefined) return undefined;
  const names = await knownNames(files, membersNames);
  return names.size > LISTED_NAMES_MAX ? undefined : [...names].sort();
}
