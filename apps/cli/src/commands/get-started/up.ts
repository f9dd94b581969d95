import { join } from 'node:path';
import { ATTACKS } from '@concordat/lab';
import {
  DEFAULT_GUARDS_PORT,
  DEFAULT_SWARM,
  GUARDS,
  LOCAL_NODES_MAX,
  Supervisor,
  type SupervisorHost,
  type SupervisorOptions,
  type SupervisorSystem,
} from '@concordat/local-swarm';
import { type ExitCode } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { accessOf } from '../../discovery/broker';
import { checkWorkingDirectoryBytes } from '../../arguments/input-encoding';
import { integer, natsUrl, subjectToken } from '../../arguments/options';
import { snapshotOptions } from '../../arguments/snapshot-options';
import { operatorFormOptions, warnOfThresholdOne } from '../../arguments/operator-form-options';
import { swarmFormOptions } from '../../arguments/swarm-form-options';
import { rememberSwarm } from '../../discovery/known-swarms';
import { DEFAULTS, SWARMS_FOLDER } from '../../discovery/parts';
import { type Session, tokenOf } from '../../session';
import { describeReady, readyValue } from './up-text';

interface UpOptions extends Omit<SupervisorOptions, 'folder'> {
  readonly data?: string;
}

const DEFAULT_PORT = Number(new URL(DEFAULTS.member).port);

/** Registers `concordat up`, which runs a local swarm until Ctrl-C, SIGTERM or `concordat down`. */
export function registerUp(program: Command, session: Session, system?: SupervisorSystem): void {
  operatorFormOptions(snapshotOptions(swarmFormOptions(program.command('up')), session))
    .description(
      'Start a swarm on this machine: a nats-server, the members and the guards, each as a separate process. Runs until Ctrl-C or `concordat down`, and keeps its data for the next start.',
    )
    .option('--nodes <n>', 'number of members, when creating a new swarm (default: 4)', integer(1, LOCAL_NODES_MAX))
    .option('--data <dir>', 'data directory, kept across runs (default: .concordat/<swarm>)')
    .option('--nats <url>', 'use this running NATS server instead of starting one', natsUrl)
    .addOption(
      new Option(
        '--nats-port <port>',
        'port of the NATS server that this command starts (default: 4222, or a free port)',
      )
        .argParser(integer(1, 65_535))
        .conflicts('nats'),
    )
    .option('--port <base>', 'first HTTP port; member i listens on base+i', integer(1, 65_535), DEFAULT_PORT)
    .option(
      '--swarm <id>',
      `name of the swarm (default: the name of the swarm in --data, or ${DEFAULT_SWARM})`,
      subjectToken,
    )
    .option(
      '--guards-port <base>',
      'first HTTP port of the guards; a guard uses a free port if its port is taken',
      integer(1, 65_535 - GUARDS.length),
      DEFAULT_GUARDS_PORT,
    )
    .option('--no-guards', `do not start the services that monitor the members: ${GUARDS.join(', ')}`)
    .option('--no-restart', 'do not restart a member that exits (by default it is restarted after a second)')
    .addHelpText(
      'after',
      '\nThe members read their settings (PHASE_TIMEOUT_MS, LOG_LEVEL, ...) from the environment.\nA new swarm also follows TOTAL_NODES, BYZANTINE_THRESHOLD, CONSENSUS_PROTOCOL and WEIGHTED_VOTING.',
    )
    .action(session.action((options: UpOptions) => up(options, session, system)));
}

function up({ data, ...options }: UpOptions, session: Session, system?: SupervisorSystem): Promise<ExitCode> {
  if (data === undefined) checkWorkingDirectoryBytes();
  const folder = data ?? join(SWARMS_FOLDER, options.swarm ?? DEFAULT_SWARM);
  const { env, output } = session;
  const host: SupervisorHost = {
    env,
    output,
    attacks: ATTACKS,
    token: () => tokenOf(session),
    brokerAccess: () => accessOf({}, session),
    onStarting: () => rememberSwarm(folder, env),
    onReady: (ready) => {
      if (ready.state.created) warnOfThresholdOne(output, options, ready.state.genesis.table);
      else if (options.fromSnapshot !== undefined)
        output.warning(
          `nothing was restored: ${folder} already contains the successor, which continues with its own data. To start from ${options.fromSnapshot} again, stop the swarm, and move that directory away.`,
        );
      output.result(readyValue(ready), () => describeReady(ready));
    },
  };
  return new Supervisor({ ...options, folder }, host, system).run();
}
