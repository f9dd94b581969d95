import { join } from 'node:path';
import { sha256 } from '@concordat/tooling';
import { type Files, jsonText } from './files';
import { type Identity } from './identities';
import { tokenIn, tokensIn } from './party/tokens';

export const TOKEN_FILE = 'token';
/** The prefix that distinguishes generated entries from those that an administrator has added. */
const GENERATED = 'provisioned-';
const NAME_LENGTH_MAX = 63;

const TOKEN_ROLES: Readonly<Partial<Record<Identity['role'], string>>> = { operator: 'operator', client: 'proposer' };

/** Returns true if an earlier run has issued tokens. Every swarm has a validator. */
export const hasApiTokens = (out: string): boolean =>
  tokensIn(join(out, 'validator', 'tokens.json')).some(({ name }) => name === `${GENERATED}operator`);

/** Gives the operator and each client an API token, and each member and guard the list of their digests. */
export function writeApiTokens(files: Files, out: string, identities: readonly Identity[]): void {
  const tokens = identities.flatMap(({ name, role }) =>
    role in TOKEN_ROLES
      ? {
          name: (GENERATED + name).slice(0, NAME_LENGTH_MAX),
          role: TOKEN_ROLES[role],
          token_sha256: sha256(tokenIn(files, join(out, name, TOKEN_FILE))),
        }
      : [],
  );
  for (const { name, role } of identities) {
    if (role in TOKEN_ROLES) continue;
    const file = join(out, name, 'tokens.json');
    const added = tokensIn(file).filter((entry) => !entry.name.startsWith(GENERATED));
    files.keep(file, jsonText([...tokens, ...added]));
  }
}
