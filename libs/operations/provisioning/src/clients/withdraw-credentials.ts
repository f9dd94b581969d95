import { isId } from '@concordat/protocol';
import { type AdmittedClient } from '@concordat/shared-state';
import { revokeCredentials } from '../party/credentials';
import { PartyFolder } from '../party/party-folder';
import { changeParty, confirmMember } from '../party/running-party';
import { tokensOf } from '../party/tokens';
import { hasLimits } from './change-client';
import { clientIdIn, type ClientRecord } from './client-store';
import { endCredentials, followReplacement, isBehind, isReplaced } from './replaced-keys';

/** Returns the clients with these ids that the party's own member knows. */
export type ClientLookup = (folder: PartyFolder, ids: readonly string[]) => Promise<readonly AdmittedClient[]>;

/** Returns the records of the clients that have a token or an nkey from their grant, by client id. */
function holdersIn(folder: PartyFolder): Map<string, ClientRecord> {
  const recordsOf = (names: readonly string[]): ClientRecord[] =>
    names.flatMap((name) => folder.clients.record(name) ?? []);
  const tokenNames = tokensOf(folder).map(({ name }) => name);
  const records = [
    ...recordsOf(Object.keys(folder.settings.clients)),
    // The administrator may have added the other tokens by hand.
    ...recordsOf(tokenNames.filter(isId)).filter(({ only }) => only === 'token'),
  ];
  return new Map(records.map((record) => [clientIdIn(record), record]));
}

const isRevoked = ({ state }: AdmittedClient): boolean => state !== 'admitted';

/** A key that this party takes over has the departed party's limits until the member executes the new admission. */
const isLimited = (client: AdmittedClient, party: string): boolean => client.party === party && hasLimits(client);

/** Returns the record of a client whose credentials must end. */
function losingRecord(
  holders: Map<string, ClientRecord>,
  client: AdmittedClient,
  party: string,
): ClientRecord | undefined {
  const record = holders.get(client.id);
  // A lagging member still reports the old key. That would look like another replacement, and end the new key's
  // credentials. Ignore it.
  if (record === undefined || isBehind(client, record)) return undefined;
  return isRevoked(client) || isReplaced(client, record) || isLimited(client, party) ? record : undefined;
}

/**
 * Removes the tokens and nkeys of the clients that are revoked or limited, or whose key was replaced (Spec §17.6).
 * Resolves with their names when the NATS server has loaded the change. Locks the directory only if there are any.
 */
export async function withdrawCredentials(dir: string, lookUp: ClientLookup): Promise<string[]> {
  const unlocked = PartyFolder.open(dir);
  const known = holdersIn(unlocked);
  if (known.size === 0) return [];
  const found = await lookUp(unlocked, [...known.keys()]);
  const losing = found.filter((client) => losingRecord(known, client, unlocked.name) !== undefined);
  if (losing.length === 0) return [];
  return changeParty(dir, async (folder) => {
    // A command may have given a name to a new client since the lookup.
    const holders = holdersIn(folder);
    const names: string[] = [];
    for (const client of losing) {
      const record = losingRecord(holders, client, folder.name);
      if (record === undefined) continue;
      if (isRevoked(client)) endCredentials(folder, { ...record, revoked: true });
      else if (isReplaced(client, record)) endCredentials(folder, record);
      else revokeCredentials(folder, record.admission.name);
      if (client.party === folder.name)
        followReplacement({ folder, store: folder.clients, genesis: folder.genesis() }, client);
      names.push(record.admission.name);
    }
    await confirmMember(folder);
    return names;
  });
}
