import {
  type AcrossEpochs,
  type Genesis,
  genesisFromJson,
  type PortablePrimitives,
  portablePrimitives,
} from '@concordat/client/browser';
import { AFTER_ALL_EPOCHS, browserEpochStore, Proofs } from '@concordat/client/proofs';
import type { ask } from '../feed/requests';

/** The last three arguments of a verifier. */
export type Trust = readonly [genesis: Genesis, primitives: PortablePrimitives, across: AcrossEpochs];

/** Fetches the server's genesis, and verifies the newest epochs and those that `signed` names. */
export async function trustFor(signed: unknown, askServer: typeof ask): Promise<Trust> {
  const genesis = genesisFromJson((await askServer('get_page_trust', { after: AFTER_ALL_EPOCHS })).genesis);
  const primitives = portablePrimitives(genesis.table.signatureScheme);
  const proofs = new Proofs(
    { genesis, primitives, epochStore: browserEpochStore },
    async (after) => (await askServer('get_page_trust', { after })).epochs,
  );
  return [genesis, primitives, await proofs.acrossNewest(signed)];
}
