import { tmpdir } from 'node:os';
import { CALLERS, runBench, SCENARIOS, type BenchOptions } from '@concordat/lab';
import { usageError, type ExitCode } from '@concordat/tooling';
import { Option, type Command } from 'commander';
import { orDuration } from '../../arguments/duration';
import { integer, positive } from '../../arguments/options';
import { type Session } from '../../session';
import { swarmFormOptions } from '../../arguments/swarm-form-options';
import { TimeOption } from '../../arguments/time-option';

/**
 * The default warm-up time. Until V8 has compiled the members' frequently used code, throughput is about half of its
 * final value.
 */
const WARM_UP_S = 20;

/** Registers `concordat lab bench`, which measures the throughput and latency of a temporary swarm. */
export function registerBench(program: Command, session: Session): void {
  swarmFormOptions(program.command('bench'))
    .description(
      'Measure throughput and latency on this machine. Starts a temporary swarm with real processes, a real nats-server and durable storage.',
    )
    .option('--nodes <n>', 'number of members', integer(1, 100), 4)
    .addOption(
      new Option('--scenario <name...>', 'run only these scenarios').choices(SCENARIOS.map(({ name }) => name)),
    )
    .option('--runs <n>', 'runs per scenario; medians are reported', integer(1, 100), 5)
    .addOption(
      new TimeOption('--duration <time>', 'duration of each run', 'durationS')
        .argParser(orDuration(1_000, positive(3600)))
        .default(5, '5s'),
    )
    .addOption(
      new TimeOption('--warm-up <time>', 'warm-up time before the first run', 'warmUpS')
        .argParser(orDuration(1_000, positive(600)))
        .default(WARM_UP_S, `${WARM_UP_S}s`),
    )
    .option(
      '--clients <n>',
      'number of clients, each with one envelope in flight (default: depends on the scenario)',
      integer(1, 10_000),
    )
    .addOption(
      new Option(
        '--client',
        `measure the TypeScript client over HTTP and NATS, with ${CALLERS} calls in flight or the number in --clients`,
      ).conflicts(['scenario', 'watchers', 'soak', 'edge']),
    )
    .option(
      '--no-baseline',
      'skip the baseline (a minimal message exchange used for comparison), which halves the run time',
    )
    .option(
      '--watchers <n>',
      'number of WebSocket clients that subscribe to all decisions during the benchmark',
      integer(1, 2_000),
    )
    .option(
      '--soak <minutes>',
      'run a soak test for this many minutes, and print the members’ memory use each minute',
      orDuration(60_000, integer(1, 1440)),
    )
    .option(
      '--edge',
      'compare the traffic, wake-ups and memory of the edge profile with the default profile (Linux only)',
    )
    .option(
      '--link-kbit <n>',
      'with --edge: limit each member’s link to this many kbit/s in each direction, and add a burst of large requests',
      integer(100, 1_000_000),
    )
    .addOption(
      new Option('--dir <dir>', 'parent of the temporary data directory, which selects the disk to measure').default(
        tmpdir(),
        "the system's temporary directory",
      ),
    )
    .action(session.action((options: BenchOptions) => bench(options, session)));
}

function bench(options: BenchOptions, { env, output }: Session): Promise<ExitCode> {
  if (options.linkKbit !== undefined && options.edge !== true) throw usageError('--link-kbit requires --edge.');
  return runBench(options, { env, output });
}
