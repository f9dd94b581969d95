import { resolve } from 'node:path';
import { DEFAULT_GUARDS_PORT, type GuardName, GUARDS } from '@concordat/local-swarm';
import { type EpochTable, operatorThresholdOf, OPERATORS_MAX, isServed } from '@concordat/protocol';
import {
  type FoundingTerms,
  foundParty,
  initParty,
  type PartyFolder,
  readPublicFile,
  withParty,
} from '@concordat/provisioning';
import { CONTEXT_FILE, type ExitCode, readGenesisFile, shellWord } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { integer, subjectToken } from '../../arguments/options';
import { snapshotOptions } from '../../arguments/snapshot-options';
import { swarmFormOptions } from '../../arguments/swarm-form-options';
import { type Session } from '../../session';
import { dirOption, type DirOptions } from './dir-option';
import { printParty } from './party-summary';

interface InitOptions extends DirOptions {
  readonly host: string;
  readonly listen: string;
  readonly routePort: number;
  readonly natsPort: number;
  readonly port: number;
  readonly guardsPort: number;
  readonly guards?: readonly GuardName[] | false;
  readonly join?: string;
}

/** Registers `concordat party init` and `found`. */
export function registerFounding(party: Command, session: Session): void {
  const port = integer(1, 65_535);
  party
    .command('init')
    .description("Create this party's private keys and TLS certificates, and one public file for the other parties.")
    .argument('<name>', 'name of the party, its member and its operator')
    .requiredOption('--host <name>', 'host name or address at which other parties and clients reach this machine')
    .option('--join <file>', 'genesis of an existing swarm that this party will join')
    .option('--listen <address>', 'IP address on which the NATS server and the member listen', '0.0.0.0')
    .option('--route-port <port>', "port for the other parties' NATS servers", port, 6222)
    .option('--nats-port <port>', "port for this party's NATS clients", port, 4222)
    .option('--port <port>', "port of the member's HTTPS API", port, 8002)
    .option('--guards-port <port>', "first of the guards' four ports on 127.0.0.1", port, DEFAULT_GUARDS_PORT)
    .addOption(new Option('--guards <role...>', 'guards that this party runs; by default, all').choices(GUARDS))
    .option('--no-guards', 'run no guards')
    .addOption(dirOption())
    .action(session.action((name: string, options: InitOptions) => init(name, options, session)));
  snapshotOptions(swarmFormOptions(party.command('found')), session, { isJoint: true })
    .description(
      "Build the genesis from all parties' public files, and write this party's settings, NATS configuration and context. Parties that pass the same files and options get the same genesis.",
    )
    .argument('<file...>', 'public files of all parties, including this one, in any order')
    .requiredOption('--swarm <id>', 'name of the swarm', subjectToken)
    .option(
      '--operator-threshold <m>',
      'number of parties that must approve a change (default: a majority)',
      integer(1, OPERATORS_MAX),
    )
    .option('--abandon', 'leave the swarm in which this party has already decided requests, and set its data aside')
    .addOption(dirOption())
    .action(
      session.action((files: string[], options: DirOptions & FoundingTerms) =>
        withParty(options.dir, (folder) => found(folder, files, options, session)),
      ),
    );
}

async function init(name: string, options: InitOptions, { output }: Session): Promise<ExitCode> {
  const { dir, host, listen, join, guards = GUARDS } = options;
  const folder = await initParty(dir, {
    ...{ name, host: host.toLowerCase(), listen },
    route_port: options.routePort,
    nats_port: options.natsPort,
    http_port: options.port,
    guards_port: options.guardsPort,
    guards: GUARDS.filter((role) => guards !== false && guards.includes(role)),
    genesis: join === undefined ? undefined : readGenesisFile(join),
  });
  return printParty(
    folder,
    output,
    'The member will delete its oldest decisions once it uses half of the free disk space. To change that, set RETAIN_MEBIBYTES in member/local.env.',
    `Send ${folder.publicFile} to the other parties, and keep all other files private.`,
    `Then run \`concordat party ${join === undefined ? 'found' : 'trust'}\` with the public files of all parties.`,
  );
}

function warningOf(table: EpochTable): string | undefined {
  const n = table.members.length;
  const m = operatorThresholdOf(table);
  if (table.f === 0) return `a swarm of ${n} tolerates no faulty party: that needs at least 4 parties`;
  if (m <= table.f) return `with an operator threshold of ${m}, faulty parties alone can change the swarm`;
  if (m > n - table.f) return `with an operator threshold of ${m}, faulty parties can block their own replacement`;
  return undefined;
}

async function found(
  folder: PartyFolder,
  files: readonly string[],
  options: FoundingTerms,
  { output }: Session,
): Promise<ExitCode> {
  const { table, predecessor } = await foundParty(folder, files.map(readPublicFile), options);
  const isRepeated = !folder.files.written.includes(folder.path('genesis.json'));
  const warning = warningOf(table);
  if (warning !== undefined) output.event({ event: 'warning', message: warning }, `warning: ${warning}.`);
  return printParty(
    folder,
    output,
    ...(isRepeated ? ['This party has already founded this swarm, so its genesis and data are unchanged.'] : []),
    `A change needs ${operatorThresholdOf(table)} of ${table.operators.length} operators.`,
    ...(isServed(table) && predecessor === undefined
      ? ['The parties share three quarters of the state, and keys that no party admits get one quarter.']
      : []),
    'Compare the swarm fingerprint with every other party. If all are equal, start with `concordat run`.',
    `To use the swarm: export CONCORDAT_CONTEXT=${shellWord(resolve(folder.path(CONTEXT_FILE)))}`,
  );
}
