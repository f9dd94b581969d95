import { Ledger, type Module } from '@concordat/consensus';
import { createExecutionVerifier, nativeHash, signatureSuite } from '@concordat/crypto';
import { sharedStateModule, STANDARD_MODULES } from '@concordat/modules';
import {
  type Committee,
  type Digest,
  Epochs,
  type Genesis,
  purposeDigest,
  Reader,
  swarmId,
  Writer,
} from '@concordat/protocol';
import { type InitialState } from '@concordat/shared-state';

/** Returns an empty ledger that executes requests as the members of `committee` do. */
export function emptyLedger(
  genesis: Genesis,
  epochs: Epochs,
  committee: Committee,
  modules = STANDARD_MODULES,
): Ledger {
  const swarm = { hash: nativeHash, swarmId: swarmId(nativeHash, genesis) };
  const executionVerifier = createExecutionVerifier({ ...swarm, suite: signatureSuite(genesis.table.signatureScheme) });
  return new Ledger({ ...swarm, epochs, committee, executionVerifier, modules });
}

/** Returns a successor's ledger before its first sequence. A member restores the ledger's encoding and pages. */
export function genesisLedger(
  genesis: Genesis,
  { pages, revision, counters }: InitialState,
): Pick<Ledger, 'encode' | 'pages'> {
  const inheriting: Module = {
    ...sharedStateModule,
    create(context) {
      const machine = sharedStateModule.create(context);
      machine.restore(new Reader(counters), { version: pages, revision });
      return machine;
    },
  };
  const epochs = new Epochs(nativeHash, genesis.table);
  const modules = STANDARD_MODULES.map((module) => (module === sharedStateModule ? inheriting : module));
  return emptyLedger(genesis, epochs, epochs.newest, modules);
}

/** Encodes an initial state without its pages, to which the encoding refers by their root. */
export const encodeInitialState = ({ pages, revision, counters }: InitialState): Uint8Array =>
  new Writer().digest(pages.digest).u64(revision).raw(counters).bytes();

/** Decodes the output of `encodeInitialState`. Throws a LayoutError if it is truncated. */
export function decodeInitialState(bytes: Uint8Array): Omit<InitialState, 'pages'> & { readonly root: Digest } {
  const reader = new Reader(bytes);
  return { root: reader.digest(), revision: reader.u64(), counters: reader.raw(reader.left) };
}

/** Returns the digest of an encoded initial state, as a genesis contains it. */
export const initialStateDigest = (bytes: Uint8Array): Digest => purposeDigest(nativeHash, 'initial-state', bytes);
