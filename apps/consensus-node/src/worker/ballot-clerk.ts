import {
  type BallotRefusal,
  type BallotResult,
  type BallotTerms,
  type CastVote,
  decryptTally,
  isBallotRefusal,
  judgeVotes,
  readBallotKey,
  type Tally,
  type TallyKey,
  type TallyParts,
  tallyResult,
  tallyVotes,
} from '@concordat/ballots';
import { nativeHash } from '@concordat/crypto';
import { Committee, type Digest, type EpochTable, type SwarmKey, dropOldest } from '@concordat/protocol';
import { integerOf, isThresholdRefusal, KeyShare } from '@concordat/threshold';

/** A closed ballot as plain data: it goes to another thread. */
export interface ClosedBallot {
  readonly terms: BallotTerms;
  /** `ballotRecordDigest` of all casts. */
  readonly record: Digest;
  readonly casts: readonly CastVote[];
  /** Of the epoch whose members made the key. */
  readonly makers: EpochTable;
  /** As they claim it. */
  readonly key: SwarmKey;
}

/** A member's share of a ballot's key. */
export interface BallotShare {
  /** Its place among the makers, 1..n. */
  readonly member: number;
  /** Secret. */
  readonly share: Uint8Array;
}

/** What a ballot came to. */
export interface Count extends Pick<Tally, 'counted' | 'invalid'> {
  readonly result: BallotResult;
}

/** Tallies that are remembered: who gives its parts is soon asked for the result. */
const TALLIES_MAX = 4;

/** Judges and counts votes: milliseconds for each, so not where a member votes itself. */
export class BallotClerk {
  private readonly tallies = new Map<Digest, Tally>();

  /** Why a vote is invalid; undefined when it holds. */
  judge(terms: BallotTerms, cast: CastVote): BallotRefusal | undefined {
    return judgeVotes(terms, [cast]).find(isBallotRefusal);
  }

  /** This member's parts of the decryption of the sums, one for each choice. Throws for a share that is none of the key. */
  tally(ballot: ClosedBallot, { member, share }: BallotShare): readonly Uint8Array[] {
    const parts = decryptTally(keyOf(ballot), new KeyShare(member, integerOf(share)), this.tallyOf(ballot));
    if (isThresholdRefusal(parts)) throw new RangeError(parts.reason);
    return parts;
  }

  /** What the votes came to, by the parts that members gave. A refusal where too few of them hold. */
  count(ballot: ClosedBallot, offered: readonly TallyParts[]): Count | BallotRefusal {
    const tally = this.tallyOf(ballot);
    const result = tallyResult(keyOf(ballot), tally, offered);
    return isBallotRefusal(result) ? result : { counted: tally.counted, invalid: tally.invalid, result };
  }

  private tallyOf({ terms, record, casts }: ClosedBallot): Tally {
    const known = this.tallies.get(record);
    if (known !== undefined) return known;
    const tally = tallyVotes(terms, record, casts);
    this.tallies.set(record, tally);
    dropOldest(this.tallies, TALLIES_MAX);
    return tally;
  }
}

function keyOf({ makers, key }: ClosedBallot): TallyKey {
  const read = readBallotKey(new Committee(makers, nativeHash), key);
  if (isBallotRefusal(read)) throw new RangeError(read.reason);
  return read;
}
