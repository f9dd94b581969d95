import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { isId } from '@concordat/protocol';
import { CliError, EXIT, usageError } from '../errors';
import { namedSwarm, ownerOf, swarmOfDirectory, unknownSwarm, unnamedSwarm } from './choose-swarm';
import { type KnownSwarm, realPath, swarmIn } from './known-swarms';
import { DEFAULTS, isService, type Part } from './parts';

const PROBE_TIMEOUT_MS = 1_000;
/** Certificates, proofs and records name their swarm in their first fields. */
const HEAD_BYTES = 64 * 1024;

/** What a command line says about its swarm. */
export interface Wish {
  /** `--swarm`: a name or a folder. */
  readonly selector?: string | undefined;
  /** What options and settings name, in the order of PARTS. */
  readonly given: ReadonlyMap<Part, string>;
  /** The first of PARTS that the command needs; none where no default may choose among several swarms. */
  readonly main?: Part | undefined;
  /** What it checks against a genesis. */
  readonly file?: string | undefined;
}

/** Whether something accepts connections at an address. */
export function isListening(url: string): Promise<boolean> {
  const { hostname: host, port } = new URL(url);
  const socket = connect({ host, port: Number(port), timeout: PROBE_TIMEOUT_MS });
  return new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true));
    for (const event of ['error', 'timeout']) socket.once(event, () => resolve(false));
  }).finally(() => socket.destroy());
}

/** Empty for what is no readable file: the command says why. */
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

async function selected(selector: string, data: string | undefined, known: readonly KnownSwarm[]): Promise<KnownSwarm> {
  const folder = data ?? (isId(selector) ? undefined : selector);
  const swarm = folder === undefined ? namedSwarm(known, selector) : await swarmIn(folder);
  if (swarm === undefined)
    throw folder === undefined
      ? unknownSwarm(selector, known)
      : new CliError(EXIT.usage, 'NO_SWARM', `${folder} holds no swarm.`);
  if (data !== undefined && swarm.name !== selector && swarm.folder !== realPath(selector))
    throw usageError(`${data} holds swarm ${swarm.name}, not ${selector}.`);
  return swarm;
}

async function implied(
  { given, main }: Wish,
  known: readonly KnownSwarm[],
  listens: typeof isListening,
): Promise<KnownSwarm | undefined> {
  const [first] = given;
  if (first !== undefined) {
    const owner = ownerOf(known, ...first);
    if (owner !== undefined || first[0] === 'genesis') return owner;
    // The address is of something that no `up` runs: it is not mixed with the addresses of one.
    const own = swarmOfDirectory(known);
    return own && { ...own, state: 'stopped', addresses: undefined };
  }
  const runsElsewhere = known.some(({ state }) => state === 'running') && !known.some(({ isHere }) => isHere);
  const states = known.filter(({ isHere }) => isHere).map(({ state }) => state);
  const wasKilled = states.includes('killed') && !states.includes('running');
  if (
    (runsElsewhere || wasKilled) &&
    main !== undefined &&
    isService(main) &&
    ownerOf(known, main, DEFAULTS[main]) === undefined
  ) {
    // Compose or a forwarded port: a swarm that was killed, or runs in some other directory, does not take its commands away.
    if (await listens(DEFAULTS[main])) return undefined;
  }
  return unnamedSwarm(known, main);
}

/** The local swarm that a command line means; undefined where the defaults apply. Rejects with a CliError. */
export async function findSwarm(
  wish: Wish,
  known: readonly KnownSwarm[],
  listens = isListening,
): Promise<KnownSwarm | undefined> {
  const { selector, given, main, file } = wish;
  const data = given.get('folder');
  if (selector !== undefined) return selected(selector, data, known);
  if (data !== undefined) return swarmIn(data);
  const swarm = await implied(wish, known, listens);
  if (main !== 'genesis' || given.has('genesis') || !existsSync(DEFAULTS.genesis)) return swarm;
  // The default genesis needs no running swarm, and so stays in force for all but what the found swarm has signed.
  return swarm !== undefined && headOf(file).includes(swarm.id) ? swarm : ownerOf(known, 'folder', DEFAULTS.folder);
}
