import { CertificateError, parseExactly } from '@concordat/client/verify';
import { type StepResult, type Txn } from '@concordat/shared-state';
import { cellText, EXIT, type ExitCode, STANDARD_STREAM, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { integer } from '../../arguments/options';
import { type Session } from '../../session';
import {
  offlineOption,
  type OfflineOptions,
  stateOptions,
  type StateOptions,
  withSwarm,
  withWrite,
} from '../../state/connection';
import { check, count, readSaved, readValue, ttl } from '../../state/user-input';
import { TtlLeases } from '../../state/ttl-leases';

interface PutOptions extends StateOptions {
  readonly from?: string;
  readonly ttl?: number;
  /** The revision that the stored key must have for the write to succeed. 0 means that the key must not exist. */
  readonly revision?: number;
}

interface DeleteOptions extends StateOptions {
  readonly prefix?: boolean;
  readonly all?: boolean;
  readonly revision?: number;
}

interface TxnOptions extends OfflineOptions {
  readonly from?: string;
}

const TXN_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Registers `concordat state put`, `create`, `update`, `delete` and `txn`. They exit with 1 if a condition is not met.
 */
export function registerStateWrites(state: Command, session: Session): void {
  const write = (name: string, what: string, condition: Pick<PutOptions, 'revision'> = {}): Command =>
    stateOptions(state.command(name))
      .description(what)
      .argument('<key>', 'key to write')
      .argument('[value]', 'the value, as text (default: standard input, unchanged)')
      .option('--from <file>', 'read the value from this file')
      .option('--ttl <time>', 'delete the key after this time, such as 30s', ttl)
      .action(
        session.action((key: string, value: string | undefined, options: PutOptions) =>
          put(key, value, { ...options, ...condition }, session),
        ),
      );
  write('put', 'Set the value of a key.');
  write('create', 'Set the value of a key only if the key does not exist.', { revision: 0 });
  write(
    'update',
    'Set the value of a key only if the key still has a given revision (compare-and-swap).',
  ).requiredOption(
    '--revision <revision>',
    'revision that the key must have, as shown by `concordat state get --json`',
    integer(1, Number.MAX_SAFE_INTEGER),
  );
  stateOptions(state.command('delete'))
    .description('Delete a key, or all keys under a prefix.')
    .argument('<key>', 'key to delete, or the prefix with --prefix')
    .option('--prefix', 'delete every key that starts with <key>')
    .option('--all', 'confirm that an empty prefix deletes every key')
    .option('--revision <revision>', 'delete only if the key has this revision', count)
    .action(session.action((key: string, options: DeleteOptions) => remove(key, options, session)));
  stateOptions(offlineOption(state.command('txn')))
    .description(
      'Run an atomic transaction: if all comparisons in `if` are true, run the steps in `then`, otherwise those in `else`. Exits with 1 if `else` ran.',
    )
    .argument('[json]', '{"if":[...],"then":[...],"else":[...]} (default: standard input)')
    .option('--from <file>', 'read the transaction from this file')
    .action(session.action((json: string | undefined, options: TxnOptions) => transact(json, options, session)));
}

/**
 * Returns the input from the argument, the `--from` file or standard input. Throws a CliError if both an argument and a
 * file are given, or if the input would come from a terminal.
 */
async function readInput(
  what: string,
  text: string | undefined,
  from: string | undefined,
  read: (file: string) => Promise<string>,
  session: Session,
): Promise<string> {
  if (text !== undefined && from !== undefined) throw usageError(`pass the ${what} or --from, not both.`);
  if (text === undefined && from === undefined && process.stdin.isTTY)
    throw usageError(`the ${what} is missing: pass it as an argument, with --from, or through a pipe.`);
  if (text === undefined && from === undefined) session.takeStream('input', `the ${what}`);
  return text ?? read(from ?? STANDARD_STREAM);
}

async function put(key: string, text: string | undefined, options: PutOptions, session: Session): Promise<ExitCode> {
  check({ op: 'get', key });
  const value = await readInput('value', text, options.from, readValue, session);
  check({ op: 'put', key, value });
  const { revision: before, ttl: ttlMs, timeoutMs } = options;
  const written = await withSwarm(options, session, async (swarm) => {
    const { state } = swarm;
    return new TtlLeases(swarm, timeoutMs).write(key, ttlMs, (lease) => {
      const how = { timeoutMs, lease };
      if (before === undefined) return state.put(key, value, how);
      return before === 0 ? state.create(key, value, how) : state.update(key, value, before, how);
    });
  });
  session.output.result(written, () => `revision ${written.revision}`);
  return EXIT.done;
}

async function remove(key: string, options: DeleteOptions, session: Session): Promise<ExitCode> {
  const { prefix = false, all = false, revision: ifRevision, timeoutMs } = options;
  check(prefix ? { op: 'delete_prefix', prefix: key } : { op: 'delete', key });
  if (prefix && ifRevision !== undefined)
    throw usageError('--revision applies to a single key, and cannot be combined with --prefix.');
  // An empty prefix usually comes from an unset shell variable, so require confirmation.
  if (key === '' && !all) throw usageError('the prefix is empty: add --all to delete every key.');
  const done = await withSwarm(options, session, async (swarm) => {
    const { state } = swarm;
    const leases = new TtlLeases(swarm, timeoutMs);
    const deleted = await (prefix
      ? state.deletePrefix(key, { timeoutMs })
      : state.delete(key, { timeoutMs, ifRevision }));
    await (prefix ? leases.releaseAll() : leases.release(key));
    return deleted;
  });
  session.output.result(done, () => `${done.deleted} deleted, revision ${done.revision}`);
  return EXIT.done;
}

function txnIn(text: string): Omit<Txn, 'op'> {
  try {
    const json = parseExactly(text);
    if (typeof json !== 'object' || json === null || Array.isArray(json) || 'op' in json)
      throw usageError('a transaction is an object with "if", "then" and "else".');
    check({ op: 'txn', ...json });
    return json;
  } catch (thrown) {
    if (!(thrown instanceof CertificateError)) throw thrown;
    throw usageError(`the transaction is invalid: ${cellText(thrown.message)}.`, { cause: thrown });
  }
}

function stepText(result: StepResult): string {
  if ('entry' in result) return result.entry === null ? 'absent' : cellText(result.entry.value);
  return 'deleted' in result ? `${result.deleted} deleted` : 'written';
}

async function transact(json: string | undefined, options: TxnOptions, session: Session): Promise<ExitCode> {
  const txn = txnIn(
    await readInput('transaction', json, options.from, (file) => readSaved(file, TXN_BYTES_MAX), session),
  );
  if (options.out !== undefined) await withWrite(options, session, ({ state }) => state.txn(txn));
  const done = await withSwarm(options, session, async (swarm) => {
    const { timeoutMs } = options;
    const answer = await swarm.state.txn(txn, { timeoutMs });
    const leases = new TtlLeases(swarm, timeoutMs);
    const writes = (txn[answer.succeeded ? 'then' : 'else'] ?? []).filter(({ op }) => op !== 'get');
    await Promise.all(writes.map(({ key }) => leases.release(key)));
    return answer;
  });
  const branch = done.succeeded ? 'then' : 'else';
  const lines = done.results.map((result, at) => `${cellText(txn[branch]?.[at]?.key ?? '')}\t${stepText(result)}`);
  session.output.result(done, () => [`ran "${branch}", revision ${done.revision}`, ...lines].join('\n'));
  return done.succeeded ? EXIT.done : EXIT.no;
}
