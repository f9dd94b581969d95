import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CONTEXT_FILE, genesisText, usageError, writeContextFile } from '@concordat/tooling';
import { nkeyIn } from '../nkeys';
import { addressesAt, configureParty } from './configure-party';
import { ADMIN, type PartyFolder } from './party-folder';
import { parsed, partyName } from './public-file';
import { grantToken, hasToken, revokeToken } from './tokens';

/**
 * Lets a client use this party's member and NATS server. Writes the client's credentials into the new directory `out`,
 * and returns the path of its context. Throws a CliError on failure.
 */
export function grantAccess(folder: PartyFolder, name: string, out: string): string {
  const { files, settings } = folder;
  parsed(partyName, name, `the name ${name}`);
  if (name === ADMIN || Object.hasOwn(settings.clients, name) || hasToken(folder, name))
    throw usageError(`${name} already has access: choose another name.`);
  // An existing directory could contain credentials that were revoked.
  if (existsSync(out)) throw usageError(`${out} already exists: choose another --out.`);
  const own = folder.own();
  const context = {
    ...addressesAt(folder, own.host),
    genesis: join(out, 'genesis.json'),
    ca: join(out, 'ca.pem'),
    natsCa: join(out, 'ca.pem'),
    tokenFile: join(out, 'token'),
    nkey: join(out, 'nats.nk'),
  };
  grantToken(folder, name, 'proposer', context.tokenFile);
  files.write(context.genesis, genesisText(folder.genesis()));
  files.write(context.ca, own.ca);
  folder.save({ ...settings, clients: { ...settings.clients, [name]: nkeyIn(files, context.nkey) } });
  writeContextFile(join(out, CONTEXT_FILE), context);
  configureParty(folder);
  return join(out, CONTEXT_FILE);
}

/** Removes a client's token and nkey. Throws a CliError if the party has no such client. */
export function revokeAccess(folder: PartyFolder, name: string): void {
  const { settings } = folder;
  if (!Object.hasOwn(settings.clients, name))
    throw usageError(`${name} is not a client of ${folder.name}: \`concordat party show\` lists them.`);
  revokeToken(folder, name);
  const clients = Object.fromEntries(Object.entries(settings.clients).filter(([other]) => other !== name));
  folder.save({ ...settings, clients });
  configureParty(folder);
}
