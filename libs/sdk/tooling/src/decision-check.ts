import { EPOCH_AGE_MAX, type EpochChainJson, fileEpochStore, KnownEpochs } from '@concordat/client/internal';
import {
  CertificateError,
  fetchEpochChain,
  verifyDecision,
  verifyDecisionText,
  verifyEpochChain,
  type AcrossEpochs,
  type DecisionVerdict,
  type VerifierPrimitives,
} from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { type Epochs, type Genesis } from '@concordat/protocol';
import { CliError, EXIT } from './errors';
import { type HttpApi } from './http-api';

/** Returns the cryptographic primitives that verify this swarm's signatures. */
export const primitivesOf = ({ table }: Genesis): VerifierPrimitives => verifierPrimitives(table.signatureScheme);

/**
 * Verifies a certificate from a member's response. `across` supplies the epoch chain that leads to the certificate's
 * epoch.
 */
export const checkDecision = (certificate: unknown, genesis: Genesis, across: AcrossEpochs): DecisionVerdict =>
  verifyDecision(certificate, genesis, primitivesOf(genesis), across);

/**
 * Verifies a certificate from the exact text of a file. `across` supplies the epoch chain that leads to the
 * certificate's epoch.
 */
export const checkDecisionText = (text: string, genesis: Genesis, across: AcrossEpochs): DecisionVerdict =>
  verifyDecisionText(text, genesis, primitivesOf(genesis), across);

/** Creates the error for an invalid epoch chain. */
const refusedChain = (reason: string): CliError =>
  new CliError(EXIT.no, 'EPOCHS_REFUSED', `the epoch chain is invalid: ${reason}.`);

/**
 * Fetches the epoch chain from a member, from the genesis to the member's newest epoch. Rejects with a CliError if the
 * chain is invalid.
 */
export async function fetchChain(api: HttpApi, genesis: Genesis, maxEpochAge?: number): Promise<EpochChainJson> {
  const bounds = maxEpochAge === undefined ? {} : { maxEpochAge };
  try {
    return await fetchEpochChain((after) => api.call('list_epochs', { after }), genesis, primitivesOf(genesis), bounds);
  } catch (thrown) {
    if (thrown instanceof CertificateError) throw refusedChain(thrown.message);
    throw thrown;
  }
}

/** A member, or a client of several members. */
interface EpochSource {
  call(name: 'list_epochs', request: { readonly after: number }): Promise<unknown>;
}

/**
 * Returns a member's newest epochs, and all from `since` on. It relies on the user's epoch cache, so an audit uses
 * `fetchChain` instead. Rejects with a CliError if the chain is invalid.
 */
export async function fetchEpochs(
  source: EpochSource,
  genesis: Genesis,
  { since = Infinity, maxEpochAge = EPOCH_AGE_MAX }: { readonly since?: number; readonly maxEpochAge?: number } = {},
): Promise<Epochs> {
  const known = new KnownEpochs({ genesis, primitives: primitivesOf(genesis), epochStore: fileEpochStore() });
  const ask = (after: number): Promise<unknown> => source.call('list_epochs', { after });
  try {
    await known.learnFrom(ask, () => {
      const { epoch } = known.epochs.newest;
      if (epoch > maxEpochAge)
        throw refusedChain(`the trusted epoch 0 is ${epoch} epochs old, but the limit is ${maxEpochAge}`);
    });
    return await known.since(since, ask);
  } catch (thrown) {
    throw thrown instanceof CertificateError ? refusedChain(thrown.message) : thrown;
  }
}

/** Verifies an epoch chain and returns its epochs. Throws a CliError if the chain does not follow from the genesis. */
export function epochsIn(chain: EpochChainJson, genesis: Genesis): Epochs {
  const verdict = verifyEpochChain(genesis, primitivesOf(genesis), { chain, maxEpochAge: chain.changes.length });
  if (verdict.holds) return verdict.epochs;
  throw refusedChain(verdict.reason);
}
