import { lineOfField } from '@concordat/crypto';
import { brokerAddresses } from '@concordat/nats';
import { isId } from '@concordat/protocol';
import { parsePin } from '../epochs/epoch-pin';
import { httpAddress, withTlsFor } from '../swarm/links/member-address';

export const CONTEXT_FORMAT = 'concordat.context.v1';

/** The name of the context file in an identity's directory. */
export const CONTEXT_FILE = 'context.json';

/** A member to which the client proves its key. */
export interface ContextMember {
  readonly nodeId: string;
  readonly url: string;
  /** A PEM file with the only certificate authorities that are trusted for `url`. */
  readonly ca?: string | undefined;
}

/** The addresses and files with which a client reaches one swarm. A context has the paths of secrets, not their values. */
export interface SwarmContext {
  /** The id of the genesis. The context is rejected if the genesis file is replaced by that of another swarm. */
  readonly swarmId: string;
  readonly genesis: string;
  /** The members' URLs, in order of preference. Each of them receives the token. */
  readonly servers: readonly string[];
  /** All members, in order of preference. They receive a proof of the access key, and never the token. */
  readonly members?: readonly ContextMember[] | undefined;
  readonly orchestrator?: string | undefined;
  readonly memoryLogger?: string | undefined;
  /** A PEM file with the certificate authorities of `servers` and the guards. */
  readonly ca?: string | undefined;
  readonly tokenFile?: string | undefined;
  /** The client's key file. */
  readonly key?: string | undefined;
  /** The key file that proves access to `members`. Default: `key`. */
  readonly accessKey?: string | undefined;
  readonly operatorKey?: string | undefined;
  /** The value of `--pin-epoch`. */
  readonly pinEpoch?: string | undefined;
  /** The NATS servers' URLs, separated by commas. */
  readonly nats?: string | undefined;
  readonly nkey?: string | undefined;
  readonly natsCa?: string | undefined;
  /** The TLS client certificate for the broker. `natsKey` is its private key. */
  readonly natsCert?: string | undefined;
  readonly natsKey?: string | undefined;
}

/** The fields of a context that are paths. */
export const CONTEXT_PATHS = [
  'genesis',
  'ca',
  'tokenFile',
  'key',
  'accessKey',
  'operatorKey',
  'nkey',
  'natsCa',
  'natsCert',
  'natsKey',
] as const;
const FIELDS = [
  'swarmId',
  'servers',
  'members',
  'orchestrator',
  'memoryLogger',
  'nats',
  'pinEpoch',
  ...CONTEXT_PATHS,
] as const;

const jsonName = (field: string): string => field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** Returns the context with `change` applied to each of its paths. */
export function withPaths(context: SwarmContext, change: (path: string) => string): SwarmContext {
  const paths = CONTEXT_PATHS.flatMap((field) => {
    const path = context[field];
    return path === undefined ? [] : [[field, change(path)] as const];
  });
  const members = context.members?.map(({ ca, ...member }) => ({ ...member, ...(ca && { ca: change(ca) }) }));
  return { ...context, ...Object.fromEntries(paths), ...(members && { members }) };
}

/** Returns the fields that are set, under their names in a context file. */
export function contextToJson(context: SwarmContext): Record<string, unknown> {
  const members = context.members?.map(({ nodeId, ...member }) => ({ node_id: nodeId, ...member }));
  const fields = { ...context, members };
  return Object.fromEntries(
    FIELDS.flatMap((field) => (fields[field] === undefined ? [] : [[jsonName(field), fields[field]]])),
  );
}

const isText = (value: unknown): boolean => typeof value === 'string' && value !== '';

function isMember(value: unknown): boolean {
  const { node_id: nodeId, url, ca, ...others } = Object(value) as Readonly<Record<string, unknown>>;
  return (
    typeof nodeId === 'string' &&
    isId(nodeId) &&
    isText(url) &&
    (ca === undefined || isText(ca)) &&
    Object.keys(others).length === 0
  );
}

function faultIn(
  { format, servers = [], members = [], ...texts }: Readonly<Record<string, unknown>>,
  text: string | undefined,
): string | undefined {
  if (format !== CONTEXT_FORMAT) return `"format" must be "${CONTEXT_FORMAT}"`;
  if (!Array.isArray(servers) || !servers.every(isText)) return '"servers" must be a list of URLs';
  if (!Array.isArray(members) || !members.every(isMember))
    return '"members" must be a list of objects with "node_id", "url" and optionally "ca"';
  // A misspelled field must not be ignored: without "ca" or "pin_epoch", a command trusts more than the user intends.
  const known = FIELDS.map(jsonName);
  const unknown = Object.keys(texts).find((name) => !known.includes(name));
  if (unknown !== undefined) {
    const line = text === undefined ? '' : ` (line ${lineOfField(text, [unknown])})`;
    return `${JSON.stringify(unknown)} is not one of the fields ${known.join(', ')}${line}`;
  }
  const invalid = ['swarm_id', 'genesis', ...Object.keys(texts)].find((name) => !isText(texts[name]));
  return invalid && `"${invalid}" must be a non-empty string`;
}

function addressIn(field: string, text: string): string {
  const address = httpAddress(text);
  if (address !== undefined) return address;
  throw new Error(`it has an invalid address in "${field}": write one such as https://node-0:8002`);
}

function brokerIn(text: string): string {
  const broker = brokerAddresses(text);
  if ('fault' in broker) throw new Error(`it has an invalid address in "nats", which ${broker.fault}`);
  return broker.url;
}

function membersIn(listed: readonly (Omit<ContextMember, 'nodeId'> & { readonly node_id: string })[]): ContextMember[] {
  const members = listed.map(({ node_id: nodeId, url, ca }) => ({
    nodeId,
    url: addressIn('members', withTlsFor(ca, url)),
    ca,
  }));
  // One server would otherwise count as two witnesses, or receive the key proof that is meant for another member.
  const repeated = members.flatMap(({ nodeId, url }) => [nodeId, url]).find((each, at, all) => all.indexOf(each) < at);
  if (repeated !== undefined) throw new Error(`"members" lists ${repeated} twice`);
  return members;
}

/** Validates the content of a context file, and normalizes its addresses. Throws an Error that says what is wrong. */
export function contextFromJson(value: unknown, text?: string): SwarmContext {
  const json = Object(value) as Readonly<Record<string, unknown>>;
  const fault = faultIn(json, text);
  if (fault !== undefined) throw new Error(fault);
  const fields = FIELDS.filter((field) => jsonName(field) in json).map((field) => [field, json[jsonName(field)]]);
  const context = { servers: [], ...Object.fromEntries(fields) } as SwarmContext;
  const { servers, members, orchestrator, memoryLogger, nats, pinEpoch } = context;
  if (pinEpoch !== undefined && parsePin(pinEpoch) === undefined)
    throw new Error('"pin_epoch" must be EPOCH or EPOCH:TABLE_HASH');
  return {
    ...context,
    servers: [...new Set(servers.map((url) => addressIn('servers', url)))],
    ...(members && { members: membersIn(json['members'] as Parameters<typeof membersIn>[0]) }),
    ...(orchestrator && { orchestrator: addressIn('orchestrator', orchestrator) }),
    ...(memoryLogger && { memoryLogger: addressIn('memory_logger', memoryLogger) }),
    ...(nats && { nats: brokerIn(nats) }),
  };
}

/** Returns the distinct URLs of a context's members, in order of preference. */
export const memberUrls = ({ servers, members = [] }: Pick<SwarmContext, 'servers' | 'members'>): string[] => [
  ...new Set([...servers, ...members.map(({ url }) => url)]),
];
