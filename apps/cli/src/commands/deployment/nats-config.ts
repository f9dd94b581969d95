import { dirname } from 'node:path';
import { GUARDS, type GuardName } from '@concordat/local-swarm';
import { isId } from '@concordat/protocol';
import {
  brokerConfig,
  existingConfig,
  Files,
  restartWarning,
  updatePermissions,
  type BrokerRole,
  type Identity,
} from '@concordat/provisioning';
import { EXIT, readGenesisFile, readText, renderFields, usageError, type ExitCode } from '@concordat/tooling';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { genesisOption } from '../../discovery/parts';
import { hostName, names, subjectToken } from '../../arguments/options';
import { writeOutput } from '../../output/output-file';
import { type Session } from '../../session';
import { isOutputStream } from '../../output/output-target';

const CONFIG_BYTES_MAX = 64 * 1024 * 1024;

/** A configuration, and the names of its generated users. */
interface Generated {
  readonly text: string;
  readonly users: readonly string[];
  readonly server?: string;
  readonly removed?: readonly string[];
}

type Named = Pick<Identity, 'name' | 'nkey'>;

interface NatsConfigOptions {
  readonly genesis: string;
  readonly member: readonly Named[];
  readonly guard: readonly Named[];
  readonly operator: readonly Named[];
  readonly client: readonly Named[];
  readonly system?: string;
  readonly update?: string;
  readonly natsServer: readonly string[];
  readonly server?: string;
  readonly natsStore: string;
  readonly jetstreamDomain?: string;
  readonly out?: string;
}

/**
 * Registers `concordat setup nats-config`, which generates a broker's publish and subscribe permissions from public
 * keys only.
 */
export function registerNatsConfig(program: Command, session: Session): void {
  program
    .command('nats-config')
    .description(
      'Generate a nats-server configuration, with permissions for each identity, from a genesis and public nkeys.',
    )
    .addOption(genesisOption())
    .option('--member <id=nkey>', 'a member, or a node that will join; repeatable', named, [])
    .option('--guard <role=nkey>', `a guard, where the role is one of ${GUARDS.join(', ')}; repeatable`, named, [])
    .option('--operator <name=nkey>', 'an operator who administers the swarm; repeatable', named, [])
    .option('--client <name=nkey>', 'a client that sends requests and watches events; repeatable', named, [])
    .option(
      '--system <nkey>',
      "public nkey of the broker's system user, who may inspect the broker; required without --update",
      publicNkey,
    )
    .option('--nats-server <name...>', 'host names of all servers in the NATS cluster', names(hostName), ['nats-0'])
    .option('--server <name>', 'the NATS server to generate the configuration for (default: the first)', hostName)
    .option('--nats-store <dir>', 'directory in which the NATS server stores its streams', 'jetstream')
    .option(
      '--jetstream-domain <name>',
      'JetStream domain of the servers; set the same name in NATS_JETSTREAM_DOMAIN',
      subjectToken,
    )
    .addOption(
      new Option(
        '--update <file>',
        'start from this generated configuration, and only apply the permissions and the monitoring address of this release',
      ).conflicts([
        'member',
        'guard',
        'operator',
        'client',
        'system',
        'natsServer',
        'server',
        'natsStore',
        'jetstreamDomain',
      ]),
    )
    .option('--out <file>', 'write the configuration to this file instead of standard output')
    .action(session.action((options: NatsConfigOptions) => write(options, session)));
}

function generate(options: NatsConfigOptions, isInKubernetes: boolean): Generated {
  const { system, natsServer: servers, natsStore: store, jetstreamDomain } = options;
  if (system === undefined) throw usageError("required option '--system <nkey>' not specified");
  const genesis = readGenesisFile(options.genesis);
  const { server = servers[0] ?? '' } = options;
  if (!servers.includes(server)) throw usageError(`--server ${server} is not listed in --nats-server.`);
  const identities = identitiesIn(options);
  const missing = genesis.table.members.find(({ nodeId }) => !identities.some(({ name }) => name === nodeId));
  if (missing !== undefined)
    throw usageError(
      `the genesis lists the member ${missing.nodeId}, but its nkey is missing: add --member ${missing.nodeId}=NKEY.`,
    );
  const text = brokerConfig({
    genesis,
    identities,
    system,
    server,
    servers,
    store,
    jetstreamDomain,
    isInKubernetes,
    replaces: options.out,
  });
  return { text, server, users: identities.map(({ name }) => name) };
}

const readConfig = (file: string): string => readText(file, 'configuration', CONFIG_BYTES_MAX);

function write(options: NatsConfigOptions, session: Session): ExitCode {
  const { update, out } = options;
  // Kubernetes sets this variable in every pod.
  const isInKubernetes = Boolean(session.env['KUBERNETES_SERVICE_HOST']);
  const source = update === undefined ? undefined : readConfig(update);
  const {
    text,
    server,
    users,
    removed = [],
  }: Generated = source === undefined ? generate(options, isInKubernetes) : updatePermissions(source, isInKubernetes);
  if (users.length === 0) session.output.warning('the configuration has no generated user, so it is unchanged.');
  const warning = restartWarning(source ?? existingConfig(out), text);
  if (warning !== undefined) session.output.warning(warning);
  if (removed.length > 0)
    session.output.warning(
      `removed the permissions ${removed.join(', ')}: to keep a user as it is, delete the comment above it.`,
    );
  if (out === undefined) {
    session.surroundings.out(text);
    return EXIT.done;
  }
  if (!isOutputStream(out)) new Files().folder(dirname(out));
  const supersedes = (earlier: string): boolean => source !== undefined && readConfig(earlier) === source;
  writeOutput(out, text, { output: session.output, supersedes });
  session.output.result({ file: out, server, identities: users }, () =>
    renderFields([
      ['configuration', out],
      ['of', server],
      ['identities', users],
    ]),
  );
  return EXIT.done;
}

function identitiesIn({ member, guard, operator, client }: NatsConfigOptions): readonly Identity[] {
  const as = (role: BrokerRole, found: readonly Named[]): readonly Identity[] => found.map((one) => ({ ...one, role }));
  const guards = guard.map((one): Identity => {
    const role = GUARDS.find((name) => name === one.name);
    if (role === undefined) throw usageError(`--guard ${one.name}: it must be one of ${GUARDS.join(', ')}.`);
    return { ...one, role: role satisfies GuardName };
  });
  const all = [...as('member', member), ...guards, ...as('operator', operator), ...as('client', client)];
  for (const field of ['name', 'nkey'] as const) {
    const seen = new Set<string>();
    for (const { [field]: value } of all) {
      if (seen.has(value))
        throw usageError(`${value} is given twice: each identity needs a unique name and a unique nkey.`);
      seen.add(value);
    }
  }
  return all;
}

/** Parses a user's public nkey. */
function publicNkey(text: string): string {
  if (!/^U[A-Z2-7]{55}$/.test(text))
    throw new InvalidArgumentError("It must be a user's public nkey: U followed by 55 characters of A-Z and 2-7.");
  return text;
}

/** Parses one `<name>=<nkey>` value, and appends it to the earlier ones. */
function named(text: string, earlier: readonly Named[]): readonly Named[] {
  const at = text.indexOf('=');
  const name = text.slice(0, at);
  if (at < 1 || !isId(name))
    throw new InvalidArgumentError('It must be <name>=<nkey>, with a name of A-Z a-z 0-9 _ -.');
  return [...earlier, { name, nkey: publicNkey(text.slice(at + 1)) }];
}
