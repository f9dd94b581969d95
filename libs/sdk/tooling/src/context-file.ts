import { realpathSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import { messageOf, systemCode, usageError } from './errors';
import { readJson } from './input-file';
import { replaceFile } from './whole-file';

const FORMAT = 'concordat.context.v1';
const CONTEXT_BYTES_MAX = 1024 * 1024;

/** The name of the context file in an identity's directory. */
export const CONTEXT_FILE = 'context.json';

/** A member to which the client proves its key. */
export interface ContextMember {
  readonly nodeId: string;
  readonly url: string;
  /** A PEM file with the only certificate authorities that are trusted for `url`. */
  readonly ca?: string | undefined;
}

/** The addresses and files with which commands reach one swarm. A context has the paths of secrets, not their values. */
export interface SwarmContext {
  /** The id of the genesis. Commands reject the context if the genesis file is replaced by that of another swarm. */
  readonly swarmId: string;
  readonly genesis: string;
  /** The members' URLs, in order of preference. Each of them receives the token. */
  readonly servers: readonly string[];
  /** All members, in order of preference. They receive a proof of the access key, and never the token. */
  readonly members?: readonly ContextMember[] | undefined;
  readonly orchestrator?: string | undefined;
  readonly memoryLogger?: string | undefined;
  /** A PEM file with the certificate authorities of the members and guards. */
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
function withPaths(context: SwarmContext, change: (path: string) => string): SwarmContext {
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

/**
 * Returns the text of the context file at `file`. Paths inside the file's directory become relative to it, so that the
 * directory can be copied to another machine. All other paths become absolute.
 */
export function contextText(file: string, context: SwarmContext): string {
  const portable = withPaths(context, (path) => {
    const near = relative(dirname(file), path);
    return near.startsWith(`..${sep}`) || isAbsolute(near) ? resolve(path) : near;
  });
  return `${JSON.stringify({ format: FORMAT, ...contextToJson(portable) }, undefined, 2)}\n`;
}

/** Writes a context file atomically, replacing any existing file. Throws a CliError on failure. */
export function writeContextFile(file: string, context: SwarmContext): void {
  try {
    replaceFile(file, contextText(file, context));
  } catch (thrown) {
    const reason = systemCode(thrown) ?? messageOf(thrown);
    throw usageError(`the context cannot be written to ${file} (${reason}).`, { cause: thrown });
  }
}

const isText = (value: unknown): boolean => typeof value === 'string' && value !== '';

function isMember(value: unknown): boolean {
  const { node_id: nodeId, url, ca, ...others } = Object(value) as Readonly<Record<string, unknown>>;
  return isText(nodeId) && isText(url) && (ca === undefined || isText(ca)) && Object.keys(others).length === 0;
}

function faultIn({
  format,
  servers = [],
  members = [],
  ...texts
}: Readonly<Record<string, unknown>>): string | undefined {
  if (format !== FORMAT) return `"format" must be "${FORMAT}"`;
  if (!Array.isArray(servers) || !servers.every(isText)) return '"servers" must be a list of URLs';
  if (!Array.isArray(members) || !members.every(isMember))
    return '"members" must be a list of objects with "node_id", "url" and optionally "ca"';
  // A misspelled field must not be ignored: without "ca" or "pin_epoch", a command trusts more than the user intends.
  const known = FIELDS.map(jsonName);
  const unknown = Object.keys(texts).find((name) => !known.includes(name));
  if (unknown !== undefined) return `${JSON.stringify(unknown)} is not one of the fields ${known.join(', ')}`;
  const invalid = ['swarm_id', 'genesis', ...Object.keys(texts)].find((name) => !isText(texts[name]));
  return invalid && `"${invalid}" must be a non-empty string`;
}

/** Reads a context file, and makes its paths absolute. Throws a CliError that names the file and what is wrong. */
export function readContextFile(file: string): SwarmContext {
  const json = Object(readJson(file, 'context', CONTEXT_BYTES_MAX)) as Readonly<Record<string, unknown>>;
  const fault = faultIn(json);
  if (fault !== undefined) throw usageError(`the context ${file} is invalid: ${fault}.`);
  const fields = FIELDS.filter((field) => jsonName(field) in json).map((field) => [field, json[jsonName(field)]]);
  const folder = dirname(realpathSync(file));
  const listed = json['members'] as readonly { readonly node_id: string }[] | undefined;
  const members = listed?.map(({ node_id: nodeId, ...member }) => ({ nodeId, ...member }));
  return withPaths(
    { servers: [], ...Object.fromEntries(fields), ...(members && { members }) } as SwarmContext,
    (path) => resolve(folder, path),
  );
}
