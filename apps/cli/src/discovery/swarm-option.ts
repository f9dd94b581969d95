import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { addressVariables, type NamedAddress } from '@concordat/client/internal';
import { UNNAMED_GENESIS } from '@concordat/tooling';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { type Session, tokenOf } from '../session';
import { selectorOf } from './choose-swarm';
import { contextChooser, rejectContext, relaxOperatorKey } from './context-option';
import { swarmIdAt } from './member-probe';
import { findSwarm, notLocal, sourcesOf, type SwarmQuery } from './find-swarm';
import { identityIn, type KnownSwarm, knownSwarms } from './known-swarms';
import { DEFAULTS, isService, type Part, PartOption, PARTS, SWARMS_FOLDER } from './parts';
import { Target } from './target';

/** Creates the `--swarm` option for commands that use an existing swarm. */
export const swarmOption = (): Option =>
  new Option('--swarm <name>', 'name or directory of a local swarm (default: the one that is running)').argParser(
    (text) => {
      if (text === '') throw new InvalidArgumentError('It must be a name, or the path of a directory.');
      return text;
    },
  );

const textOf = (command: Command, name: string): string | undefined =>
  command.getOptionValue(name) as string | undefined;

/** Returns the file that a command verifies against the genesis, if any. Verifying a file needs no running service. */
const checkedFile = (command: Command): string | undefined =>
  ['verify', 'import'].includes(command.name()) && command.parent?.name() !== 'state'
    ? (command.processedArgs[0] as string | undefined)
    : textOf(command, 'file');

function valueOf(command: Command, options: readonly PartOption[], wanted: Part): string | undefined {
  const option = options.find(({ part }) => part === wanted);
  return option && textOf(command, option.attributeName());
}

function addressesInOptions(command: Command, options: readonly PartOption[]): NamedAddress[] {
  const witnesses = (command.getOptionValue('witness') ?? []) as readonly string[];
  return [
    ...options.flatMap((option) => {
      const url = isService(option.part) ? textOf(command, option.attributeName()) : undefined;
      return url === undefined ? [] : { source: `--${option.name()}`, url, isMember: option.part === 'member' };
    }),
    ...witnesses.map((url) => ({ source: '--witness', url, isMember: true })),
  ];
}

function queryOf(command: Command, options: readonly PartOption[], session: Session): SwarmQuery {
  let selector = textOf(command, 'swarm');
  let data = valueOf(command, options, 'folder');
  // If the value of `guard protect --swarm-id` names a directory under `.concordat`, treat it like `--data`. The
  // members of that swarm may have been started manually at the default addresses.
  const id = textOf(command, 'swarmId');
  if (id !== undefined && selector === undefined && data === undefined) {
    if (existsSync(join(SWARMS_FOLDER, id))) data = join(SWARMS_FOLDER, id);
    else selector = id;
  }
  const file = checkedFile(command);
  const inOptions = addressesInOptions(command, options);
  const named = inOptions.length > 0 ? inOptions : addressVariables(session.env).slice(0, 1);
  const addresses = selector === undefined ? named : [];
  return {
    ...{ selector, data, addresses, file, main: file === undefined ? options[0]?.part : 'genesis' },
    genesis: valueOf(command, options, 'genesis'),
    nodes: command.getOptionValue('totalNodes') as number | undefined,
    token: addresses.some(({ isMember }) => isMember) ? tokenOf(session) : undefined,
    needsFiles: options.some(({ part }) => !isService(part)),
  };
}

function nearPath(folder: string): string {
  const near = relative('.', folder);
  return near === '' || near.startsWith('..') ? folder : near;
}

/**
 * Returns the name of the option or environment variable with which the user selected the swarm. Returns undefined if
 * the command may fall back to the default addresses. That is the case if the user selected no swarm, or if the
 * selected swarm listens on those addresses.
 */
async function namingOf(
  query: SwarmQuery,
  swarm: KnownSwarm | undefined,
  needsService: boolean,
): Promise<string | undefined> {
  const { selector, data, genesis, addresses } = query;
  if (selector !== undefined) return '--swarm';
  if (addresses.length > 0) return sourcesOf(addresses);
  if (genesis === undefined && data === undefined) return undefined;
  const id = swarm?.id ?? identityIn(genesis ?? '')?.id;
  // The swarm may run on the default port under Docker Compose, or have been started manually. Probe without the API
  // token, because the listener is not yet known to be the intended swarm.
  const mayBeThere = needsService && id !== undefined && swarm?.addresses === undefined;
  if (mayBeThere && (await swarmIdAt(DEFAULTS.member)) === id) return undefined;
  return data === undefined ? '--genesis' : '--data';
}

/**
 * Finds the swarm, fills in the path options that the user omitted, and stores the swarm's addresses in the session.
 */
async function resolveLocalSwarm(command: Command, options: readonly PartOption[], session: Session): Promise<void> {
  const query = queryOf(command, options, session);
  const known = await knownSwarms(session.env);
  const swarm = await findSwarm(query, known);
  const { data, addresses } = query;
  const isNamed = query.selector !== undefined || (data !== undefined && swarm?.state === 'running');
  const needsService = options.some(({ part }) => isService(part));
  const server = textOf(command, 'server');
  session.target = new Target({
    swarm,
    known,
    isNamed,
    namedBy: await namingOf(query, swarm, needsService),
    again: [
      ...(swarm !== undefined && (isNamed || swarm.state === 'running') ? ['--swarm', selectorOf(swarm)] : []),
      ...(server === undefined ? [] : ['--server', server]),
    ],
  });
  const folder = swarm === undefined ? DEFAULTS.folder : nearPath(swarm.folder);
  const isElsewhere = swarm === undefined && addresses.length > 0;
  const genesis = isElsewhere && known.some(({ isHere }) => isHere) ? UNNAMED_GENESIS : join(folder, 'genesis.json');
  const member = server ?? session.setting('CONCORDAT_URL');
  for (const { part } of options) {
    if (part === 'folder' && data === undefined && isElsewhere) throw notLocal(addresses);
    if (part === 'folder') command.setOptionValue('data', data ?? folder);
    if (part === 'genesis') command.setOptionValue('genesis', query.genesis ?? genesis);
    if (part === 'member' && (member === undefined || isNamed) && swarm?.state === 'running')
      await session.target.chooseMember(tokenOf(session));
  }
}

const partOptionsOf = (command: Command): PartOption[] =>
  command.options
    .filter((option) => option instanceof PartOption)
    .sort((a, b) => PARTS.indexOf(a.part) - PARTS.indexOf(b.part));

/** Returns a function that points a parsed command at the selected context, or otherwise at a local swarm. */
function swarmResolver(command: Command, session: Session): () => Promise<void> {
  const options = partOptionsOf(command);
  const takes = (wanted: Part): boolean => options.some(({ part }) => part === wanted);
  const chooseContext = contextChooser(command, session, valueOf(command, options, 'folder'));
  return async () => {
    const context = await chooseContext();
    const isOffline = (checkedFile(command) ?? textOf(command, 'snapshot')) !== undefined;
    const query = {
      addresses: addressesInOptions(command, options),
      genesis: textOf(command, 'genesis'),
      member: valueOf(command, options, 'member'),
      needsMember: takes('member') && valueOf(command, options, 'broker') === undefined && !isOffline,
    };
    if (context !== undefined && (context.isLocal || takes('folder')))
      command.setOptionValue('swarm', await context.localFolder(query));
    else if (await context?.apply(command, query)) return;
    await resolveLocalSwarm(command, options, session);
  };
}

const deferred = new WeakSet<Command>();

/**
 * Turns off the automatic swarm discovery that runs before a command's action. Server commands need this, because they
 * may start before their swarm does. Returns a function that runs the discovery each time it is called.
 */
export function deferSwarm(command: Command, session: Session): () => Promise<void> {
  deferred.add(command);
  let resolve: (() => Promise<void>) | undefined;
  return () => (resolve ??= swarmResolver(command, session))();
}

/** Adds `--swarm` and automatic swarm discovery to this command and all its subcommands that have a PartOption. */
export function addSwarmDiscovery(command: Command, session: Session): void {
  const options = partOptionsOf(command);
  if (options.length > 0) command.addOption(swarmOption());
  if (options.length > 0 && !deferred.has(command)) command.hook('preAction', () => swarmResolver(command, session)());
  if (options.length > 0) relaxOperatorKey(command);
  else rejectContext(command);
  for (const below of command.commands) addSwarmDiscovery(below, session);
}
