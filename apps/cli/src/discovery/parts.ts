import { Option } from 'commander';
import { httpUrl, natsUrl } from '../arguments/options';

/** The directory in which `up` stores swarms, each in a subdirectory with the swarm's name. */
export const SWARMS_FOLDER = '.concordat';

/**
 * The addresses and paths of a swarm that a command may need, in order of priority. If a command needs several, swarm
 * discovery uses the earliest in this list to select the swarm.
 */
export const PARTS = ['folder', 'orchestrator', 'memory-logger', 'member', 'broker', 'genesis'] as const;
/** One of PARTS. */
export type Part = (typeof PARTS)[number];
/** A service of a swarm that has a network address. */
export type Service = Exclude<Part, 'folder' | 'genesis'>;

/** The addresses and paths that `up` uses without options. They apply if no swarm is found. */
export const DEFAULTS: Readonly<Record<Part, string>> = {
  folder: `${SWARMS_FOLDER}/local`,
  genesis: `${SWARMS_FOLDER}/local/genesis.json`,
  member: 'http://127.0.0.1:8002',
  broker: 'nats://127.0.0.1:4222',
  orchestrator: 'http://127.0.0.1:8100',
  'memory-logger': 'http://127.0.0.1:8103',
};

/** Returns true if the part is a network address rather than a path. */
export const isService = (part: Part): part is Service => part !== 'folder' && part !== 'genesis';

/**
 * An option that specifies an address or path of a swarm. A command with such an option also accepts `--swarm`, and
 * discovers the values that the user omits.
 */
export class PartOption extends Option {
  constructor(
    readonly part: Part,
    flags: string,
    what: string,
    /** The environment variable that sets the same value. */
    readonly setting?: string,
  ) {
    const sources = [
      setting ?? [],
      part === 'folder' ? 'from the local swarm' : 'from the context or the local swarm',
      DEFAULTS[part],
    ].flat();
    super(flags, `${what} (default: ${sources.join(', then ')})`);
    if (isService(part)) this.argParser(part === 'broker' ? natsUrl : httpUrl);
  }
}

/** Creates the `--genesis` option. Discovery fills in its value before the command runs. */
export const genesisOption = (what = 'trusted genesis file'): Option =>
  new PartOption('genesis', '--genesis <file>', what);

/** Creates the `--data` option. Discovery fills in its value before the command runs. */
export const folderOption = (): Option =>
  new PartOption('folder', '--data <dir>', "directory with the swarm's genesis, keys and state");
