import { clientIdOf, nativeHash } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { firstAdmission, requestAdmission } from '../clients/admission';
import { clientIdIn } from '../clients/client-store';
import { keyForNewSwarm } from '../clients/replaced-keys';
import { ADMIN, type PartyFolder } from './party-folder';
import { SCHEME } from './public-file';

/** A successor swarm inherits the client `admin` of the party's previous directory, so that name is taken. */
export const adminName = (genesis: Genesis): string =>
  genesis.predecessor === undefined ? ADMIN : `${ADMIN}-${swarmId(nativeHash, genesis).slice(0, 8)}`;

/** Returns true for the name of the client with which the party's own context connects. */
export const isAdmin = (folder: PartyFolder | undefined, name: string): boolean =>
  folder !== undefined && name === adminName(folder.genesis());

/** Has the member admit the key of the party's own context, and revoke the key that it replaces. */
export function admitAdmin(folder: PartyFolder): void {
  const { clients, files } = folder;
  const genesis = folder.genesis();
  const id = swarmId(nativeHash, genesis);
  const name = adminName(genesis);
  const file = folder.path(ADMIN, 'key.json');
  const key = files.key(file, SCHEME);
  const earlier = clients.record(name);
  if (earlier?.swarm_id === id) {
    if (clientIdIn(earlier) === clientIdOf(key)) return;
    clients.enqueue({ op: 'revoke_client', id: clientIdIn(earlier) });
  }
  const request = requestAdmission(genesis, folder.name, name, keyForNewSwarm(files, file, genesis));
  const admission = firstAdmission(request, { role: 'proposer' });
  clients.enqueue(admission);
  clients.save(name, { swarm_id: id, admission });
}
