import { type ChildProcess, spawn } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import {
  brokerBinary,
  MEMBER_FLAGS,
  ServiceGroup,
  type ServiceName,
  SERVICES,
  type ServiceSpec,
  startReaper,
} from '@concordat/local-swarm';
import { announceServices, followRevocations, PartyFolder, partyServices } from '@concordat/provisioning';
import { cliMain, type ExitCode, guardMain, memberMain, processLifetime, usageError } from '@concordat/tooling';
import { Argument, type Command, Option } from 'commander';
import { type Session } from '../../session';
import { dirOption, type DirOptions } from './dir-option';

interface RunOptions extends DirOptions {
  readonly fromEnv?: boolean;
}

/** These settings make glibc return freed buffers to the system. */
const ALLOCATOR = { MALLOC_MMAP_THRESHOLD_: '65536', MALLOC_TRIM_THRESHOLD_: '131072' };

/** Registers `concordat run`, which runs a member, its NATS server and its guards in the foreground. */
export function registerRun(program: Command, session: Session): void {
  program
    .command('run')
    .description(
      "Run a party's NATS server, member and guards until Ctrl-C or SIGTERM. A change of clients restarts nothing; a change of trusted parties or settings restarts the affected service. With one service, the command exits when that service does.",
    )
    .addArgument(new Argument('[service...]', 'services to run; by default, all that the party has').choices(SERVICES))
    .addOption(dirOption())
    .addOption(
      new Option('--from-env', 'run one member or guard with the settings in the environment').conflicts('dir'),
    )
    .action(session.action((names: ServiceName[], options: RunOptions) => runAnnounced(names, options, session)));
}

function isWritable(dir: string): boolean {
  try {
    accessSync(dir, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

async function runAnnounced(names: readonly ServiceName[], options: RunOptions, session: Session): Promise<ExitCode> {
  const { dir, fromEnv } = options;
  const services = servicesOf(names, options);
  if (fromEnv === true) return run(services, session);
  const runs = (service: ServiceName): boolean => services.some(({ name }) => name === service);
  if (!isWritable(dir)) {
    if (runs('member'))
      session.output.warning(
        `${dir} is read-only, so a client that the operators revoke keeps its token and nkey: remove them with \`concordat party revoke\`.`,
      );
    return run(services, session);
  }
  const folder = PartyFolder.open(dir);
  const { owner } = folder.files;
  if (owner !== undefined)
    session.output.warning(
      `${dir} belongs to user ${owner.uid}, who cannot use the data that the services write as root: run this command as that user.`,
    );
  const end = await announceServices(
    dir,
    services.map(({ name }) => name),
  );
  // The broker's command covers a member that runs with --from-env. Its systemd unit has no access to member/.
  const follows = runs('member') || (runs('broker') && isWritable(folder.path('member')));
  const stopped = new AbortController();
  const following = follows ? followRevocations(dir, session.output, stopped.signal) : undefined;
  try {
    return await run(services, session);
  } finally {
    stopped.abort();
    // A withdrawal waits for the NATS server for as long as that server is announced.
    end();
    await following;
  }
}

function servicesOf(names: readonly ServiceName[], { dir, fromEnv }: RunOptions): ServiceSpec[] {
  if (fromEnv !== true) return partyServices(PartyFolder.open(dir), names);
  const [name = 'broker'] = names;
  if (name === 'broker' || names.length > 1)
    throw usageError('--from-env needs exactly one member or guard, as in `concordat run member --from-env`.');
  return [{ name, directory: '.', watched: [], settings: () => ({}) }];
}

async function run(services: readonly ServiceSpec[], { env, output }: Session): Promise<ExitCode> {
  const natsServer = services.some(({ name }) => name === 'broker') ? await brokerBinary({ env, output }) : '';
  const start = ({ name, directory, settings }: ServiceSpec): ChildProcess => {
    // A separate process group keeps Ctrl-C from the service, so that the services stop in order.
    const how = { cwd: directory, env: { ...ALLOCATOR, ...env, ...settings() }, detached: true, windowsHide: true };
    if (name === 'broker') return spawn(natsServer, ['--config', 'nats-server.conf'], { ...how, stdio: 'inherit' });
    const main = name === 'member' ? memberMain() : guardMain(name);
    return spawn(process.execPath, [...MEMBER_FLAGS, main], { ...how, stdio: 'inherit' });
  };
  const lifetime = processLifetime(process);
  const reaper = startReaper(cliMain);
  try {
    return await new ServiceGroup(services, { spawn: start, reaper, output }).run(lifetime);
  } finally {
    reaper.close();
    lifetime.end();
  }
}
