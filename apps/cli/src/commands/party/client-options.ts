import { DAY_MS } from '@concordat/protocol';
import { type ClientUpdate } from '@concordat/provisioning';
import { CLIENT_ROLES, QUOTA_NAMES } from '@concordat/shared-state';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { duration } from '../../arguments/duration';
import { httpUrl, integer, subjectToken } from '../../arguments/options';
import { size } from '../../arguments/size';
import { timeoutOption } from '../../arguments/time-option';
import { acceptContext } from '../../discovery/context-option';
import { swarmOption } from '../../discovery/swarm-option';

/** The options that select the member which manages a client. */
export interface SponsorOptions {
  readonly dir?: string;
  readonly swarm?: string;
  readonly member?: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/** The options that limit a client. */
export interface TermOptions extends Pick<ClientUpdate, 'role' | 'quota'> {
  readonly expires?: number | 'never';
}

const EXPIRY_MAX_MS = 3_650 * DAY_MS;

function memberUrls(text: string, earlier: SponsorOptions['member']): SponsorOptions['member'] {
  const [, node, url] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (node === undefined || url === undefined)
    throw new InvalidArgumentError('It must be a member and its URL, such as node-0=https://a.example:8002.');
  return { ...earlier, [subjectToken(node)]: httpUrl(url) };
}

function quota(text: string, earlier: TermOptions['quota']): TermOptions['quota'] {
  const limits = text.split(',').map((item) => {
    const [, name = '', max = ''] = /^(\w+)=(.+)$/.exec(item.trim()) ?? [];
    if (!QUOTA_NAMES.some((known) => known === name))
      throw new InvalidArgumentError(`It must be a list such as keys=100,leases=10, with ${QUOTA_NAMES.join(', ')}.`);
    const parse = name === 'bytes' ? size : integer(0, Number.MAX_SAFE_INTEGER);
    return [name, max === 'default' ? null : parse(max)] as const;
  });
  return { ...earlier, ...Object.fromEntries(limits) };
}

/** Adds the options of SponsorOptions. */
export const sponsorOptions = (command: Command): Command =>
  acceptContext(command)
    .option(
      '--dir <dir>',
      'directory of the party, or of a local or provisioned swarm (default: the current directory, then its local swarm, then the provisioned directory of the context)',
    )
    .addOption(swarmOption().conflicts('dir'))
    .option(
      '--member <node=url>',
      'address at which the client reaches a provisioned member, if it is not the default; repeatable',
      memberUrls,
    )
    .addOption(timeoutOption('maximum time to wait for a quorum', 100, 600_000, 10_000));

/** Adds the options of TermOptions. */
export const termOptions = (command: Command): Command =>
  command
    .addOption(new Option('--role <role>', 'what the client may read and write').choices(CLIENT_ROLES))
    .option(
      '--quota <name=n,...>',
      `limits for ${QUOTA_NAMES.join(', ')}; each is a number, a size such as 1GiB for bytes, or "default"`,
      quota,
    )
    .option('--expires <duration>', 'time after which members refuse the client, such as 30d, or "never"', (text) =>
      text === 'never' ? text : duration(1_000, EXPIRY_MAX_MS)(text),
    );

/** Returns the limits that the options set, or undefined if they set none. */
export function updateIn(options: TermOptions): ClientUpdate | undefined {
  const { role, expires } = options;
  if ((role ?? options.quota ?? expires) === undefined) return undefined;
  return { role, quota: options.quota, expiresAt: expires === 'never' ? null : expires && Date.now() + expires };
}
