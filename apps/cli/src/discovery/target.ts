import type { ConnectOptions } from '@concordat/client';
import type { NamedContext } from '@concordat/client/internal';
import { CliError, commandLine, EXIT, usageError } from '@concordat/tooling';
import { ownerOf, selectorOf, urlsOf } from './choose-swarm';
import { type KnownSwarm } from './known-swarms';
import { isReadyAt, swarmIdAt } from './member-probe';
import { DEFAULTS, type Service } from './parts';

/** The option with which a command takes a service's address. */
export const OPTION_OF: Readonly<Record<Service, string>> = {
  member: '--server',
  broker: '--nats',
  orchestrator: '--orchestrator',
  'memory-logger': '--server',
};

/** The result of swarm discovery for a command line. */
export interface Choice {
  readonly swarm?: KnownSwarm | undefined;
  /** True if the user selected the swarm by name or directory. */
  readonly isNamed?: boolean;
  /** True if only `concordat context use` selected the context. */
  readonly isCurrentContext?: boolean;
  /**
   * The option or environment variable that selected the swarm. If this is set, the command fails instead of using a
   * default address for a service whose address is unknown.
   */
  readonly namedBy?: string | undefined;
  readonly known?: readonly KnownSwarm[];
  /** The options that make another command select the same swarm. */
  readonly again?: readonly string[];
}

/** What a command needs to call a member or a guard over HTTP. */
export interface Credentials {
  readonly token?: string | undefined;
  /** Returns a current proof of the client's key, for a member that receives no token. */
  readonly proof?: (() => string) | undefined;
  /** The only certificate authorities to trust, as PEM text. */
  readonly ca?: string | undefined;
}

/**
 * The swarm that a command uses. A missing address causes an error only when the command requests it, because many
 * commands work offline.
 */
export class Target {
  /** The context that describes the swarm, if one applies. */
  readonly context: NamedContext | undefined = undefined;
  private readonly chosen = new Map<Service, readonly string[]>();

  constructor(private readonly choice: Choice = {}) {}

  /**
   * True if `--swarm`, `--data` or `--context` selected the swarm. They override addresses in the environment.
   */
  get isNamed(): boolean {
    return this.choice.isNamed === true;
  }

  get isCurrentContext(): boolean {
    return this.choice.isCurrentContext === true;
  }

  /** The directory of the swarm, if its `up` process is running and has started all services. */
  get readyFolder(): string | undefined {
    const { swarm } = this.choice;
    return swarm?.state === 'running' && swarm.addresses?.ready === true ? swarm.folder : undefined;
  }

  /** Returns the swarm's value for an environment variable that is not set. Only a context has such values. */
  setting(_name: string): string | undefined {
    return undefined;
  }

  /** Returns the credentials for an address. `token` is the token from the environment. */
  credentialsFor(_url: string, token: string | undefined): Credentials {
    return { token };
  }

  /** Returns the options with which the client library reaches these members. */
  accessTo(servers: readonly string[], token: string | undefined): ConnectOptions {
    return { servers, ...(token !== undefined && { token }) };
  }

  /** Formats a command for the same swarm that the user can paste. */
  commandLine(...args: readonly string[]): string {
    return commandLine(...args, ...(this.choice.again ?? []));
  }

  /**
   * Puts a ready member first in the swarm's list of members, and keeps the others for failover. Skips members of other
   * swarms, which may have taken the port of a member that is down. After the first ready member, it probes only the
   * addresses that another swarm also lists, so that a member that hangs does not delay every command.
   */
  async chooseMember(token: string | undefined): Promise<void> {
    const { swarm, known = [] } = this.choice;
    const ofOthers = known.filter(({ id }) => id !== swarm?.id).flatMap((other) => urlsOf(other, 'member'));
    const members: string[] = [];
    let hasReady = false;
    for (const url of this.urlsOf('member')) {
      if (hasReady) {
        if (!ofOthers.includes(url) || (await swarmIdAt(url, token)) === swarm?.id) members.push(url);
        continue;
      }
      const [id, isReady] = await Promise.all([swarmIdAt(url, token), isReadyAt(url, token)]);
      if (id === undefined) members.push(url);
      if (id !== swarm?.id) continue;
      members.unshift(url);
      hasReady = isReady;
    }
    this.chosen.set('member', members);
  }

  /**
   * Returns the URL of one of the swarm's services, or the default URL if none is known. Throws a CliError instead if
   * the default URL could belong to another swarm.
   */
  address(service: Service): string {
    const { swarm, namedBy } = this.choice;
    const [url] = this.urlsOf(service);
    if (url !== undefined) return url;
    const isLocal = swarm !== undefined && ['--swarm', '--data', '--genesis'].includes(namedBy ?? '');
    if (namedBy !== undefined && !isLocal && swarm?.state !== 'running')
      throw usageError(
        `${namedBy} selects a swarm, but the address of its ${service} is not known: pass the address with ${OPTION_OF[service]}, or choose a local swarm with --swarm.`,
      );
    if (swarm === undefined) return DEFAULTS[service];
    // A service may be running although no address file lists it. This applies to members that Docker Compose runs,
    // and to guards that `concordat guard protect` starts.
    const isGuard = service !== 'member' && service !== 'broker';
    const mayBeUnlisted =
      swarm.addresses === undefined ||
      (isGuard && swarm.state === 'running' && !this.isAnothers(service, DEFAULTS[service]));
    if (mayBeUnlisted && namedBy === undefined) return DEFAULTS[service];
    throw new CliError(EXIT.unreachable, 'NOT_UP', `swarm ${swarm.name} ${whyNone(swarm, service)}.`);
  }

  /** Returns the URLs of a service from the swarm's address file. */
  urlsOf(service: Service): readonly string[] {
    const { swarm } = this.choice;
    return this.chosen.get(service) ?? (swarm === undefined ? [] : urlsOf(swarm, service));
  }

  /** Returns true if the address is known to belong to another swarm. */
  isAnothers(service: Service, url: string): boolean {
    const { swarm, known = [] } = this.choice;
    const owner = ownerOf(known, service, url);
    return owner !== undefined && owner.id !== swarm?.id;
  }
}

function whyNone(swarm: KnownSwarm, service: Service): string {
  const { name, folder, state, addresses } = swarm;
  const up = commandLine('up', ...(selectorOf(swarm) === name ? ['--swarm', name] : ['--data', folder]));
  if (state === 'stopped') return `is not running: start it with \`${up}\``;
  if (state === 'killed')
    return `is not running, because it was killed: start it with \`${up}\`, or clean up with \`${commandLine('down', '--swarm', selectorOf(swarm))}\``;
  if (addresses === undefined)
    return `is running, but ${folder} has no address file: stop it, and start it with \`${up}\``;
  return addresses.ready ? `has no running ${service}` : 'is not up yet';
}
