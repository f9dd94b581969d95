import { addressVariables } from '@concordat/client/internal';
import { isUp, removeAddresses, requestStop, untilMembersAreGone } from '@concordat/local-swarm';
import { CliError, EXIT, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { acceptContext, contextChooser } from '../../discovery/context-option';
import { findSwarm, notLocal } from '../../discovery/find-swarm';
import { type KnownSwarm, knownSwarms, swarmIn } from '../../discovery/known-swarms';
import { swarmOption } from '../../discovery/swarm-option';
import { timeoutOption } from '../../arguments/time-option';
import { type Session } from '../../session';

interface DownOptions {
  readonly swarm?: string;
  readonly data?: string;
  readonly timeoutMs: number;
}

/**
 * Registers `concordat down`, which asks a swarm's `up` process to stop through the control socket in the swarm's
 * directory. It sends no signals. Exits with 0 also if the swarm is not running.
 */
export function registerDown(program: Command, session: Session): void {
  acceptContext(program.command('down'))
    .description("Stop a local swarm, and wait until it has stopped. The swarm's data is kept.")
    .addOption(swarmOption())
    .option('--data <dir>', "the swarm's data directory")
    .addOption(timeoutOption('maximum time to wait', 1, 3_600_000, 60_000))
    .action(session.action((options: DownOptions, command: Command) => down(options, command, session)));
}

async function down(options: DownOptions, command: Command, session: Session): Promise<ExitCode> {
  const { env, output } = session;
  const { data, timeoutMs } = options;
  const context = await contextChooser(command, session, data)();
  const selector = options.swarm ?? (await context?.localFolder({ addresses: [] }));
  const addresses = addressVariables(env).slice(0, 1);
  const swarm = await findSwarm({ selector, data, addresses }, await knownSwarms(env));
  if (swarm === undefined) {
    if (data !== undefined) throw new CliError(EXIT.usage, 'NO_SWARM', `${data} contains no swarm.`);
    if (addresses.length > 0) throw notLocal(addresses);
    output.result({ swarm: null, folder: null, was_running: false }, () => 'No swarm is running here.');
    return EXIT.done;
  }
  const { name, folder } = swarm;
  const wasRunning = await stop(swarm, timeoutMs);
  await clearAfterKill(folder, timeoutMs);
  output.result(
    { swarm: name, folder, was_running: wasRunning },
    () => `Swarm ${name} ${wasRunning ? 'is stopped' : 'is not running'}. Its data is in ${folder}.`,
  );
  return EXIT.done;
}

/** Stops the swarm, and returns whether it was running. */
async function stop({ name, folder }: KnownSwarm, timeoutMs: number): Promise<boolean> {
  const outcome = await requestStop(folder, { stop: true }, timeoutMs);
  if (outcome === 'timeout')
    throw new CliError(
      EXIT.no,
      'TIMEOUT',
      `swarm ${name} has not stopped within ${timeoutMs / 1000} s: check whether its \`concordat up\` process is suspended.`,
    );
  if (outcome === 'refused')
    throw new CliError(
      EXIT.no,
      'NO_CONTROL',
      `swarm ${name} is still running, because its \`concordat up\` has not accepted the request: stop it with Ctrl-C.`,
    );
  return outcome === 'stopped';
}

/**
 * Cleans up after a `concordat up` process that was killed. Waits until the reaper process has stopped the members, and
 * then removes the stale address file.
 */
async function clearAfterKill(folder: string, timeoutMs: number): Promise<void> {
  const swarm = await swarmIn(folder);
  if (swarm?.state !== 'killed') return;
  await untilMembersAreGone(swarm.id, swarm.addresses?.nodes.map(({ url }) => url) ?? [], timeoutMs);
  if (!(await isUp(folder))) removeAddresses(folder);
}
