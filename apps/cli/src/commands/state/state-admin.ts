import { clientIdOf } from '@concordat/crypto';
import { LIMIT_NAMES, type Limits } from '@concordat/shared-state';
import { cellText, EXIT, readGenesisFile, renderFields, usageError, type ExitCode } from '@concordat/tooling';
import { displayName } from '@concordat/shared-state/display-names';
import { type Command, Option } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { integer, repeated } from '../../arguments/options';
import { size } from '../../arguments/size';
import { TIMEOUT_MS } from '../../arguments/connection-options';
import { type Session } from '../../session';
import { clientKeyFile, type KeyOptions, readKeyFor } from '../../state/client-key';
import {
  keyOption,
  offlineOption,
  operatorOptions,
  stateOptions,
  type StateOptions,
  withSwarm,
  withWrite,
} from '../../state/connection';
import { warnOfMemory } from '../../state/memory-warning';
import { check, count } from '../../state/user-input';
import { CLIENT_FORMS, ClientArguments, unknownClient } from '../../clients/client-arguments';
import { clientTexts, namesIn } from '../../clients/shown-names';

interface IdOptions extends KeyOptions {
  readonly name?: boolean;
}

interface NamespaceOptions extends StateOptions {
  readonly writer?: readonly string[];
  readonly reader?: readonly string[];
  /** False for `--no-readers`. */
  readonly readers: boolean;
  readonly closed?: boolean;
  readonly open?: boolean;
}

const LIMITS: Readonly<Record<keyof Limits, string>> = {
  bytes: 'maximum total size of keys, values, leases, locks and tickets, such as 2GiB',
  keys: 'maximum number of keys',
  value_bytes: 'maximum bytes of one value',
  leases: 'maximum number of leases',
  owner_leases: 'maximum number of leases per client',
  history_bytes: 'maximum bytes of change history that is kept for watchers',
};

const limitOption = (name: keyof Limits): Option =>
  new Option(`--${name.replace('_', '-')} <n>`, LIMITS[name]).argParser(name.endsWith('bytes') ? size : count);

/** Registers the administrative commands `concordat state id`, `revoke`, `limits` and `namespace`. */
export function registerStateAdmin(state: Command, session: Session): void {
  keyOption(state.command('id'))
    .description(
      'Print the client id of your signing key. Only this client may write stored keys that start with `~<id>/`.',
    )
    .option('--name', 'print the name under which a party admitted the key; needs a running swarm')
    .addOption(genesisOption())
    .action(session.action((options: IdOptions) => printId(options, session)));
  stateOptions(offlineOption(state.command('revoke')))
    .description(
      "Revoke a lease immediately, which deletes its keys and releases its locks. To revoke another client's lease, pass an operator's key with --key.",
    )
    .argument('<lease>', 'lease number', integer(1, Number.MAX_SAFE_INTEGER))
    .action(session.action((lease: number, options: StateOptions) => revoke(lease, options, session)));
  const limits = state
    .command('limits')
    .description(
      "Change the size limits of the shared state. Requires an operator's key. `concordat state usage` shows the current limits.",
    );
  for (const name of LIMIT_NAMES) limits.addOption(limitOption(name));
  operatorOptions(limits).action(session.action((options: StateOptions) => setLimits(limits, options, session)));
  operatorOptions(keyOption(state.command('namespace')))
    .description("Restrict which clients may write keys and acquire locks under a prefix. Requires an operator's key.")
    .argument('<prefix>', 'key prefix')
    .option('--writer <client>', `a client that may write: ${CLIENT_FORMS}; repeat for each client`, repeated)
    .addOption(
      new Option(
        '--reader <client>',
        'a restricted client that may read besides the writers; repeat for each client (default: unchanged)',
      )
        .argParser(repeated)
        .conflicts(['open', 'readers']),
    )
    .option('--no-readers', 'remove all readers')
    .option('--closed', 'allow only operators to write')
    .option('--open', 'remove the restriction')
    .action(session.action((prefix: string, options: NamespaceOptions) => setNamespace(prefix, options, session)));
}

async function printId(options: IdOptions, session: Session): Promise<ExitCode> {
  const scheme = readGenesisFile(options.genesis).table.signatureScheme;
  const file = clientKeyFile(options, scheme, session);
  const id = clientIdOf(readKeyFor(file, scheme));
  const client =
    options.name === true
      ? await withSwarm({ ...options, timeoutMs: TIMEOUT_MS }, session, ({ clients }) =>
          clients.get(id, { timeoutMs: TIMEOUT_MS }),
        )
      : undefined;
  if (client === null) throw unknownClient(id);
  const name = client && displayName(client);
  session.output.result({ id, prefix: `~${id}/`, file, name }, () => name ?? id);
  return EXIT.done;
}

async function revoke(lease: number, options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const revision = await withWrite(options, session, (swarm) => swarm.state.revoke(lease, { timeoutMs }));
  session.output.result({ lease, revision }, () => `lease ${lease} is revoked, revision ${revision}`);
  return EXIT.done;
}

async function setLimits(command: Command, options: StateOptions, session: Session): Promise<ExitCode> {
  const optionValues = LIMIT_NAMES.map(
    (name) => [name, command.getOptionValue(limitOption(name).attributeName())] as const,
  );
  const newLimits: Partial<Limits> = Object.fromEntries(optionValues.filter(([, value]) => value !== undefined));
  if (Object.keys(newLimits).length === 0)
    throw usageError(
      `specify a limit, such as --keys 1000. \`${session.target.commandLine('state', 'usage')}\` shows the current limits.`,
    );
  check({ op: 'set_limits', ...newLimits });
  const { timeoutMs } = options;
  // The warning comes first, because the command ends early if the change needs other operators.
  if (newLimits.bytes !== undefined) await warnOfMemory(newLimits.bytes, options, session);
  const done = await withWrite(options, session, ({ state }) => state.setLimits(newLimits, { timeoutMs }), 'operator');
  session.output.result(done, () => renderFields(LIMIT_NAMES.map((name) => [name, done.limits[name]])));
  return EXIT.done;
}

async function setNamespace(prefix: string, options: NamespaceOptions, session: Session): Promise<ExitCode> {
  const { writer, closed, open, timeoutMs } = options;
  if ([writer, closed, open].filter((option) => option !== undefined).length !== 1)
    throw usageError('pass exactly one of --writer, --closed and --open.');
  const clients = new ClientArguments(options, session, 'operator');
  const writers = open === true ? null : await clients.ids(writer ?? [], '--writer', 'grant');
  const readerTexts = options.readers ? options.reader : [];
  const readers = readerTexts && (await clients.ids(readerTexts, '--reader', 'grant'));
  check({ op: 'set_namespace', prefix, writers });
  return withWrite(
    options,
    session,
    async (swarm) => {
      const { revision } = await swarm.state.setNamespace(prefix, writers, { readers, timeoutMs });
      const names = await namesIn(swarm, [writers, readers], session.output);
      const readersText = readers === undefined ? '' : `; readers: ${cellText(clientTexts(readers, names))}`;
      session.output.result({ prefix, writers, readers, revision }, () =>
        writers === null
          ? `'${cellText(prefix)}' is no longer a namespace`
          : `writers of '${cellText(prefix)}', in addition to operators: ${cellText(clientTexts(writers, names))}${readersText}`,
      );
      return EXIT.done;
    },
    'operator',
  );
}
