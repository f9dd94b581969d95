import { isDeepStrictEqual } from 'node:util';
import { CliError, EXIT } from '@concordat/tooling';
import { type IdentitySecret, isOffline } from './identity-secrets';
import { type SecretStore } from './secret-store';

/**
 * Creates the missing Secrets. Returns their names, and those of the Secrets that keep other content. Never changes an existing Secret.
 *
 * If all Secrets that pods need exist, they are kept even if their content differs from `secrets`. If only some exist,
 * for example after an interrupted run, their content must match `secrets`; otherwise rejects with a CliError.
 */
export async function storeSecrets(
  store: Pick<SecretStore, 'read' | 'create'>,
  secrets: readonly IdentitySecret[],
): Promise<Readonly<Record<'created' | 'different', readonly string[]>>> {
  const found = new Map<string, IdentitySecret['data']>();
  for (const { metadata } of secrets) {
    const data = await store.read(metadata.name);
    if (data !== undefined) found.set(metadata.name, data);
  }
  const others = secrets.filter(
    ({ metadata: { name }, data }) => found.has(name) && !isDeepStrictEqual(found.get(name), data),
  );
  const missing = secrets.filter(({ metadata }) => !found.has(metadata.name));
  const needed = missing.filter((secret) => !isOffline(secret));
  if (others.length > 0 && needed.length === 0) return { created: [], different: others.map(nameOf) };
  if (others.length > 0) throw mixed(others, needed);
  // The offline keys come first, so that an interrupted run is never taken for a swarm whose keys were moved out.
  for (const secret of [...missing.filter(isOffline), ...needed])
    if (!(await store.create(secret))) throw mixed([secret], []);
  return { created: missing.map(nameOf), different: [] };
}

const nameOf = ({ metadata }: IdentitySecret): string => metadata.name;
const namesOf = (secrets: readonly IdentitySecret[]): string => secrets.map(nameOf).join(', ');

function mixed(others: readonly IdentitySecret[], missing: readonly IdentitySecret[]): CliError {
  const lacking = missing.length === 0 ? '' : `, and others are missing (${namesOf(missing)})`;
  const message =
    `some Secrets come from a different provisioning run (${namesOf(others)})${lacking}: nothing was changed. ` +
    'Restore the missing Secrets, choose another prefix, or delete them all if no member has ever used them.';
  return new CliError(EXIT.no, 'OTHER_SECRETS', message);
}
