import {
  asciiBytes,
  type Digest,
  type Epoch,
  Epochs,
  epochTableFromJson,
  type Hash,
  unlessThrown,
} from '@concordat/protocol';
import { type EpochChainJson, epochChangeFromJson } from './epoch-chain-format';
import type { EpochPin } from './epoch-pin';

/** Stores short texts that only this user can change. Both methods may throw. */
export interface EpochStore {
  read(name: string): string | undefined;
  write(name: string, record: string): void;
}

/**
 * The number of epochs that a record covers. The epoch before the newest is needed because its members sign key proofs
 * until the newest epoch has a checkpoint.
 */
export const RECORDED_EPOCHS = 2;

/**
 * Records the newest verified epoch of one swarm, as its number and a digest (Spec §14.9). A record has an effect only
 * if a member returns the tables that match the digest, so a damaged or outdated record is harmless.
 */
export class EpochCache {
  /** The epoch of the record that an earlier client left, or 0. */
  readonly epoch: number;
  private readonly name: string;
  private readonly found: string | undefined;
  private stored: string | undefined;

  constructor(
    private readonly store: EpochStore,
    private readonly hash: Hash,
    swarmId: Digest,
    pin: EpochPin | undefined,
  ) {
    // A chain that was verified without this pin may bypass the pinned table.
    this.name = this.digestOf([swarmId, pin?.epoch, pin?.tableHash]);
    this.found = unlessThrown(() => store.read(this.name));
    this.stored = this.found;
    const epoch = Number(/^\d{1,15}(?= )/.exec(this.found ?? '')?.[0]);
    this.epoch = epoch >= RECORDED_EPOCHS ? epoch : 0;
  }

  /** Returns the first two epochs of an unverified chain, if they are the recorded ones. */
  recognize(chain: unknown): Epochs | undefined {
    return unlessThrown(() => {
      const [previous, newest] = (chain as EpochChainJson).changes;
      const epochs = new Epochs(this.hash, epochTableFromJson(previous?.table));
      epochs.add(epochChangeFromJson(newest, epochs.newest));
      return this.recordOf(epochs) === this.found ? epochs : undefined;
    });
  }

  /** Records the newest of these verified epochs. */
  keep(epochs: Epochs): void {
    if (epochs.newest.epoch < RECORDED_EPOCHS) return;
    const record = this.recordOf(epochs);
    if (record === this.stored) return;
    this.stored = record;
    unlessThrown(() => this.store.write(this.name, record));
  }

  private recordOf(epochs: Epochs): string {
    const { epoch, hash } = epochs.newest;
    const previous = (epoch - 1) as Epoch;
    const start = epochs.changesAfter(previous, 1)[0]?.certificate;
    const covered = [this.name, epochs.of(previous)?.hash, hash, start?.sequence, start?.content.stateDigest];
    return `${epoch} ${this.digestOf(covered)}`;
  }

  private digestOf(parts: readonly (string | number | undefined)[]): string {
    return this.hash(asciiBytes(`concordat/1 epoch cache\n${parts.join(' ')}`)).toHex();
  }
}
