import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { ROLES } from '@concordat/api';
import { fileText, JsonFileError, lineOfField, settingsJson } from '@concordat/crypto';
import { isId } from '@concordat/protocol';
import { z } from 'zod';
import { type Problem } from '../problems/problems';
import { type SettingProblem } from '../settings';
import { type Access, bearerOf, type Caller } from './caller-check';
import { reloader } from './reloader';

const entry = z.strictObject(
  {
    name: z.string('must be a string').refine(isId, 'must match [A-Za-z0-9_-]{1,63}'),
    role: z.enum(ROLES, `must be one of ${ROLES.join(', ')}`),
    token_sha256: z.string('must be a string').regex(/^[0-9a-f]{64}$/, 'must be 64 lower-case hexadecimal digits'),
    client: z
      .string('must be a string')
      .regex(/^[\w-]{43}$/, 'must be a client id')
      .optional(),
  },
  'must be an object',
);
const file = z.array(entry, 'must be a list').superRefine((entries, context) => {
  for (const field of ['name', 'token_sha256'] as const) {
    const seen = new Set<string>();
    for (const [index, { [field]: value }] of entries.entries()) {
      if (seen.has(value)) context.addIssue({ code: 'custom', path: [index, field], message: 'is a duplicate' });
      seen.add(value);
    }
  }
});

type Entry = z.output<typeof entry>;
type Reading = { readonly entries: readonly Entry[] } | { readonly faults: readonly string[] };

/** Authenticates callers by bearer token, and follows changes of the file. Only the digests of the tokens are stored. */
class ApiTokens implements Access {
  /** What is wrong with the file. The last valid content then stays in effect. */
  faults: readonly string[] = [];
  /** The time of a lookup can depend only on a digest, which reveals nothing about a token. */
  private byDigest = new Map<string, Entry>();
  private bytes: Buffer | undefined;
  private readonly refresh: () => void;

  constructor(readonly path: string) {
    this.refresh = reloader(path, () => this.load());
    this.refresh();
  }

  who(authorization: string | undefined): Caller | undefined {
    const token = bearerOf(authorization);
    if (token === undefined) return undefined;
    const digest = createHash('sha256').update(token).digest('hex');
    const found = this.entryOf(digest);
    if (found === undefined) return undefined;
    const { name, role, client } = found;
    const isCurrent = (): boolean => {
      const now = this.entryOf(digest);
      return now?.role === role && now.client === client;
    };
    return { name, role, isCurrent, ...(client !== undefined && { tokenOf: client }) };
  }

  problems(): readonly Problem[] {
    this.refresh();
    return this.faults.slice(0, 1).map((fault) => ({
      code: 'tokens_file_invalid',
      message: `API_TOKENS_FILE ${fault}. The previous tokens stay valid until you correct the file`,
    }));
  }

  private entryOf(digest: string): Entry | undefined {
    this.refresh();
    return this.byDigest.get(digest);
  }

  private load(): boolean {
    const before = this.bytes;
    this.bytes = undefined;
    try {
      this.bytes = readFileSync(this.path);
      if (before?.equals(this.bytes) === true) return true;
      const read = entriesIn(this.bytes);
      this.faults = 'faults' in read ? read.faults : [];
      if ('entries' in read) this.byDigest = new Map(read.entries.map((each) => [each.token_sha256, each]));
    } catch (error) {
      this.faults = [error instanceof JsonFileError ? error.message : `cannot be read: ${String(error)}`];
    }
    return this.bytes !== undefined;
  }
}

/**
 * Reads the comma-separated files that API_TOKENS_FILE names. If one is invalid, appends to `problems` and returns undefined.
 * Invalid content never causes an exception.
 */
export function readApiTokens(list: string, problems: SettingProblem[]): Access | undefined {
  const paths = new Set(list.split(',').map((path) => path.trim()));
  const files = [...paths].filter((path) => path !== '').map((path) => new ApiTokens(path));
  const faults = files.flatMap(({ path, faults: own }) => own.map((fault) => `${fault} (${path})`));
  if (files.length === 0) faults.push('names no file');
  for (const message of faults) problems.push({ key: 'API_TOKENS_FILE', message });
  if (faults.length > 0) return undefined;
  return {
    who: (authorization) =>
      files.reduce<Caller | undefined>((found, each) => found ?? each.who(authorization), undefined),
    problems: () => files.flatMap((each) => each.problems()),
  };
}

function entriesIn(bytes: Uint8Array): Reading {
  const read = file.safeParse(settingsJson(bytes));
  if (read.success) return { entries: read.data };
  const faults = read.error.issues.map((issue) => {
    const { path: at, message } = issue;
    const location = at.map((key) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`)).join('');
    const [unknown] = issue.code === 'unrecognized_keys' ? issue.keys : [];
    const line = lineOfField(fileText(bytes), unknown === undefined ? at : [...at, unknown]);
    return `${location} ${unknown === undefined ? message : 'has an unknown field'}, at line ${line}`.trim();
  });
  return { faults };
}
