import { existsSync } from 'node:fs';
import { nativeHash } from '@concordat/crypto';
import { type Genesis, genesisToJson, swarmId } from '@concordat/protocol';
import { parsePin } from '../epochs/epoch-pin';
import type { ConnectOptions } from '../swarm/connect-options';
import { ContextError } from './context-error';
import { readAuthorities, readGenesis, readToken } from './context-files';
import { type ContextMember, memberUrls, type SwarmContext } from './context-format';
import { type NamedContext, resolveContext } from './resolve-context';

/** The options of `connect` with which a client reaches the members of a context over HTTP. */
interface ContextAccess extends Pick<ConnectOptions, 'token' | 'ca' | 'accessKeyFile'> {
  readonly servers: readonly string[];
  readonly members: NonNullable<ConnectOptions['members']>;
}

/** Reads a context's genesis, or `file` in its place. Throws a ContextError unless it defines the context's swarm. */
export function checkGenesis(context: NamedContext, file = context.genesis): Genesis {
  const genesis = readGenesis(file);
  if (swarmId(nativeHash, genesis) === context.swarmId) return genesis;
  throw new ContextError(
    `${file} now defines another swarm than that of the context ${context.name} (${context.swarmId}): restore the genesis, or move to its successor with \`concordat context follow\``,
    'OTHER_SWARM',
  );
}

/** Returns the members to which a client can prove a key. `hasKey` is true if it has a key besides the context's. */
export function provableMembers(
  { servers, members = [], key, accessKey = key, operatorKey }: SwarmContext,
  hasKey: boolean,
): readonly ContextMember[] {
  // An operator may keep its key offline.
  const canProve = accessKey === undefined ? hasKey : accessKey !== operatorKey || existsSync(accessKey);
  return canProve || servers.length === 0 ? members : [];
}

/** Reads a context's authorities, and its token unless the caller has one. Throws a ContextError for an unusable file. */
export function contextAccess(
  { servers, members = [], ca, tokenFile, key, accessKey = key }: SwarmContext,
  token = tokenFile && readToken(tokenFile),
): ContextAccess {
  const byToken = { servers, ca: ca && readAuthorities(ca), ...(token !== undefined && { token }) };
  if (members.length === 0) return { ...byToken, members: [] };
  return {
    ...byToken,
    members: members.map((member) => ({ ...member, ca: member.ca && readAuthorities(member.ca) })),
    ...(accessKey !== undefined && { accessKeyFile: accessKey }),
  };
}

function brokerOptions({ name, nats, nkey, natsCa, natsCert, natsKey }: NamedContext): ConnectOptions {
  if (nats === undefined)
    throw new ContextError(`the context ${name} has no member address: add one with \`concordat context add\``);
  const brokerFiles = { nkeyFile: nkey, caFile: natsCa, certFile: natsCert, keyFile: natsKey };
  return { servers: nats.split(','), brokerFiles };
}

/** Returns the options of `connect` for a context. The keys, token and pin in `own` replace those of the context. */
export function contextOptions(context: NamedContext, own: ConnectOptions = {}): ConnectOptions {
  const { key, pinEpoch } = context;
  const hasSigningKey = (own.privateKey ?? own.keyFile) !== undefined;
  const members = provableMembers({ ...context, accessKey: own.accessKeyFile ?? context.accessKey }, hasSigningKey);
  return {
    genesis: genesisToJson(checkGenesis(context)),
    ...(memberUrls(context).length === 0 ? brokerOptions(context) : contextAccess({ ...context, members }, own.token)),
    ...(key !== undefined && !hasSigningKey && { keyFile: key }),
    ...(pinEpoch !== undefined && { pin: parsePin(pinEpoch) }),
    ...Object.fromEntries(Object.entries(own).filter(([, value]) => value !== undefined)),
  };
}

/** Completes the options of `connect` from the selected context, unless they have their own addresses. */
export function resolveOptions({ context, ...own }: ConnectOptions): ConnectOptions {
  // `servers: process.env.MISSING` must be an error, and must not select another swarm.
  if (context === undefined && ('servers' in own || 'members' in own)) return own;
  if (own.unverified === true)
    throw new TypeError('unverified: requires `servers`, and no `context`, which always supplies a genesis');
  const conflict = (['servers', 'members', 'genesis', 'ca', 'swarm'] as const).find((name) => own[name] !== undefined);
  if (conflict === undefined) return contextOptions(resolveContext(context, process.env), own);
  throw new TypeError(
    context === undefined
      ? `${conflict}: requires \`servers\` or \`members\`; omit it to use a context`
      : `${conflict}: cannot be combined with \`context\`, which supplies it`,
  );
}
