import { ballotKeyOptions, writeBallotKey } from '@concordat/ballots';
import { nativeBlsGroup, nativeHash } from '@concordat/crypto';
import {
  Committee,
  type Digest,
  type EpochTable,
  quorumByCount,
  SWARM_KEY_PURPOSE,
  type SwarmKey,
} from '@concordat/protocol';
import {
  blsGroup,
  type BlsPoint,
  createKeyInstance,
  encodeScalar,
  integerOf,
  isThresholdRefusal,
  type KeyDealing,
  KeyGeneration,
  type KeyInstance,
  type KeyInstanceOptions,
  makeDealing,
  type RistrettoPoint,
  type SharedKey,
  type ThresholdRefusal,
  type ThresholdRefusalCode,
} from '@concordat/threshold';

/** What a member makes its part of a key from. Plain data: it goes to another thread. */
export interface KeyWork {
  readonly use: KeyUse;
  readonly swarm: Digest;
  /** Of the epoch whose members share the key. */
  readonly table: EpochTable;
  /** This member's place, 1..n. */
  readonly self: number;
  /** Secret: of the key that its shares are encrypted to. */
  readonly decryptionSecret: Uint8Array;
  /** Secret: what its dealing is made from. */
  readonly dealerSeed: Uint8Array;
}

/** Why a dealing does not count. */
export interface BadDealing {
  readonly code: ThresholdRefusalCode;
  readonly reason: string;
}

/** The finished key as one member has it. */
export interface MadeKey extends SwarmKey {
  /** Public share of member i, 1..n, at i - 1. */
  readonly publicShares: readonly Uint8Array[];
  /** What the transcript binds besides. */
  readonly dealings: readonly KeyDealing[];
  /** Secret: this member's share; of the swarm's key, a private key for BLS of its own. */
  readonly share: Uint8Array;
}

/** What judging a dealing came to. */
export interface Judgement {
  readonly bad: BadDealing | undefined;
  /** Set once the key is made. */
  readonly made: MadeKey | undefined;
}

/** Where a member's part of the key is made: seconds of arithmetic, so not where it votes. */
export interface KeyMakerPort {
  /** This member's own dealing. */
  deal(): Promise<Uint8Array>;
  /** Judges the next dealing of the log; `dealer` is 1..n. */
  judge(dealer: number, dealing: Uint8Array): Promise<Judgement>;
  /** Ends it. What is being worked on is given up. */
  stop(): void;
}

const accepted = <V>(value: V | ThresholdRefusal): V => {
  if (isThresholdRefusal(value)) throw new RangeError(value.reason);
  return value;
};

/** How one sort of key is made, and what members claim of it. */
interface KeyRecipe<P> {
  readonly options: (swarm: Digest, committee: Committee) => KeyInstanceOptions<P> | ThresholdRefusal;
  readonly claimed: (key: SharedKey<P>) => SwarmKey;
}

/** The swarm's own key: t = Q signs. */
const SWARM: KeyRecipe<BlsPoint> = {
  options: (swarm, { table, hash, n, f }) => ({
    group: nativeBlsGroup,
    purpose: SWARM_KEY_PURPOSE,
    swarm,
    table: hash,
    faulty: f,
    threshold: quorumByCount(n, f),
    encryptionKeys: table.members.map(({ bls }) => bls?.publicKey ?? new Uint8Array(0)),
  }),
  claimed: ({ publicKey, transcript }) => ({ publicKey: blsGroup.encode(publicKey), transcript }),
};

/** The key of ballots: f + 1 decrypt. */
const BALLOTS: KeyRecipe<RistrettoPoint> = { options: ballotKeyOptions, claimed: writeBallotKey };

/** Which of the keys that members share. */
export type KeyUse = 'swarm' | 'ballots';

/** Turns checked options into an instance: tests take fewer rounds. */
export type InstanceMaker = <P>(options: KeyInstanceOptions<P>) => KeyInstance<P> | ThresholdRefusal;

/** Makes one member's part of one key. */
export class KeyMaker<P> {
  private readonly instance: KeyInstance<P>;
  private readonly generation: KeyGeneration<P>;

  /** Throws a RangeError for a table whose members cannot share a key. */
  constructor(
    private readonly work: KeyWork,
    private readonly recipe: KeyRecipe<P>,
    instanceOf: InstanceMaker,
  ) {
    const committee = new Committee(work.table, nativeHash);
    this.instance = accepted(instanceOf(accepted(recipe.options(work.swarm, committee))));
    this.generation = new KeyGeneration(this.instance);
  }

  /** See KeyMakerPort. */
  deal(): Uint8Array {
    return makeDealing(this.instance, this.work.self, this.work.dealerSeed);
  }

  /** See KeyMakerPort. */
  judge(dealer: number, dealing: Uint8Array): Judgement {
    const verdict = this.generation.onDealing(dealer, dealing);
    const bad = isThresholdRefusal(verdict) ? { code: verdict.code, reason: verdict.reason } : undefined;
    return { bad, made: this.made() };
  }

  private made(): MadeKey | undefined {
    const key = this.generation.key();
    if (key === undefined) return undefined;
    const share = this.generation.share(this.work.self, integerOf(this.work.decryptionSecret));
    if (share === undefined) return undefined;
    return {
      ...this.recipe.claimed(key),
      publicShares: this.instance.group.encodeAll(key.publicShares),
      dealings: key.dealings,
      share: encodeScalar(accepted(share).reveal()),
    };
  }
}

/** The maker of whichever key the work is for. Throws a RangeError for a table whose members cannot share it. */
export const createKeyMaker = (
  work: KeyWork,
  instanceOf: InstanceMaker = createKeyInstance,
): Pick<KeyMaker<unknown>, 'deal' | 'judge'> =>
  work.use === 'swarm' ? new KeyMaker(work, SWARM, instanceOf) : new KeyMaker(work, BALLOTS, instanceOf);
