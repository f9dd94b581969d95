// Snapshots of the shared state, and the successors that start from them (Spec §7.12, §7.13).
export { encodeInitialState, genesisLedger } from './ledgers';
export {
  isSnapshotFile,
  peekSnapshot,
  readSnapshot,
  snapshotHead,
  snapshotRecords,
  type SnapshotSource,
} from './snapshot-file';
export { type Snapshot, SnapshotVerifier, type SnapshotTrust } from './snapshot-verifier';
export { initialStateFor, predecessorOf } from './successor';
