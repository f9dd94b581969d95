import { type Files } from '../files';
import { nkeyIn } from '../nkeys';
import { configureBroker } from './party-broker';
import { ADMIN, type PartyFolder } from './party-folder';
import { grantToken, hasToken, revokeToken, tokenIn } from './tokens';

/** Returns true if a client has a token for the party's services, or an nkey for its NATS server. */
export const hasCredentials = (folder: PartyFolder | undefined, name: string): boolean =>
  folder !== undefined && name !== ADMIN && (Object.hasOwn(folder.settings.clients, name) || hasToken(folder, name));

/** Creates a token and an nkey, or `only` one, for the client with the id `client`. Throws a CliError on failure. */
export function grantCredentials(
  folder: PartyFolder,
  name: string,
  client: string | undefined,
  { files, tokenFile, nkeyFile }: { readonly files: Files; readonly tokenFile: string; readonly nkeyFile: string },
  only?: 'token' | 'nkey',
): void {
  const { settings } = folder;
  if (only !== 'nkey') grantToken(folder, { name, role: 'proposer', client }, tokenIn(files, tokenFile));
  if (only === 'token') return;
  folder.save({ ...settings, clients: { ...settings.clients, [name]: nkeyIn(files, nkeyFile) } });
  configureBroker(folder);
}

/** Removes a client's token and nkey, including those that an interrupted command has left in only one file. */
export function revokeCredentials(folder: PartyFolder, name: string): void {
  if (name === ADMIN) return;
  const { settings } = folder;
  const clients = Object.fromEntries(Object.entries(settings.clients).filter(([other]) => other !== name));
  revokeToken(folder, name);
  // The settings are saved last, so that the client is listed for as long as one of its credentials works.
  folder.settings = { ...settings, clients };
  configureBroker(folder);
  folder.save(folder.settings);
}
