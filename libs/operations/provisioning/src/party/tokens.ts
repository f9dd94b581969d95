import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readJson, readText, sha256, usageError } from '@concordat/tooling';
import { z } from 'zod';
import { type Files, jsonText } from '../files';
import { type PartyFolder } from './party-folder';
import { parsed } from './public-file';

/** A member refuses to start with more tokens. */
const TOKENS_MAX = 256;
/** Entries that the user has added are kept as they are. */
const tokenList = z.array(z.looseObject({ name: z.string() }));

/** Returns the entries of a token list, which need not exist. Throws a CliError if it is invalid. */
export function tokensIn(file: string): z.output<typeof tokenList> {
  return existsSync(file) ? parsed(tokenList, readJson(file, 'token list'), file) : [];
}

export const tokensOf = (folder: PartyFolder): z.output<typeof tokenList> => tokensIn(folder.path('tokens.json'));

/** Returns true if the party accepts a token with this name, which its administrator may have added by hand. */
export const hasToken = (folder: PartyFolder, name: string): boolean =>
  tokensOf(folder).some((token) => token.name === name);

/** Throws a CliError if the party cannot have another token. */
export function checkTokenRoom(folder: PartyFolder): void {
  if (tokensOf(folder).length >= TOKENS_MAX)
    throw usageError(
      `${folder.name} has the maximum of ${TOKENS_MAX} tokens: remove one with \`concordat party revoke\`, or run \`concordat client grant\` without --with-token.`,
    );
}

/** Returns the token in a file, and generates the file if it does not exist. */
export function tokenIn(files: Files, file: string): string {
  files.make(file, () => `${randomBytes(32).toString('hex')}\n`);
  return readText(file, 'token').trim();
}

/** Makes the party's services accept a token. A token with a `client` id ends when that client's access does. */
export function grantToken(
  folder: PartyFolder,
  entry: { readonly name: string; readonly role: 'operator' | 'proposer'; readonly client?: string | undefined },
  token: string,
): void {
  const tokens = tokensOf(folder);
  const found = tokens.findIndex(({ name }) => name === entry.name);
  if (found < 0) checkTokenRoom(folder);
  tokens[found < 0 ? tokens.length : found] = { ...entry, token_sha256: sha256(token) };
  folder.files.keep(folder.path('tokens.json'), jsonText(tokens));
}

/** Sets the `client` id of an existing token. */
export function bindToken(folder: PartyFolder, name: string, client: string | undefined): void {
  const tokens = tokensOf(folder).map((token) => (token.name === name ? { ...token, client } : token));
  folder.files.keep(folder.path('tokens.json'), jsonText(tokens));
}

export function revokeToken(folder: PartyFolder, name: string): void {
  folder.files.keep(folder.path('tokens.json'), jsonText(tokensOf(folder).filter((token) => token.name !== name)));
}
