import {
  type ConnectOptions,
  RefusedRequest,
  StateError,
  UnknownOutcomeError,
  UnprovenError,
  UnreachableError,
} from '@concordat/client';
import { createStateClient, type StateClient } from '@concordat/client/internal';
import { KeyFileError } from '@concordat/crypto';
import { BusConnectError } from '@concordat/nats';
import { genesisToJson } from '@concordat/protocol';
import {
  cellText,
  CliError,
  EXIT,
  exitCodeOfStatus,
  OPERATOR_KEY,
  readGenesisFile,
  type ExitCode,
  type DocumentedCode,
} from '@concordat/tooling';
import { type Command } from 'commander';
import type { brokerOf } from '../discovery/broker';
import { brokerFilesOf, type BrokerOptions } from '../arguments/broker-options';
import { pinOf, type PinOptions } from '../arguments/epoch-pin';
import { connectionOptions } from '../arguments/connection-options';
import { memberUrlOf, type ServerOptions, type Session, tokenOf } from '../session';
import { appErrorDetails } from './app-error-details';
import { clientKeyFile, hasOperatorKey, KEY_SETTING, type KeyOptions, operatorKeyFile, readKeyFor } from './client-key';
import { withNames } from '../clients/shown-names';

/** Options of all commands that sign requests to the shared state. */
export interface StateOptions extends ServerOptions, BrokerOptions, KeyOptions, PinOptions {
  readonly timeoutMs: number;
}

/** Adds `--key`. */
export const keyOption = (command: Command): Command =>
  command.option(
    '--key <file>',
    `file with your private signing key (default: ${KEY_SETTING}, or a key in ~/.config/concordat)`,
  );

/** Adds the connection options and `--key`, for commands that sign as a client. */
export const stateOptions = (command: Command): Command => connectionOptions(keyOption(command));

/** Adds `--operator-key`. */
export const operatorKeyOption = (command: Command): Command =>
  command.option(
    '--operator-key <file>',
    `the operator's private key file (default: ${OPERATOR_KEY} next to the genesis)`,
  );

/** Adds `--out`, for commands whose request an offline operator key can approve. */
export const offlineOption = (command: Command): Command =>
  command.option(
    '--out <file>',
    'change nothing, and write a file that an offline key can sign with `concordat operator change sign`',
  );

/** Adds the connection options, `--operator-key` and `--out`, for commands that sign as an operator. */
export const operatorOptions = (command: Command): Command =>
  connectionOptions(offlineOption(operatorKeyOption(command)));

/**
 * Chooses the servers to connect to. Flags take precedence over the environment, and CONCORDAT_URL over NATS_URL. For a
 * local swarm or a context all members are listed, so that a lock survives the failure of one member.
 */
export async function reachOf(
  options: StateOptions,
  session: Session,
  findBroker: typeof brokerOf,
): Promise<ConnectOptions> {
  const { target } = session;
  const pin = pinOf(options, session);
  const isSet = (name: string): boolean => session.setting(name) !== undefined;
  const isMemberNamed = options.server !== undefined || isSet('CONCORDAT_URL');
  const hasOnlyBroker =
    target.context?.nats !== undefined && target.context.servers.length === 0 && !target.context.members?.length;
  if (options.nats !== undefined || hasOnlyBroker || (!isMemberNamed && isSet('NATS_URL')))
    return { servers: (await findBroker(options, session)).url, brokerFiles: brokerFilesOf(options, session), pin };
  const server = memberUrlOf(options, session);
  const servers = [...new Set([server, ...(isMemberNamed ? [] : target.urlsOf('member'))])];
  return { ...target.accessTo(servers, tokenOf(session)), pin };
}

const EXIT_OF: Readonly<Record<string, ExitCode>> = {
  ALREADY_APPLIED: EXIT.done,
  INVALID_FIELD: EXIT.usage,
  UNKNOWN_APP: EXIT.absent,
  UNKNOWN_CLIENT: EXIT.absent,
  UNKNOWN_TICKET: EXIT.absent,
  UNKNOWN_OUTCOME: EXIT.unreachable,
};

/**
 * Returns the error that ends a command whose change needs more approvals. It names the change, because the same command
 * line can give another operator a different change, as it does with `me`.
 */
export const pendingError = (progress: string, id: string): CliError =>
  new CliError(
    EXIT.pending,
    'APPROVALS_PENDING',
    `${cellText(progress)}. The others read it with \`concordat operator change show\`, and run \`concordat operator change approve ${id}\`.`,
  );

/** Converts an error of the client library to a CliError with the matching exit code. */
export function toCliError(thrown: unknown): unknown {
  const details = thrown instanceof StateError ? appErrorDetails(thrown) : undefined;
  const cliError = (exitCode: ExitCode, code: DocumentedCode, message: string): CliError =>
    new CliError(exitCode, code, cellText(message).replace(/\.?$/, '.'), { cause: thrown, details });
  if (thrown instanceof StateError && thrown.progress !== undefined)
    return pendingError(thrown.message, thrown.progress.id);
  if (thrown instanceof StateError && thrown.reason === 'swarm_closed')
    return cliError(
      EXIT.no,
      thrown.code,
      `${thrown.message}: select an admitted key or an operator's key, with --key or ${KEY_SETTING}`,
    );
  if (thrown instanceof StateError) return cliError(EXIT_OF[thrown.code] ?? EXIT.no, thrown.code, thrown.message);
  if (thrown instanceof RefusedRequest)
    return cliError(exitCodeOfStatus(thrown.status), thrown.code as DocumentedCode, thrown.reason);
  if (thrown instanceof KeyFileError) return cliError(EXIT.usage, 'USAGE', thrown.message);
  if (thrown instanceof UnprovenError) return cliError(EXIT.no, 'UNPROVEN', thrown.message);
  if (thrown instanceof UnknownOutcomeError) return cliError(EXIT.unreachable, thrown.code, thrown.message);
  if (thrown instanceof UnreachableError || thrown instanceof BusConnectError)
    return cliError(EXIT.unreachable, 'UNREACHABLE', thrown.message);
  return thrown;
}

/** Loads the code for brokers and aggregate certificates, which takes longer than a read of the shared state. */
const loadFullClient = () => import('./full-client');

/**
 * Runs `use` with a client that signs its requests and verifies responses against the genesis. Rejects with a CliError
 * on failure.
 */
export async function withSwarm<T>(
  options: StateOptions,
  session: Session,
  use: (swarm: StateClient) => Promise<T>,
  signer: 'client' | 'operator' = 'client',
): Promise<T> {
  const genesis = readGenesisFile(options.genesis);
  const scheme = genesis.table.signatureScheme;
  const reach = await reachOf(options, session, async (...args) => (await loadFullClient()).brokerOf(...args));
  const file = signer === 'operator' ? operatorKeyFile(options) : clientKeyFile(options, scheme, session);
  const key = session.keys.getOrInsertComputed(file, () => readKeyFor(file, scheme));
  const own = { privateKey: key.privateKey, clientId: key.clientId };
  let swarm: StateClient | undefined;
  try {
    swarm =
      createStateClient(genesis, { ...reach, ...own }) ??
      (await (await loadFullClient()).connect({ ...reach, genesis: genesisToJson(genesis), ...own }));
    return await use(swarm);
  } catch (thrown) {
    throw toCliError(swarm === undefined ? thrown : await withNames(thrown, swarm, session.output));
  } finally {
    await swarm?.close();
  }
}

/**
 * Like `withSwarm`, for the reads of an administrator. If a closed swarm refuses the user's default key, repeats `read`
 * with the operator's key, if that is present.
 */
export async function withRead<T>(
  options: StateOptions,
  session: Session,
  read: (swarm: StateClient) => Promise<T>,
): Promise<T> {
  try {
    return await withSwarm(options, session, read);
  } catch (thrown) {
    const cause = thrown instanceof CliError ? thrown.cause : undefined;
    const isClosed = cause instanceof StateError && cause.reason === 'swarm_closed';
    const isDefaultKey = (options.key ?? session.setting(KEY_SETTING)) === undefined;
    if (!isClosed || !isDefaultKey || !hasOperatorKey(options)) throw thrown;
    return withSwarm(options, session, read, 'operator');
  }
}

/** Options of the commands that have `offlineOption`. */
export interface OfflineOptions extends StateOptions {
  readonly out?: string;
}

/** Like `withSwarm`, for a call that makes one write. With `--out`, the write goes to a change file, and the command ends. */
export function withWrite<T>(
  options: OfflineOptions,
  session: Session,
  write: (swarm: Pick<StateClient, 'state' | 'tickets' | 'clients' | 'apps' | 'changes'>) => Promise<T>,
  signer: 'client' | 'operator' = 'client',
): Promise<T> {
  const { out } = options;
  if (out === undefined) return withSwarm(options, session, write, signer);
  return withSwarm(options, session, async (swarm) => {
    const { endWithDraft } = await import('../changes/draft');
    const { changes } = swarm;
    return endWithDraft(swarm, await changes.of((captured) => write({ ...captured, changes })), {
      ...options,
      out,
      output: session.output,
    });
  });
}
