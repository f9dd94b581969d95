import { type Change, type Entry } from '@concordat/shared-state';
import { cellText, EXIT, usageError, withoutControls, type ExitCode } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { integer } from '../../arguments/options';
import { writeJsonOutput } from '../../output/output-file';
import { type Session } from '../../session';
import { stateOptions, type StateOptions, withSwarm } from '../../state/connection';
import { check, count } from '../../state/user-input';
import { pagesOf } from '../../state/listing';

interface ReadOptions<Level> extends StateOptions {
  readonly read?: Level;
  readonly atLeast?: number;
}

interface GetOptions extends ReadOptions<'latest' | 'any' | 'proven'> {
  readonly proof?: string;
}

interface ListOptions extends ReadOptions<'latest' | 'any'> {
  readonly keysOnly?: boolean;
}

interface WatchOptions extends StateOptions {
  readonly after?: number;
  readonly exact?: boolean;
  readonly locks?: boolean;
  readonly count?: number;
}

const readOptions = (command: Command, levels: readonly string[]): Command =>
  stateOptions(
    command
      .addOption(
        new Option('--read <level>', 'consistency level of the read (default: latest, which is linearizable)').choices(
          levels,
        ),
      )
      .option('--at-least <revision>', 'read this revision or a newer one', count),
  );

/** Registers `concordat state get`, `list` and `watch`. */
export function registerStateReads(state: Command, session: Session): void {
  readOptions(state.command('get'), ['latest', 'any', 'proven'])
    .description(
      `Print the value of a key. In a pipe, the value is written unchanged. Exits with ${EXIT.absent} if the key does not exist.`,
    )
    .argument('<key>', 'key to read')
    .option(
      '--proof <file>',
      "write a proof of the value, or of the key's absence, for `concordat verify`; implies --read proven",
    )
    .action(session.action((key: string, options: GetOptions) => get(key, options, session)));
  readOptions(state.command('list'), ['latest', 'any'])
    .description('List the keys under a prefix, one per line, with a tab between key and value.')
    .argument('[prefix]', 'key prefix; empty for all keys', '')
    .option('--keys-only', 'omit the values')
    .action(session.action((prefix: string, options: ListOptions) => list(prefix, options, session)));
  stateOptions(state.command('watch'))
    .description('Print every change under a prefix, in order, as it happens.')
    .argument('[prefix]', 'key prefix; empty for all keys', '')
    .option('--after <revision>', 'start after this revision (default: the current revision)', count)
    .option('--exact', 'watch only the key that equals [prefix]')
    .option('--locks', 'watch locks instead of keys')
    .option('--count <n>', 'exit after this many changes', integer(1, Number.MAX_SAFE_INTEGER))
    .action(session.action((prefix: string, options: WatchOptions) => watch(prefix, options, session)));
}

/** Escapes all characters that could control a terminal, except newlines and tabs, and ends the text with a newline. */
const forTerminal = (value: string): string => value.replace(/[^\n\t]+/g, cellText).replace(/(?<!\n)$/, '\n');

async function get(key: string, options: GetOptions, session: Session): Promise<ExitCode> {
  check({ op: 'get', key });
  const { output, surroundings } = session;
  const { proof: file, read, atLeast, timeoutMs } = options;
  if (file !== undefined && read !== undefined && read !== 'proven')
    throw usageError(`--read ${read} returns no proof: omit --read.`);
  const { revision, entry, proof } = await withSwarm(options, session, async ({ state }) => {
    if (file === undefined && read !== 'proven') return state.get(key, { read, atLeast, timeoutMs });
    // A proof shows the state at the last checkpoint, and that checkpoint may be older than the user's last write.
    // Request at least the current revision, so that the proof includes that write.
    const least = atLeast ?? (await state.get(key, { timeoutMs })).revision;
    return state.get(key, { read: 'proven', atLeast: least, timeoutMs });
  });
  if (file !== undefined) writeJsonOutput(file, proof, { output });
  if (output.json) output.result({ revision, entry }, String);
  else if (entry === null) surroundings.err(`concordat: the key "${key}" does not exist at revision ${revision}.\n`);
  else surroundings.out(surroundings.outIsTerminal === true ? forTerminal(entry.value) : entry.value);
  return entry === null ? EXIT.absent : EXIT.done;
}

/**
 * Joins fields with tabs. If the output is a pipe, escapes only control characters, so that a script can pass the
 * printed keys to other commands.
 */
const lineOf = (fields: readonly string[], { surroundings }: Session): string =>
  fields.map(surroundings.outIsTerminal === true ? cellText : withoutControls).join('\t');

async function list(prefix: string, options: ListOptions, session: Session): Promise<ExitCode> {
  check({ op: 'list', prefix });
  const { keysOnly = false, read, atLeast, timeoutMs } = options;
  const line = ({ key, value }: Entry): string => lineOf(keysOnly ? [key] : [key, value], session);
  await withSwarm(options, session, async ({ state }) => {
    for await (const { entries } of pagesOf((from) =>
      state.list(prefix, { read, atLeast, timeoutMs, keysOnly, ...from }),
    ))
      // With `--keys-only`, omit `value`, so that `import` cannot mistake the output for keys with empty values.
      for (const entry of entries)
        session.output.result(keysOnly ? { ...entry, value: undefined } : entry, () => line(entry));
  });
  return EXIT.done;
}

const changeText = (change: Change, session: Session): string =>
  lineOf([String(change.revision), change.kind, change.key, ...('value' in change ? [change.value] : [])], session);

async function watch(prefix: string, options: WatchOptions, session: Session): Promise<ExitCode> {
  const { after, exact = false, locks = false, timeoutMs } = options;
  check(exact ? { op: 'get', key: prefix } : { op: 'list', prefix });
  const signal = session.surroundings.outClosed;
  let left = options.count ?? Infinity;
  await withSwarm(options, session, async ({ state }) => {
    // Make this read even if `--after` supplies the revision, so that the command fails if the swarm is unreachable.
    // The watch alone would wait forever on a wrong address.
    const { revision } = await state.list(prefix, {
      limit: 1,
      keysOnly: true,
      read: 'latest',
      atLeast: after,
      timeoutMs,
    });
    const from = after ?? revision;
    session.output.event({ event: 'watching', after: from }, `watching after revision ${from}`);
    for await (const change of state.watch(prefix, { of: locks ? 'locks' : 'keys', exact, after: from, signal })) {
      session.output.result(change, () => changeText(change, session));
      if (--left === 0) return;
    }
  });
  return EXIT.done;
}
