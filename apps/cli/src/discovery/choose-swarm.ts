import { join } from 'node:path';
import { CliError, commandLine, EXIT, isSamePath, realPath, shellWord } from '@concordat/tooling';
import { identityIn, type KnownSwarm } from './known-swarms';
import { DEFAULTS, isService, type Part, type Service, SWARMS_FOLDER } from './parts';

const runs = ({ state }: KnownSwarm): boolean => state === 'running';
const isHere = (swarm: KnownSwarm): boolean => swarm.isHere;

/** Returns the swarms that pass the test, or all swarms if none passes. */
const preferring = (swarms: readonly KnownSwarm[], passes: (swarm: KnownSwarm) => boolean): readonly KnownSwarm[] =>
  swarms.some(passes) ? swarms.filter(passes) : swarms;

/** Returns the `--swarm` value that identifies exactly this swarm from the working directory: its name or its path. */
export const selectorOf = ({ name, folder }: Pick<KnownSwarm, 'name' | 'folder'>): string =>
  isSamePath(folder, join(SWARMS_FOLDER, name)) ? name : realPath(folder);

const listed = (swarms: readonly KnownSwarm[], known: readonly KnownSwarm[]): string =>
  swarms
    .map((swarm) => {
      const isUnique = known.filter(({ name }) => name === swarm.name).length === 1;
      return `--swarm ${shellWord(isUnique ? swarm.name : selectorOf(swarm))}`;
    })
    .join(' or ');

/** Returns the single swarm in the list, or undefined if the list is empty. Throws a CliError if there are several. */
function theOnly(swarms: readonly KnownSwarm[], known: readonly KnownSwarm[], what: string): KnownSwarm | undefined {
  if (swarms.length <= 1) return swarms[0];
  throw new CliError(
    EXIT.usage,
    'SEVERAL_SWARMS',
    `${swarms.length} swarms ${what}: choose one with ${listed(swarms, known)}.`,
  );
}

/** Creates the error for a name that matches no swarm. `nodes` is the number of members that the user expects. */
export function unknownSwarm(name: string, known: readonly KnownSwarm[], nodes?: number): CliError {
  const size = nodes === undefined ? [] : ['--nodes', String(nodes)];
  const others = known.filter((swarm) => runs(swarm) || swarm.isHere);
  const choice = others.length === 0 ? '' : `choose ${listed(others, known)}, or `;
  return new CliError(
    EXIT.usage,
    'NO_SWARM',
    `there is no swarm ${name}: ${choice}start it with \`${commandLine('up', '--swarm', name, ...size)}\`.`,
  );
}

/** Returns the URLs of one of a swarm's services. Returns no URLs if the swarm is not running. */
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

/**
 * Returns true if the swarm is running and listens at the address. For a comma-separated list of brokers, one match is
 * enough.
 */
export function listensAt(swarm: KnownSwarm, address: string): boolean {
  const { state, addresses } = swarm;
  if (state !== 'running' || addresses === undefined) return false;
  const urls = [...addresses.nodes, ...addresses.guards].map(({ url }) => url);
  const own = [...urls, ...(addresses.nats_url?.split(',') ?? [])].map(hostOf);
  return address.split(',').some((each) => own.includes(hostOf(each)));
}

/**
 * Returns the swarm to which an address or path belongs. Returns undefined if no swarm or several swarms match, as with
 * a shared broker.
 */
export function ownerOf(known: readonly KnownSwarm[], part: Part, value: string): KnownSwarm | undefined {
  const id = part === 'genesis' ? identityIn(value)?.id : undefined;
  const owners = known.filter((swarm) => {
    if (isService(part)) return urlsOf(swarm, part).map(hostOf).includes(hostOf(value));
    return part === 'folder' ? isSamePath(swarm.folder, value) : swarm.id === id;
  });
  const [owner, another] = preferring(owners, runs);
  return another === undefined ? owner : undefined;
}

/**
 * Returns the swarm with this name. A swarm of the working directory takes precedence, even if it is stopped. Throws a
 * CliError if the name is ambiguous.
 */
export function namedSwarm(known: readonly KnownSwarm[], name: string): KnownSwarm | undefined {
  const named = known.filter((swarm) => swarm.name === name);
  return (
    ownerOf(known, 'folder', join(SWARMS_FOLDER, name)) ??
    theOnly(preferring(preferring(named, isHere), runs), known, `are named ${name}`)
  );
}

/** Returns the working directory's default swarm, or its only swarm, whether or not that swarm is running. */
export function swarmOfDirectory(known: readonly KnownSwarm[]): KnownSwarm | undefined {
  const here = known.filter(isHere);
  return ownerOf(here, 'folder', DEFAULTS.folder) ?? (here.length === 1 ? here[0] : undefined);
}

/**
 * Selects a swarm when the user has not named one. Normally this is the running swarm.
 *
 * If the working directory has swarms, the swarms of other directories are ignored, so that a repeated `down` does not
 * stop an unrelated swarm. If several swarms are running, selects the swarm that uses the default address or path for
 * `part`. Throws a CliError if the choice is still ambiguous.
 */
export function unnamedSwarm(known: readonly KnownSwarm[], part?: Part): KnownSwarm | undefined {
  const candidates = preferring(known, isHere);
  const running = candidates.filter(runs);
  if (running.length === 0)
    return known.find((swarm) => swarm.isHere && swarm.state === 'killed') ?? swarmOfDirectory(known);
  // Include stopped swarms here, because a genesis is useful without a running swarm.
  const usable = part === 'genesis' && running.length > 1 ? candidates : running;
  const usual = part && usable.find((swarm) => ownerOf([swarm], part, DEFAULTS[part]) !== undefined);
  return usual ?? theOnly(running, known, 'run');
}
