import { type AdmittedClient } from '@concordat/shared-state';
import { revokeCredentials } from '../party/credentials';
import { PartyFolder } from '../party/party-folder';
import { changeParty, confirmMember } from '../party/running-party';
import { idOf } from './admission';
import { hasLimits } from './change-client';
import { type ClientRecord } from './client-store';

/** Returns the clients with these ids that the party's own member knows. */
export type ClientLookup = (folder: PartyFolder, ids: readonly string[]) => Promise<readonly AdmittedClient[]>;

/** Returns the records of the clients that have a token and an nkey, by client id. */
function holdersIn({ settings, clients }: PartyFolder): Map<string, ClientRecord> {
  const records = Object.keys(settings.clients).flatMap((name) => clients.record(name) ?? []);
  return new Map(records.map((record) => [idOf(record.admission), record]));
}

const isRevoked = ({ state }: AdmittedClient): boolean => state !== 'admitted';

/** A key that this party takes over has the departed party's limits until the member executes the new admission. */
const losesCredentials = (client: AdmittedClient, party: string): boolean =>
  isRevoked(client) || (client.party === party && hasLimits(client));

/**
 * Removes the tokens and nkeys of the clients that are revoked or limited in the replicated state (Spec §17.6).
 * Resolves with their names when the NATS server has loaded the change. Locks the directory only if there are any.
 */
export async function withdrawCredentials(dir: string, lookUp: ClientLookup): Promise<string[]> {
  const unlocked = PartyFolder.open(dir);
  const ids = [...holdersIn(unlocked).keys()];
  if (ids.length === 0) return [];
  const losing = (await lookUp(unlocked, ids)).filter((client) => losesCredentials(client, unlocked.name));
  if (losing.length === 0) return [];
  return changeParty(dir, async (folder) => {
    // A command may have given a name to a new client since the lookup.
    const holders = holdersIn(folder);
    const names: string[] = [];
    for (const client of losing) {
      const record = holders.get(client.id);
      if (record === undefined) continue;
      const { name } = record.admission;
      // The record comes first, because a round after a crash finds only clients that still have credentials.
      try {
        if (isRevoked(client)) folder.clients.save(name, { ...record, revoked: true });
      } finally {
        revokeCredentials(folder, name);
      }
      names.push(name);
    }
    await confirmMember(folder);
    return names;
  });
}
