import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readJson, readText, sha256, usageError } from '@concordat/tooling';
import { z } from 'zod';
import { jsonText, type PartyFolder } from './party-folder';
import { parsed } from './public-file';

/** A member refuses to start with more tokens. */
const TOKENS_MAX = 256;
/** Entries that the user has added are kept as they are. */
const tokenList = z.array(z.looseObject({ name: z.string() }));

function tokensOf(folder: PartyFolder): z.output<typeof tokenList> {
  const file = folder.path('tokens.json');
  return existsSync(file) ? parsed(tokenList, readJson(file, 'token list'), file) : [];
}

/** Returns true if the party accepts a token with this name, which its administrator may have added by hand. */
export const hasToken = (folder: PartyFolder, name: string): boolean =>
  tokensOf(folder).some((token) => token.name === name);

/** Makes the party's services accept the token in `file`, and generates that file if it does not exist. */
export function grantToken(folder: PartyFolder, name: string, role: 'operator' | 'proposer', file: string): void {
  const tokens = tokensOf(folder);
  const found = tokens.findIndex((token) => token.name === name);
  const index = found < 0 ? tokens.length : found;
  if (index >= TOKENS_MAX)
    throw usageError(
      `${folder.name} has the maximum of ${TOKENS_MAX} tokens: remove one with \`concordat party revoke\`.`,
    );
  folder.files.make(file, () => `${randomBytes(32).toString('hex')}\n`);
  tokens[index] = { name, role, token_sha256: sha256(readText(file, 'token').trim()) };
  folder.files.keep(folder.path('tokens.json'), jsonText(tokens));
}

export function revokeToken(folder: PartyFolder, name: string): void {
  folder.files.keep(folder.path('tokens.json'), jsonText(tokensOf(folder).filter((token) => token.name !== name)));
}
