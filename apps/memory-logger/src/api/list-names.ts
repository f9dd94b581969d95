import { ApiError } from '@concordat/api';
import {
  LISTED_NAMES_MAX,
  type LogEntry,
  type LogQuery,
  matchesQuery,
  namesIn,
  namesInQuery,
  type NamingQuery,
  similarNames,
  summaryFilter,
  type TicketQuery,
  type UnknownName,
  unknownNameIn,
  unknownNameText,
} from '@concordat/audit-log';
import { GUARD_ROLES } from '@concordat/guards';
import { type Epochs } from '@concordat/protocol';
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

const isInLog = (files: AuditLogFiles, term: Pick<LogQuery, 'member' | 'person'>): Promise<boolean> =>
  files.index.withoutPruning(async () => {
    const query = { kind: 'all', ...term } as const;
    for await (const { entry } of files.index.select(summaryFilter(query)))
      if (matchesQuery(JSON.parse(entry) as LogEntry, query)) return true;
    return false;
  });

const unknownNameError = (unknown: UnknownName): ApiError =>
  new ApiError(404, 'UNKNOWN_NAME', `${unknownNameText(unknown, 'in the audit log or at the members')}.`, {
    ...unknown,
  });

/** Rejects with an ApiError if neither the log nor any epoch's table has a node id. `own` is the logger's. */
export async function checkMember(
  files: AuditLogFiles,
  name: string,
  own: string,
  epochs: Epochs | undefined,
): Promise<void> {
  const nodes = (epochs?.all ?? []).flatMap(({ table }) => [...table.members, ...(table.guards ?? [])]);
  // No table has the guards of `concordat up`, which are named after their roles.
  const local = own === 'memory-logger' ? [...GUARD_ROLES, 'validator'] : [];
  const known = new Set([own, ...local, ...nodes.map(({ nodeId }) => nodeId)]);
  if (known.has(name) || (await isInLog(files, { member: name }))) return;
  throw unknownNameError({ field: 'member', name, similar: similarNames(name, [...known]) });
}

/** Rejects with an ApiError if neither the log nor the members know a name in the query. */
export async function checkNames(files: AuditLogFiles, query: NamingQuery, membersNames: MembersNames): Promise<void> {
  for (const { field, name } of namesInQuery(query)) {
    if (await isInLog(files, { person: name })) continue;
    const unknown = unknownNameIn({ [field]: name }, await knownNames(files, membersNames));
    if (unknown !== undefined) throw unknownNameError(unknown);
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
