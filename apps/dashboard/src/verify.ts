import { genesisFromJson, portablePrimitives, verifyDecision, type DecisionVerdict } from '@concordat/client/browser';
import { AFTER_ALL_EPOCHS, browserEpochStore, Proofs } from '@concordat/client/proofs';
import type { ask } from './feed/requests';

/** Fetches the epochs that a certificate needs, and verifies its every hash and signature in the browser. */
export async function verify(
  certificate: Readonly<Record<string, unknown>> | undefined,
  askServer: typeof ask,
): Promise<{ readonly verdict: DecisionVerdict; readonly tookMs: number }> {
  const genesis = genesisFromJson((await askServer('get_page_trust', { after: AFTER_ALL_EPOCHS })).genesis);
  const primitives = portablePrimitives(genesis.table.signatureScheme);
  const proofs = new Proofs(
    { genesis, primitives, epochStore: browserEpochStore },
    async (after) => (await askServer('get_page_trust', { after })).epochs,
  );
  const across = await proofs.acrossNewest(certificate);
  const startMs = performance.now();
  const verdict = verifyDecision(certificate, genesis, primitives, across);
  return { verdict, tookMs: performance.now() - startMs };
}
