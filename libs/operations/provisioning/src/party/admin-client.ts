import { nativeHash } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { firstAdmission, idOf, requestAdmission } from '../clients/admission';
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
  const request = requestAdmission(genesis, folder.name, name, files.key(folder.path(ADMIN, 'key.json'), SCHEME));
  const earlier = clients.record(name);
  if (earlier?.swarm_id === id) {
    if (earlier.admission.key === request.key) return;
    clients.enqueue({ op: 'revoke_client', id: idOf(earlier.admission) });
  }
  const admission = firstAdmission(request, { role: 'proposer' });
  clients.enqueue(admission);
  clients.save(name, { swarm_id: id, admission });
}
