import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { describeMessages, describeSimulation, holds, measureAll, runSimulation } from '@concordat/lab';
import { type EngineName } from '@concordat/protocol';
import { MESSAGE_SIZES, withWriter, WORKLOADS, workloadsOf, type Clients } from '@concordat/simulator';
import { EXIT, usageError, type ExitCode } from '@concordat/tooling';
import { Option, type Command } from 'commander';
import { integer } from '../../arguments/options';
import { TimeOption } from '../../arguments/time-option';
import { duration } from '../../arguments/duration';
import { engineOption } from '../../arguments/swarm-form-options';
import { type Session } from '../../session';

interface SimulateOptions extends Clients {
  readonly engine: EngineName;
  readonly seed?: number;
  readonly count?: number;
  readonly minutes?: number;
  readonly jobs: number;
  readonly messages?: true;
  readonly nodes?: readonly number[];
}

const COUNT_DEFAULT = 1000;
const COUNT_MAX = 10_000_000;
/** The upper bound for a random first seed, which keeps seeds short enough to type. */
const FRESH_MAX = 2 ** 40;
const SEED_MAX = 2 ** 52;
/** The largest swarm for `--messages`. PBFT with n members sends about 2n² messages per decision. */
const MEMBERS_MEASURED_MAX = 200;

/**
 * Registers `concordat lab simulate`, which runs the production engine on seeded schedules with faults and Byzantine
 * members.
 */
export function registerSimulate(program: Command, session: Session): void {
  const command = program
    .command('simulate')
    .description(
      'Run the consensus engine in a deterministic simulator, with injected faults and Byzantine members. Each seed produces one schedule of events. Workload options, such as --tickets and --operators, can be combined: the workloads then share one replicated state in each schedule. If a rule is violated, prints a command that replays the schedule, and exits with 1.',
    )
    .addOption(engineOption().default('pbft'))
    .option(
      '--seed <s>',
      'first seed; without --count or --duration, run only this seed (default: random)',
      integer(0, SEED_MAX),
    )
    .option(
      '--count <n>',
      `number of schedules to run (default: ${COUNT_DEFAULT}, or 1 with --seed)`,
      integer(1, COUNT_MAX),
    )
    .addOption(
      new TimeOption(
        '--duration <time>',
        'run for this time, such as 10m, or until the first violation, instead of --count',
        'minutes',
      ).argParser(duration(1, 86_400_000, 60_000)),
    )
    .addOption(
      new Option('--jobs <n>', 'number of schedules to run in parallel')
        .argParser(integer(1, 256))
        .default(availableParallelism(), 'the number of CPU cores'),
    );
  for (const { flag, help } of WORKLOADS) command.option(flag, help);
  command
    .option(
      '--messages',
      'instead of simulating faults, count the messages per decision for each engine and swarm size',
    )
    .option('--nodes <n...>', `swarm sizes for --messages (default: ${MESSAGE_SIZES.join(' ')})`, sizes)
    .action(session.action((options: SimulateOptions) => simulate(options, session)));
}

async function simulate(options: SimulateOptions, session: Session): Promise<ExitCode> {
  if (options.minutes !== undefined && options.count !== undefined)
    throw usageError('pass --count or --duration, not both.');
  const workloads = workloadsOf(options);
  if (options.messages === true && workloads[0] !== undefined)
    throw usageError(`pass ${workloads[0].flag} or --messages, not both.`);
  if (options.passkeys === true && workloads.length > 1)
    throw usageError('--passkeys cannot be combined with another workload: run it alone.');
  if (options.messages === true) return measure(options.nodes ?? MESSAGE_SIZES, session);
  if (options.nodes !== undefined) throw usageError('--nodes requires --messages.');
  const { engine } = options;
  const clients: Clients = withWriter(Object.fromEntries(workloads.map(({ option }) => [option, true])));
  const firstSeed = options.seed ?? randomInt(FRESH_MAX);
  const count =
    options.minutes === undefined ? (options.count ?? (options.seed === undefined ? COUNT_DEFAULT : 1)) : COUNT_MAX;
  const progress = session.output.progress(`running schedules, starting with seed ${firstSeed}`);
  const report = await runSimulation(
    { engine, clients, firstSeed, count, minutes: options.minutes, jobs: options.jobs },
    progress,
    (message) => session.output.warning(message),
  );
  session.output.result(report, () => describeSimulation(report));
  return holds(report) ? EXIT.done : EXIT.no;
}

/** Parses one swarm size, and appends it to the earlier ones. */
const sizes = (text: string, before: readonly number[] = []): readonly number[] => [
  ...before,
  integer(1, MEMBERS_MEASURED_MAX)(text),
];

async function measure(members: readonly number[], session: Session): Promise<ExitCode> {
  const progress = session.output.progress('messages per decision');
  const report = await measureAll(members, (engine, size) => progress.update(`${engine} with ${size} members`));
  progress.stop();
  session.output.result(report, () => describeMessages(report));
  return EXIT.done;
}
