import { join } from 'node:path';
import { commandLine, shellWord } from '../command-line';
import { CliError, EXIT } from '../errors';
import { identityIn, type KnownSwarm, realPath } from './known-swarms';
import { DEFAULTS, isService, type Part, type Service, SWARMS_FOLDER } from './parts';

const runs = ({ state }: KnownSwarm): boolean => state === 'running';
const isHere = (swarm: KnownSwarm): boolean => swarm.isHere;

/** Those that pass, or all where none does. */
const preferring = (swarms: readonly KnownSwarm[], passes: (swarm: KnownSwarm) => boolean): readonly KnownSwarm[] =>
  swarms.some(passes) ? swarms.filter(passes) : swarms;

/** What `--swarm` takes to mean this swarm and no other, in the working directory. */
export const selectorOf = ({ name, folder }: Pick<KnownSwarm, 'name' | 'folder'>): string =>
  realPath(folder) === realPath(join(SWARMS_FOLDER, name)) ? name : realPath(folder);

const listed = (swarms: readonly KnownSwarm[], known: readonly KnownSwarm[]): string =>
  swarms
    .map((swarm) => {
      const isUnique = known.filter(({ name }) => name === swarm.name).length === 1;
      return `--swarm ${shellWord(isUnique ? swarm.name : selectorOf(swarm))}`;
    })
    .join(' or ');

/** Throws a CliError where there are several. */
function theOnly(swarms: readonly KnownSwarm[], known: readonly KnownSwarm[], what: string): KnownSwarm | undefined {
  if (swarms.length <= 1) return swarms[0];
  throw new CliError(
    EXIT.usage,
    'SEVERAL_SWARMS',
    `${swarms.length} swarms ${what}: choose one with ${listed(swarms, known)}.`,
  );
}

/** For a name that no swarm has. */
export function unknownSwarm(name: string, known: readonly KnownSwarm[]): CliError {
  const others = known.filter((swarm) => runs(swarm) || swarm.isHere);
  const choice = others.length === 0 ? '' : `choose ${listed(others, known)}, or `;
  return new CliError(
    EXIT.usage,
    'NO_SWARM',
    `there is no swarm ${name}: ${choice}start it with \`${commandLine('up', '--swarm', name)}\`.`,
  );
}

/** Where a service of a swarm listens; nowhere unless the swarm runs. */
export function urlsOf({ state, addresses }: KnownSwarm, service: Service): string[] {
  if (state !== 'running' || addresses === undefined) return [];
  if (service === 'broker') return addresses.nats_url === null ? [] : [addresses.nats_url];
  return (service === 'member' ? addresses.nodes : addresses.guards.filter(({ name }) => name === service)).map(
    ({ url }) => url,
  );
}

const hostOf = (url: string): string =>
  url
    .trim()
    .toLowerCase()
    .replace(/^\w+:\/\//, '')
    .replace(/^.*@|\/+$/g, '')
    .replace(/^localhost:/, '127.0.0.1:');

/** Whether a running swarm listens at an address. Of a list of brokers, one is enough. */
export function listensAt(swarm: KnownSwarm, address: string): boolean {
  const { state, addresses } = swarm;
  if (state !== 'running' || addresses === undefined) return false;
  const urls = [...addresses.nodes, ...addresses.guards].map(({ url }) => url);
  const own = [...urls, ...(addresses.nats_url?.split(',') ?? [])].map(hostOf);
  return address.split(',').some((each) => own.includes(hostOf(each)));
}

/** The swarm that an address or a path belongs to; undefined where that is none, or several, as with a shared broker. */
export function ownerOf(known: readonly KnownSwarm[], part: Part, value: string): KnownSwarm | undefined {
  const id = part === 'genesis' ? identityIn(value)?.id : undefined;
  const owners = known.filter((swarm) => {
    if (isService(part)) return urlsOf(swarm, part).map(hostOf).includes(hostOf(value));
    return part === 'folder' ? swarm.folder === realPath(value) : swarm.id === id;
  });
  const [owner, another] = preferring(owners, runs);
  return another === undefined ? owner : undefined;
}

/** The swarm of a name. One of the working directory hides all others, also while it is stopped. Throws a CliError for several. */
export function namedSwarm(known: readonly KnownSwarm[], name: string): KnownSwarm | undefined {
  const named = known.filter((swarm) => swarm.name === name);
  return (
    ownerOf(known, 'folder', join(SWARMS_FOLDER, name)) ??
    theOnly(preferring(preferring(named, isHere), runs), known, `are named ${name}`)
  );
}

/** The working directory's default swarm, or its only one, whether it runs or not. */
export function swarmOfDirectory(known: readonly KnownSwarm[]): KnownSwarm | undefined {
  const here = known.filter(isHere);
  return ownerOf(here, 'folder', DEFAULTS.folder) ?? (here.length === 1 ? here[0] : undefined);
}

/**
 * The swarm that is meant where none is named: the one that runs. A working directory with swarms of its own never means another's, so that
 * a second `down` stops nothing. Of several it is the one that has the default of `part`. Throws a CliError where that does not settle it.
 */
export function unnamedSwarm(known: readonly KnownSwarm[], part?: Part): KnownSwarm | undefined {
  const candidates = preferring(known, isHere);
  const running = candidates.filter(runs);
  if (running.length === 0)
    return known.find((swarm) => swarm.isHere && swarm.state === 'killed') ?? swarmOfDirectory(known);
  // A genesis is of use without a running swarm.
  const usable = part === 'genesis' && running.length > 1 ? candidates : running;
  const usual = part && usable.find((swarm) => ownerOf([swarm], part, DEFAULTS[part]) !== undefined);
  return usual ?? theOnly(running, known, 'run');
}
