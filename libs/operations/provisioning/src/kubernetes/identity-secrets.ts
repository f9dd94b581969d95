import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GUARDS } from '@concordat/local-swarm';
import { isId } from '@concordat/protocol';
import { fileStep, keepOutOfGit, makeFile, usageError } from '@concordat/tooling';
import { z } from 'zod';

const IDENTITY_LABEL = 'concordat/identity';
/** The label on all Secrets of one swarm. List them with `kubectl get secret -l concordat/identities=PREFIX`. */
const PREFIX_LABEL = 'concordat/identities';
/** The maximum size of a Secret in Kubernetes. */
const SECRET_BYTES_MAX = 1024 * 1024;
const OBJECT_NAME = /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/;
const FILE_NAME = /^\w[\w.-]{0,252}$/;

const secretShape = z.object({
  metadata: z.object({ name: z.string(), labels: z.record(z.string(), z.string()).default({}) }),
  data: z.record(z.string(), z.base64()).default({}),
});
const listShape = z.object({ items: z.array(secretShape) });

/** A Kubernetes Secret that contains the files of one identity, in base64. */
export interface IdentitySecret {
  readonly apiVersion: 'v1';
  readonly kind: 'Secret';
  readonly type: 'Opaque';
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly data: Readonly<Record<string, string>>;
}

/** Parses a Secret from a Kubernetes API response. Throws a ZodError if it is invalid. */
export const parseSecret = (value: unknown): Pick<IdentitySecret, 'metadata' | 'data'> => secretShape.parse(value);

/**
 * Builds a Secret named `<prefix>-<directory>` for each identity directory that `concordat setup provision` created in
 * `from`. `only` restricts the identities. Throws a CliError on invalid input.
 */
export function identitySecrets(from: string, prefix: string, only?: readonly string[]): readonly IdentitySecret[] {
  const all = entriesOf(from).filter((entry) => entry.isDirectory() && !entry.name.startsWith('.'));
  if (all.length === 0)
    throw usageError(`${from} contains no identities: create them with \`concordat setup provision\`.`);
  const unknown = only?.find((name) => !all.some((entry) => entry.name === name));
  if (unknown !== undefined) throw usageError(`${from} contains no identity ${unknown}.`);
  const folders = all.filter(({ name }) => only?.includes(name) ?? true);
  return folders.map(({ name: identity }) => {
    const name = `${prefix}-${identity}`;
    if (!OBJECT_NAME.test(name))
      throw usageError(`${name} is not a valid Secret name: Kubernetes allows only a-z 0-9 . and -.`);
    const files = entriesOf(join(from, identity)).filter((entry) => entry.isFile());
    const contents = files.map((entry) => [entry.name, readFileSync(join(from, identity, entry.name))] as const);
    const size = contents.reduce((sum, [, bytes]) => sum + bytes.length, 0);
    if (size > SECRET_BYTES_MAX)
      throw usageError(`${join(from, identity)} has ${size} bytes, but the limit for a Secret is ${SECRET_BYTES_MAX}.`);
    return {
      ...{ apiVersion: 'v1', kind: 'Secret', type: 'Opaque' },
      metadata: { name, labels: { [IDENTITY_LABEL]: identity, [PREFIX_LABEL]: prefix } },
      data: Object.fromEntries(contents.map(([file, bytes]) => [file, bytes.toString('base64')])),
    };
  });
}

const identityOf = ({ metadata }: IdentitySecret): string => metadata.labels[IDENTITY_LABEL] ?? '';

/** Returns true for the Secrets that no pod needs, and that operators delete once they have a copy. */
export const isOffline = (secret: IdentitySecret): boolean => ['authority', 'operator'].includes(identityOf(secret));

/** The files of a member that the chart mounts besides its key. Any other file could be a later signing key. */
const MOUNTED_FILES = ['genesis.json', 'nats.nk', 'ca.pem', 'tls.pem', 'tls-key.pem'];

/** Returns what the cluster needs once each member has copied its signing key to its volume. */
export const withoutOfflineKeys = (secrets: readonly IdentitySecret[]): readonly IdentitySecret[] =>
  secrets.flatMap((secret) => {
    if (isOffline(secret)) return [];
    const isGuard = GUARDS.some((guard) => guard === identityOf(secret));
    if (isGuard || !Object.keys(secret.data).some((file) => /key.*\.json/.test(file))) return secret;
    const kept = Object.entries(secret.data).filter(([file]) => MOUNTED_FILES.includes(file));
    return { ...secret, data: Object.fromEntries(kept) };
  });

function entriesOf(folder: string) {
  return fileStep(`${folder} cannot be read`, () =>
    readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1)),
  );
}

/**
 * Restores identity directories from the output of `kubectl get secret -o json`, and returns the identities' names.
 * Never overwrites a file. Throws a CliError if the input is invalid or an existing file has different content.
 */
export function restoreIdentities(
  text: string,
  out: string,
): { readonly identities: readonly string[]; readonly written: number } {
  const identities = secretsIn(text).map(({ metadata, data }) => {
    const identity = metadata.labels[IDENTITY_LABEL] ?? '';
    const invalidName = Object.keys(data).find((file) => !FILE_NAME.test(file));
    if (!isId(identity) || invalidName !== undefined)
      throw usageError(
        `${metadata.name} is not an identity Secret${invalidName === undefined ? '' : `: it contains the invalid file name ${invalidName}`}.`,
      );
    return { identity, data };
  });
  const names = identities.map(({ identity }) => identity);
  keepOutOfGit(out, names, /^\.lock$/);
  let written = 0;
  for (const { identity, data } of identities) {
    mkdirSync(join(out, identity), { recursive: true, mode: 0o700 });
    for (const [file, content] of Object.entries(data))
      if (writeOnce(join(out, identity, file), Buffer.from(content, 'base64'))) written++;
  }
  return { identities: names, written };
}

function secretsIn(text: string): z.infer<typeof listShape>['items'] {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    // Omit the cause, because its message quotes the input, which contains private keys.
    throw usageError('the input is not JSON: pass the output of `kubectl get secret -o json`.');
  }
  const { success, data } = listShape.safeParse(value);
  if (!success || data.items.length === 0) throw usageError('the input is not a list of Secrets.');
  return data.items;
}

/** Returns false if the file already has this content. */
function writeOnce(path: string, bytes: Buffer): boolean {
  if (makeFile(path, bytes)) return true;
  if (readFileSync(path).equals(bytes)) return false;
  throw usageError(`${path} already exists with different content: choose another --out.`);
}
