import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileJson } from '@concordat/crypto';
import { errorMessage } from '@concordat/protocol';
import { SwarmError } from '../swarm/errors';

/** A swarm that `concordat up` runs on this machine. */
export interface LocalSwarm {
  /** The absolute path of the swarm's directory. */
  readonly folder: string;
  /** The parsed genesis.json. */
  readonly genesis: unknown;
  /** The members' addresses. Each serves the live page. */
  readonly servers: readonly string[];
}

const SWARMS = '.concordat';
/** `concordat up` keeps this file in the swarm's directory while it runs. */
const ADDRESSES = 'addresses.json';
/** With one of these variables, the user has selected a swarm that may not be the local one. */
const SELECTORS = ['CONCORDAT_CONTEXT', 'CONCORDAT_URL'];
const PASS_SWARM = 'set the option `swarm` to a connected client or to the directory of a local swarm';

/** Returns the directory of the swarm that runs in the working directory. Throws a SwarmError unless there is exactly one. */
export function defaultSwarmFolder(): string {
  const selector = SELECTORS.find((name) => (process.env[name] ?? '').trim() !== '');
  if (selector !== undefined)
    throw new SwarmError(`${selector} is set, but selects a swarm only for commands: ${PASS_SWARM}`);
  const swarms = join(process.cwd(), SWARMS);
  const running = (existsSync(swarms) ? readdirSync(swarms) : []).filter((name) =>
    existsSync(join(swarms, name, ADDRESSES)),
  );
  const [name] = running;
  if (name === undefined)
    throw new SwarmError(`no swarm is running in ${process.cwd()}: run \`concordat up\` there, or ${PASS_SWARM}`);
  if (running.length > 1)
    throw new SwarmError(`several swarms are running in ${swarms} (${running.join(', ')}): ${PASS_SWARM}`);
  return join(swarms, name);
}

/** Reads the genesis and addresses of a running local swarm. Throws a SwarmError if the directory has none. */
export function readLocalSwarm(path: string): LocalSwarm {
  const folder = resolve(path);
  if (!existsSync(join(folder, ADDRESSES)))
    throw new SwarmError(
      `${folder} is not the directory of a running swarm, such as ${SWARMS}/local: run \`concordat up\`, or ${PASS_SWARM}`,
    );
  try {
    const read = (name: string): unknown => fileJson(readFileSync(join(folder, name)));
    const { nodes } = read(ADDRESSES) as { readonly nodes: readonly { readonly url: string }[] };
    if (nodes.length === 0) throw new Error('the swarm is still starting, so try again when it is up');
    return { folder, genesis: read('genesis.json'), servers: nodes.map(({ url }) => url) };
  } catch (cause) {
    throw new SwarmError(`cannot read genesis.json and ${ADDRESSES} in ${folder}: ${errorMessage(cause)}`, { cause });
  }
}
