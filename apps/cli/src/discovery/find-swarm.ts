import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import type { NamedAddress } from '@concordat/client/internal';
import { isListening } from '@concordat/local-swarm';
import { isId } from '@concordat/protocol';
import { CliError, EXIT, isSamePath, usageError } from '@concordat/tooling';
import { listensAt, namedSwarm, ownerOf, swarmOfDirectory, unknownSwarm, unnamedSwarm } from './choose-swarm';
import { identityIn, type KnownSwarm, swarmIn } from './known-swarms';
import { swarmIdAt } from './member-probe';
import { DEFAULTS, isService, type Part } from './parts';

/**
 * The number of bytes at the start of a signed file to search for a swarm id. Certificates, proofs and ballot records
 * contain the id in their first fields.
 */
const HEAD_BYTES = 64 * 1024;

/** The parts of a command line and its environment that select a swarm. */
export interface SwarmQuery {
  /** The value of `--swarm`: a name or a directory. */
  readonly selector?: string | undefined;
  /** The number of members that the command expects. */
  readonly nodes?: number | undefined;
  readonly data?: string | undefined;
  readonly genesis?: string | undefined;
  /**
   * The addresses that the user gave in options. If no option has an address, this contains the address from the
   * environment, even if the command will not connect to it.
   */
  readonly addresses: readonly NamedAddress[];
  /** The API token for the member addresses in `addresses`. */
  readonly token?: string | undefined;
  /**
   * The kind of address or path that the command mainly needs, such as `broker`. If several swarms are running,
   * discovery selects the swarm that uses the default address or path of this kind. If `main` is undefined, discovery
   * prefers none of them.
   */
  readonly main?: Part | undefined;
  /** False if the command reads neither the genesis nor the swarm's directory. */
  readonly needsFiles?: boolean;
  /** The file that the command verifies against a genesis. */
  readonly file?: string | undefined;
}

/**
 * Returns the start of a file, or an empty string if the file is not readable. The command itself reports that error
 * later.
 */
function headOf(file = ''): string {
  let descriptor: number | undefined;
  try {
    if (!statSync(file).isFile()) return '';
    descriptor = openSync(file, 'r');
    const head = Buffer.alloc(HEAD_BYTES);
    return head.toString('latin1', 0, readSync(descriptor, head, 0, HEAD_BYTES, 0));
  } catch {
    return '';
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

async function selected(
  selector: string,
  { data, nodes }: SwarmQuery,
  known: readonly KnownSwarm[],
): Promise<KnownSwarm> {
  const folder = data ?? (isId(selector) ? undefined : selector);
  const swarm = folder === undefined ? namedSwarm(known, selector) : await swarmIn(folder);
  if (swarm === undefined)
    throw folder === undefined
      ? unknownSwarm(selector, known, nodes)
      : new CliError(EXIT.usage, 'NO_SWARM', `${folder} contains no swarm.`);
  if (data !== undefined && swarm.name !== selector && !isSamePath(swarm.folder, selector))
    throw usageError(`${data} contains swarm ${swarm.name}, not ${selector}.`);
  return swarm;
}

/**
 * Finds the swarm for addresses at which no known swarm is recorded as listening, such as the addresses of a proxy or
 * of manually started members. Returns the working directory's swarm if the addresses may belong to that swarm. The
 * returned swarm is marked as stopped and has no addresses, so that the command uses only its files.
 */
async function behindUnlisted(query: SwarmQuery, known: readonly KnownSwarm[]): Promise<KnownSwarm | undefined> {
  const { addresses, token, file, needsFiles = true } = query;
  const own = swarmOfDirectory(known);
  if (own === undefined || !needsFiles) return undefined;
  if (known.some((swarm) => swarm !== own && addresses.some(({ url }) => listensAt(swarm, url)))) return undefined;
  const member = addresses.find(({ isMember }) => isMember);
  const id = member && (await swarmIdAt(member.url, token));
  // If a member responded, compare swarm ids. Otherwise assume that the addresses belong to the working directory's
  // swarm if no `up` process runs that swarm, or if the command only verifies a file offline.
  const isOwn = id === undefined ? own.state !== 'running' || file !== undefined : id === own.id;
  return isOwn ? { ...own, state: 'stopped', addresses: undefined } : undefined;
}

/** Returns the swarm that matches all given addresses and the given genesis. */
async function byAddresses(query: SwarmQuery, known: readonly KnownSwarm[]): Promise<KnownSwarm | undefined> {
  const { addresses, genesis, main } = query;
  const id = genesis === undefined ? undefined : identityIn(genesis)?.id;
  const owners = known.filter(
    (swarm) => addresses.every(({ url }) => listensAt(swarm, url)) && (id === undefined || swarm.id === id),
  );
  // Several swarms can share a broker.
  if (owners.length > 0) return unnamedSwarm(owners, main);
  return genesis === undefined ? behindUnlisted(query, known) : undefined;
}

async function implied(
  { main }: SwarmQuery,
  known: readonly KnownSwarm[],
  listens: typeof isListening,
): Promise<KnownSwarm | undefined> {
  const runsElsewhere = known.some(({ state }) => state === 'running') && !known.some(({ isHere }) => isHere);
  const states = known.filter(({ isHere }) => isHere).map(({ state }) => state);
  const wasKilled = states.includes('killed') && !states.includes('running');
  if (
    (runsElsewhere || wasKilled) &&
    main !== undefined &&
    isService(main) &&
    ownerOf(known, main, DEFAULTS[main]) === undefined
  ) {
    // If an unknown server listens on the default address, for example through Docker Compose or a forwarded port,
    // select no swarm. The command then uses that server, instead of a swarm that was killed or that runs in another
    // directory.
    if (await listens(DEFAULTS[main])) return undefined;
  }
  return unnamedSwarm(known, main);
}

/**
 * Returns the local swarm that a command line selects, or undefined if it selects none. Rejects with a CliError if the
 * selection is unknown or ambiguous.
 */
export async function findSwarm(
  query: SwarmQuery,
  known: readonly KnownSwarm[],
  listens = isListening,
): Promise<KnownSwarm | undefined> {
  const { selector, data, genesis, addresses, main, file } = query;
  if (selector !== undefined) return selected(selector, query, known);
  if (data !== undefined) return swarmIn(data);
  if (addresses.length > 0) return byAddresses(query, known);
  if (genesis !== undefined) return ownerOf(known, 'genesis', genesis);
  const swarm = await implied(query, known, listens);
  if (main !== 'genesis' || !existsSync(DEFAULTS.genesis)) return swarm;
  // The command needs only a genesis, and the default genesis file exists. Use the default genesis, unless the file to
  // verify contains the id of the swarm that was found above.
  return swarm !== undefined && headOf(file).includes(swarm.id) ? swarm : ownerOf(known, 'folder', DEFAULTS.folder);
}

/**
 * Creates the error for a command that needs a local swarm's directory, when the given addresses belong to no local
 * swarm.
 */
export const notLocal = (addresses: readonly NamedAddress[]): CliError =>
  new CliError(
    EXIT.usage,
    'NO_SWARM',
    `${sourcesOf(addresses)} does not point to a swarm that \`up\` runs on this machine: choose one with --swarm or --data.`,
  );

/**
 * Lists the options and variables that supplied the addresses, for error messages. The addresses are omitted because
 * they may contain a password.
 */
export const sourcesOf = (addresses: readonly NamedAddress[]): string =>
  [...new Set(addresses.map(({ source }) => source))].join(' with ');
