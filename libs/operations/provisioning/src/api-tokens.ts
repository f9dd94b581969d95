import { join } from 'node:path';
import { sha256 } from '@concordat/tooling';
import { type Files, jsonText } from './files';
import { type Identity } from './identities';
import { tokenIn } from './party/tokens';

export const TOKEN_FILE = 'token';

const TOKEN_ROLES: Readonly<Partial<Record<Identity['role'], string>>> = { operator: 'operator', client: 'proposer' };

/** Gives the operator and each client an API token, and each member and guard the list of their digests. */
export function writeApiTokens(files: Files, out: string, identities: readonly Identity[]): void {
  const tokens = identities.flatMap(({ name, role }) =>
    role in TOKEN_ROLES
      ? { name, role: TOKEN_ROLES[role], token_sha256: sha256(tokenIn(files, join(out, name, TOKEN_FILE))) }
      : [],
  );
  for (const { name, role } of identities)
    if (!(role in TOKEN_ROLES)) files.keep(join(out, name, 'tokens.json'), jsonText(tokens));
}
