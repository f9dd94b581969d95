import { dirname, join } from 'node:path';
import { type StableState } from '@concordat/consensus';
import { errorMessage, type Genesis, PREDECESSOR_SNAPSHOT, type Sequence } from '@concordat/protocol';
import { encodeInitialState, genesisLedger, initialStateFor, readSnapshot } from '@concordat/recovery';
import { type EpochStart } from '@concordat/replica-host';

/** The state with which a snapshot starts. Before the first stable checkpoint, it has no certificate. */
export type SnapshotBase = Pick<StableState, 'bytes' | 'pages'> & Partial<Pick<StableState, 'certificate'>>;

/** The start of a member, with the swarm's initial state while the member has no certified one. */
export interface InitialStart {
  readonly start: EpochStart;
  readonly initial: SnapshotBase | undefined;
}

/**
 * Gives a successor's member the initial state that the genesis names (Spec §7.13). The member needs the snapshot
 * until it has stored a state and a stable checkpoint. Throws if the snapshot is missing or is a different one.
 */
export function withInitialState(
  start: EpochStart,
  genesis: Genesis,
  settings: { readonly GENESIS_FILE: string; readonly SNAPSHOT_FILE: string },
): InitialStart {
  const { predecessor } = genesis;
  if (predecessor === undefined) return { start, initial: { bytes: new Uint8Array(0), pages: undefined } };
  const { recovered, committee } = start;
  const hasCheckpoint = recovered.stable !== undefined || committee.epoch > 0;
  if (recovered.state !== undefined && hasCheckpoint) return { start, initial: undefined };
  const file = settings.SNAPSHOT_FILE || join(dirname(settings.GENESIS_FILE), PREDECESSOR_SNAPSHOT);
  try {
    // The genesis has the digest of the result, so the length of the old swarm's epoch chain needs no limit.
    const snapshot = readSnapshot(file, { maxEpochAge: Infinity });
    const initial = initialStateFor(predecessor, snapshot);
    const { pages } = initial;
    const state = recovered.state ?? {
      sequence: 0 as Sequence,
      bytes: genesisLedger(genesis, initial).encode(),
      pages,
    };
    return {
      start: { ...start, recovered: { ...recovered, state } },
      initial: { bytes: encodeInitialState(initial), pages },
    };
  } catch (thrown) {
    throw new Error(
      `this swarm starts from a snapshot, but ${file} cannot be used: ${errorMessage(thrown)}. Set SNAPSHOT_FILE to the file that --from-snapshot named when the genesis was created`,
      { cause: thrown },
    );
  }
}
