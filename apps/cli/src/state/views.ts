import { type AnswerOf } from '@concordat/api';
import { LIMIT_NAMES } from '@concordat/shared-state';
import { cellText, EXIT, renderFields, renderTable, shortened, type ExitCode } from '@concordat/tooling';
import { type ClientNames } from '@concordat/shared-state/display-names';
import { apiOf } from '../member-api';
import { type ServerOptions, type Session } from '../session';
import { type Claim, claimText, VALUE_LENGTH_MAX } from './claim-text';
import { check } from './user-input';
import { isTtlMarker } from './ttl-leases';
import { clientText, clientTexts, reportedNamesIn } from '../clients/shown-names';

type Lock = AnswerOf<'explain_lock'>['lock'];

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

const namesIn = (value: unknown, options: ServerOptions, session: Session): Promise<ClientNames> =>
  reportedNamesIn(() => apiOf(options, session), value, session.output);

/** Prints the holders and waiters of a lock. */
export async function explainLock(name: string, options: ServerOptions, session: Session): Promise<ExitCode> {
  check({ op: 'get_lock', name });
  const answer = await apiOf(options, session).call('explain_lock', { name });
  const names = await namesIn(answer, options, session);
  session.output.result(answer, () => describeLock(answer.lock, names));
  return EXIT.done;
}

function describeLock({ name, permits, held, waiting, holders, waiters }: Lock, names: ClientNames): string {
  if (held === 0) return `The lock ${cellText(name)} is free.`;
  const row = (position: string, { fence, lease, left_ms: leftMs, value, owner }: Claim): unknown[] => [
    ...[position, fence, lease, seconds(leftMs)],
    ...[shortened(value, VALUE_LENGTH_MAX), clientText(owner, names)],
  ];
  const rows = [
    ...holders.map((claim) => row('holds', claim)),
    ...waiters.map((claim, index) => row(`waits ${index + 1}`, claim)),
  ];
  const table = renderTable(['', 'fence', 'lease', 'expires in', 'value', 'client'], rows);
  return `${cellText(name)}: ${held} of ${permits} held, ${waiting} waiting\n${table}`;
}

/** Prints the locks that are held. */
export async function listLocks(prefix: string, options: ServerOptions, session: Session): Promise<ExitCode> {
  check({ op: 'list', prefix });
  const api = apiOf(options, session);
  const locks: Lock[] = [];
  let after: string | undefined;
  for (let more = true; more;) {
    const page = await api.call('list_locks', { prefix, limit: 100, ...(after === undefined ? {} : { after }) });
    locks.push(...page.locks.filter(({ name }) => prefix.startsWith('~') || !isTtlMarker(name)));
    after = page.locks.at(-1)?.name;
    more = page.more && page.locks.length > 0;
  }
  const names = await namesIn(locks, options, session);
  const row = ({ name, held, permits, waiting, holders: [first] }: Lock): unknown[] => [
    ...[name, `${held} of ${permits}`, waiting],
    first && claimText(first, names),
  ];
  session.output.result({ locks }, () =>
    locks.length === 0 ? 'No lock is held.' : renderTable(['lock', 'held', 'waiting', 'first holder'], locks.map(row)),
  );
  return EXIT.done;
}

/** Prints the active leases. */
export async function listLeases(options: ServerOptions, session: Session): Promise<ExitCode> {
  const api = apiOf(options, session);
  const leases: AnswerOf<'list_leases'>['leases'][number][] = [];
  for (let more = true; more;) {
    const page = await api.call('list_leases', { after: leases.at(-1)?.lease ?? 0, limit: 1_000 });
    leases.push(...page.leases);
    more = page.more && page.leases.length > 0;
  }
  const names = await namesIn(leases, options, session);
  const rows = leases.map((each) => [
    ...[each.lease, seconds(each.ttl_ms), seconds(each.left_ms)],
    ...[each.attached, clientText(each.owner, names)],
  ]);
  session.output.result({ leases }, () =>
    rows.length === 0
      ? 'There are no leases.'
      : renderTable(['lease', 'ttl', 'left', 'keys and locks', 'client'], rows),
  );
  return EXIT.done;
}

/** Prints the size and the limits of the shared state. */
export async function showUsage(options: ServerOptions, session: Session): Promise<ExitCode> {
  const usage = await apiOf(options, session).call('get_state_usage');
  const names = await namesIn(usage.namespaces, options, session);
  session.output.result(usage, () => describeUsage(usage, names));
  return EXIT.done;
}

function describeUsage(
  { revision, usage, limits, namespaces }: AnswerOf<'get_state_usage'>,
  names: ClientNames,
): string {
  const used: Readonly<Record<string, number>> = usage;
  const rows = LIMIT_NAMES.map((name) => [name, used[name], limits[name]]);
  const lists = namespaces.map(({ prefix, writers, readers = [] }) => [
    prefix,
    clientTexts(writers, names),
    clientTexts(readers, names),
  ]);
  return [
    renderFields([
      ['revision', revision],
      ['watches can start after revision', usage.compacted],
    ]),
    renderTable(['', 'used', 'limit'], rows),
    ...(lists.length === 0 ? [] : [renderTable(['namespace', 'writers', 'restricted readers'], lists)]),
  ].join('\n');
}
