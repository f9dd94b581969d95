import { accessProver } from '@concordat/client/internal';
import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { type AdmittedClient } from '@concordat/shared-state';
import { CliError, HttpApi, readMemberKey } from '@concordat/tooling';
import { type PartyFolder } from '../party/party-folder';
import { memberKeyFiles } from './swarm-access';

const LOOKUP = { timeoutMs: 5_000 };

/** The administrator's token may be on another machine, and a joining member does not accept its own key yet. */
function* bearersOf(folder: PartyFolder): Generator<string> {
  const token = folder.adminToken();
  if (token !== undefined) yield token;
  const id = swarmId(nativeHash, folder.genesis());
  for (const file of memberKeyFiles(folder.path('member'))) {
    const { scheme, privateKey } = readMemberKey(file);
    const signer = createClientSigner({ suite: signatureSuite(scheme), privateKey, hash: nativeHash, swarmId: id });
    yield accessProver(signer, nativeHash, id).proofFor(folder.name);
  }
}

/**
 * Looks up clients in the state of the party's own member, which needs no quorum. The response is not signed, so the
 * call uses HTTPS with the party's own authority: over NATS, another party could respond.
 */
export async function lookUpAtOwnMember(folder: PartyFolder, ids: readonly string[]): Promise<AdmittedClient[]> {
  let failure: unknown;
  for (const bearer of bearersOf(folder)) {
    const api = new HttpApi(folder.memberUrl(), bearer, { ca: folder.own().ca, context: folder.path('context.json') });
    try {
      const { clients } = await api.call('get_clients', { clients: [...ids] }, LOOKUP);
      return (clients as readonly (AdmittedClient | null)[]).filter((client) => client !== null);
    } catch (thrown) {
      const code = thrown instanceof CliError ? thrown.code : undefined;
      if (code !== 'UNAUTHENTICATED' && code !== 'ACCESS_PENDING') throw thrown;
      failure = thrown;
    }
  }
  throw failure;
}
