import { brokerBinary } from '@concordat/local-swarm';
import {
  aborted,
  EXIT,
  processLifetime,
  type ExitCode,
  type Lifetime,
  type Progress,
  type Reporter,
} from '@concordat/tooling';
import { type BenchOptions } from './bench-options';
import { BenchSwarm } from './bench-swarm';
import { measure } from './measure-swarm';
import { describeProfiles, runProfile, type ProfileRun } from './profile-bench';

const MS = 1_000;
/**
 * The number of requests in the burst that `--link-kbit` adds. They total 256 KiB, which takes two seconds at 1 Mbit/s.
 */
const BURST_REQUESTS = 32;

/** The environment of the members, and the receiver of the results. */
export interface BenchHost {
  readonly env: Readonly<NodeJS.ProcessEnv>;
  readonly output: Reporter;
}

/**
 * Measures a temporary swarm, reports the results, and returns the exit code of `concordat lab bench`. A signal ends
 * the measurement. Rejects with a CliError on failure.
 */
export async function runBench(options: BenchOptions, host: BenchHost): Promise<ExitCode> {
  const lifetime = processLifetime(process);
  const progress = host.output.progress('finding or downloading a nats-server');
  try {
    await brokerBinary({ env: host.env, signal: lifetime.signal });
    progress.update(`starting ${options.nodes} members`);
    if (options.edge === true) return await compareProfiles(options, host, lifetime, progress);
    const work = (swarm: BenchSwarm): Promise<ExitCode> =>
      measure({ swarm, options, output: host.output, progress, signal: lifetime.signal });
    return await withSwarm(options, host.env, lifetime, work);
  } catch (thrown) {
    if (lifetime.signal.aborted) return EXIT.no;
    throw thrown;
  } finally {
    progress.stop();
    lifetime.end();
  }
}

/** Starts a temporary swarm, runs `work` on it, and then stops the swarm. */
async function withSwarm(
  { nodes, dir, linkKbit, ...form }: BenchOptions,
  env: BenchHost['env'],
  lifetime: Lifetime,
  work: (swarm: BenchSwarm) => Promise<ExitCode>,
): Promise<ExitCode> {
  const swarm = new BenchSwarm({ nodes, dir, env, form, ...(linkKbit === undefined ? {} : { linkKbit }) });
  try {
    await swarm.start(lifetime.signal);
    return await untilStopped(swarm.whileAlive(work(swarm)), lifetime);
  } finally {
    await swarm.stop();
  }
}

/**
 * Measures the default profile and the edge profile alternately, so that other load on the machine affects both
 * equally.
 */
async function compareProfiles(
  options: BenchOptions,
  host: BenchHost,
  lifetime: Lifetime,
  progress: Progress,
): Promise<ExitCode> {
  const { runs, durationS, warmUpS, engine = 'pbft', linkKbit } = options;
  const plan = {
    warmUpMs: warmUpS * MS,
    idleMs: durationS * MS,
    loadMs: durationS * MS,
    burst: linkKbit === undefined ? 0 : BURST_REQUESTS,
  };
  const seen: ProfileRun[] = [];
  for (let run = 1; run <= runs; run++) {
    for (const profile of ['default', 'edge'] as const) {
      progress.update(`${profile}: run ${run} of ${runs}`);
      const env = { ...host.env, PROFILE: '', EDGE_OPTIMIZED: String(profile === 'edge') };
      const { profile: _, ...plain } = options;
      const form = profile === 'edge' ? { ...plain, profile } : plain;
      const code = await withSwarm(form, env, lifetime, async (swarm) => {
        seen.push(await runProfile({ profile, protocol: engine }, swarm.measured(), plan));
        return EXIT.done;
      });
      if (code !== EXIT.done) return code;
    }
  }
  progress.stop();
  host.output.result(seen, () => describeProfiles(seen, 'default', 'edge'));
  return seen.every(({ decided }) => decided > 0) ? EXIT.done : EXIT.no;
}

const untilStopped = (work: Promise<ExitCode>, { signal }: Lifetime): Promise<ExitCode> =>
  Promise.race([work, aborted(signal).then((): ExitCode => EXIT.no)]);
