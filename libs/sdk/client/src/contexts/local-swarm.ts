import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileJson } from '@concordat/crypto';
import { errorMessage } from '@concordat/protocol';
import { ContextError } from './context-error';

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
const SELECT = "select a context or a local swarm's directory with CONCORDAT_CONTEXT or the option `context`";

/** Returns the directory of the swarm that runs in the working directory. Throws a ContextError unless there is exactly one. */
export function defaultSwarmFolder(): string {
  const swarms = join(process.cwd(), SWARMS);
  const running = (existsSync(swarms) ? readdirSync(swarms) : []).filter((name) =>
    existsSync(join(swarms, name, ADDRESSES)),
  );
  const [name] = running;
  if (name === undefined)
    throw new ContextError(
      `no swarm is running in ${process.cwd()}: run \`concordat up\` there, or ${SELECT}`,
      'NO_CONTEXT',
    );
  if (running.length > 1)
    throw new ContextError(`several swarms are running in ${swarms} (${running.join(', ')}): ${SELECT}`, 'NO_CONTEXT');
  return join(swarms, name);
}

/** Reads the genesis and addresses of a running local swarm. Throws a ContextError if the directory has none. */
export function readLocalSwarm(path: string): LocalSwarm {
  const folder = resolve(path);
  if (!existsSync(join(folder, ADDRESSES)))
    throw new ContextError(
      `${folder} is not the directory of a running swarm, such as ${SWARMS}/local: run \`concordat up\`, or ${SELECT}`,
      'NO_CONTEXT',
    );
  try {
    const read = (name: string): unknown => fileJson(readFileSync(join(folder, name)));
    const { nodes } = read(ADDRESSES) as { readonly nodes: readonly { readonly url: string }[] };
    if (nodes.length === 0) throw new Error('the swarm is still starting, so try again when it is up');
    return { folder, genesis: read('genesis.json'), servers: nodes.map(({ url }) => url) };
  } catch (cause) {
    throw new ContextError(
      `cannot read genesis.json and ${ADDRESSES} in ${folder}: ${errorMessage(cause)}`,
      'INVALID_CONTEXT',
      { cause },
    );
  }
}
