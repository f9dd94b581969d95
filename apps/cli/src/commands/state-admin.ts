import { nativeHash } from '@concordat/crypto';
import { clientId } from '@concordat/protocol';
import { LIMIT_NAMES, type Limits } from '@concordat/shared-state';
import { type Command, Option } from 'commander';
import { genesisOption } from '../discovery/parts';
import { EXIT, type ExitCode, usageError } from '../errors';
import { readGenesisFile } from '../genesis-file';
import { integer } from '../options';
import { type Session } from '../session';
import { clientKeyFile, type KeyOptions, readKeyFor } from '../state/client-key';
import { keyOption, operatorOptions, stateOptions, type StateOptions, withSwarm } from '../state/connection';
import { check, count } from '../state/given';
import { cellText, renderFields } from '../table';

interface NamespaceOptions extends StateOptions {
  readonly writer?: readonly string[];
  readonly closed?: boolean;
  readonly open?: boolean;
}

const LIMITS: Readonly<Record<keyof Limits, string>> = {
  bytes: 'bytes of keys, values, leases and locks together',
  keys: 'keys in all',
  value_bytes: 'bytes of one value',
  leases: 'leases in all',
  owner_leases: 'leases of one client',
  history_bytes: 'bytes of the changes that are kept for watchers',
};

const limitOption = (name: keyof Limits): Option =>
  new Option(`--${name.replace('_', '-')} <n>`, LIMITS[name]).argParser(count);

/** `concordat state id|revoke|limits|namespace`: who may do what. */
export function registerStateAdmin(state: Command, session: Session): void {
  keyOption(state.command('id'))
    .description('print the client id of your key; `~<id>/` is yours alone')
    .addOption(genesisOption('genesis of the swarm'))
    .action(session.action((options: KeyOptions) => tellId(options, session)));
  stateOptions(state.command('revoke'))
    .description("end a lease now, with its keys and locks; another client's takes an operator's --key")
    .argument('<lease>', 'its number', integer(1, Number.MAX_SAFE_INTEGER))
    .action(session.action((lease: number, options: StateOptions) => revoke(lease, options, session)));
  const limits = state.command('limits').description('change limits, as an operator; `usage` shows them');
  for (const name of LIMIT_NAMES) limits.addOption(limitOption(name));
  operatorOptions(limits).action(session.action((options: StateOptions) => setLimits(limits, options, session)));
  operatorOptions(state.command('namespace'))
    .description('say who may write and lock below a prefix, as an operator')
    .argument('<prefix>', 'the prefix')
    .option(
      '--writer <id>',
      'a client, as `state id` prints it; repeat for each',
      (id, earlier?: readonly string[]) => [...(earlier ?? []), id],
    )
    .option('--closed', 'operators alone')
    .option('--open', 'end the namespace')
    .action(session.action((prefix: string, options: NamespaceOptions) => setNamespace(prefix, options, session)));
}

function tellId(options: KeyOptions, session: Session): ExitCode {
  const scheme = readGenesisFile(options.genesis).table.signatureScheme;
  const file = clientKeyFile(options, scheme, session);
  const id = clientId(nativeHash, readKeyFor(file, scheme).publicKey);
  session.output.result({ id, prefix: `~${id}/`, file }, () => id);
  return EXIT.done;
}

async function revoke(lease: number, options: StateOptions, session: Session): Promise<ExitCode> {
  const { timeoutMs } = options;
  const revision = await withSwarm(options, session, (swarm) => swarm.state.revoke(lease, { timeoutMs }));
  session.output.result({ lease, revision }, () => `lease ${lease} is revoked, revision ${revision}`);
  return EXIT.done;
}

async function setLimits(command: Command, options: StateOptions, session: Session): Promise<ExitCode> {
  const given = LIMIT_NAMES.map((name) => [name, command.getOptionValue(limitOption(name).attributeName())] as const);
  const wish: Partial<Limits> = Object.fromEntries(given.filter(([, value]) => value !== undefined));
  if (Object.keys(wish).length === 0)
    throw usageError(
      `name a limit, such as --keys 1000: \`${session.target.commandLine('state', 'usage')}\` shows them.`,
    );
  check({ op: 'set_limits', ...wish });
  const { timeoutMs } = options;
  const done = await withSwarm(options, session, ({ state }) => state.setLimits(wish, { timeoutMs }), 'operator');
  session.output.result(done, () => renderFields(LIMIT_NAMES.map((name) => [name, done.limits[name]])));
  return EXIT.done;
}

async function setNamespace(prefix: string, options: NamespaceOptions, session: Session): Promise<ExitCode> {
  const { writer, closed, open, timeoutMs } = options;
  if ([writer, closed, open].filter((given) => given !== undefined).length !== 1)
    throw usageError('say who may write: with --writer, --closed or --open, one of the three.');
  const writers = open === true ? null : (writer ?? []);
  check({ op: 'set_namespace', prefix, writers });
  const { revision } = await withSwarm(
    options,
    session,
    ({ state }) => state.setNamespace(prefix, writers, { timeoutMs }),
    'operator',
  );
  session.output.result({ prefix, writers, revision }, () =>
    writers === null
      ? `'${cellText(prefix)}' is no namespace`
      : `writers of '${cellText(prefix)}', beside operators: ${cellText(writers)}`,
  );
  return EXIT.done;
}
