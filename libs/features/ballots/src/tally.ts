import { digestBytes, sumOf, type Digest } from '@concordat/protocol';
import {
  decryptPartially,
  hashToScalar,
  isThresholdRefusal,
  joinDecryptions,
  ristrettoGroup as group,
  verifyPartialDecryption,
  type Ciphertext,
  type KeyShare,
  type PartialDecryption,
  type RistrettoPoint,
  type ThresholdRefusal,
} from '@concordat/threshold';
import type { TallyKey } from './ballot-key';
import type { CheckedChoice } from './check-choice';
import { isBallotRefusal, refuse, type BallotRefusal } from './refusal';
import { validateVotes, keyOf, type BallotTerms, type CastVote } from './vote';

/** A vote that is excluded from the tally, with the reason. */
interface InvalidVote {
  readonly voter: number;
  readonly refusal: BallotRefusal;
}

/** The encrypted totals of a closed ballot. Members decrypt only these totals, never a single vote. */
export interface Tally {
  /** The number of valid votes. */
  readonly counted: number;
  readonly invalid: readonly InvalidVote[];
  /** For each choice, the encrypted number of votes for it. */
  readonly sums: readonly Ciphertext<RistrettoPoint>[];
}

/** One member's partial decryptions of a tally, one per choice. */
export interface TallyParts {
  /** The member's index, from 1 to n. */
  readonly member: number;
  readonly parts: readonly Uint8Array[];
}

/** The decrypted result of a secret ballot. */
export interface BallotResult {
  /** The number of votes for each choice. */
  readonly counts: readonly number[];
  /** The partial decryptions that prove the counts: exactly as many as the threshold, in ascending order of member. */
  readonly parts: readonly TallyParts[];
}

/**
 * Adds up the encrypted votes for each choice. Each sum starts with an encryption of 0 whose nonce is derived from the
 * digest `record`. Without that term, a sum would be unencrypted if there were no votes, or if the voters chose nonces
 * that cancel out.
 */
function sumsOf(terms: BallotTerms, record: Digest, votes: readonly CheckedChoice[]): Ciphertext<RistrettoPoint>[] {
  const key = keyOf(terms);
  return Array.from({ length: terms.choices }, (_, choice) => {
    const nonce = hashToScalar(group, 'tally', digestBytes(record), Uint8Array.of(choice));
    const blank = { ephemeral: group.scalePublic(group.base, nonce), body: group.scalePublic(key, nonce) };
    return votes.reduce<Ciphertext<RistrettoPoint>>((sum, vote) => {
      const { ephemeral = group.zero, body = group.zero } = vote[choice] ?? {};
      return { ephemeral: group.add(sum.ephemeral, ephemeral), body: group.add(sum.body, body) };
    }, blank);
  });
}

/** Verifies all votes of a closed ballot and adds up the valid ones. `record` is the ballot's `ballotRecordDigest`. */
export function tallyVotes(terms: BallotTerms, record: Digest, casts: readonly CastVote[]): Tally {
  const votes: CheckedChoice[] = [];
  const invalid: InvalidVote[] = [];
  for (const [at, verdict] of validateVotes(terms, casts).entries()) {
    if (isBallotRefusal(verdict)) invalid.push({ voter: casts[at]?.voter ?? at, refusal: verdict });
    else votes.push(verdict);
  }
  return { counted: votes.length, invalid, sums: sumsOf(terms, record, votes) };
}

/**
 * Computes a member's partial decryptions of a tally, one per choice. Returns a refusal if the share does not belong to
 * the key.
 */
export function decryptTally(
  key: TallyKey,
  share: KeyShare,
  { sums }: Tally,
): readonly Uint8Array[] | ThresholdRefusal {
  const parts: Uint8Array[] = [];
  for (const sum of sums) {
    const part = decryptPartially(key, share, sum);
    if (isThresholdRefusal(part)) return part;
    parts.push(part);
  }
  return parts;
}

type MemberPartials = readonly PartialDecryption<RistrettoPoint>[];

function openParts(key: TallyKey, { sums }: Tally, { member, parts }: TallyParts): MemberPartials | BallotRefusal {
  const who = `member ${String(member)}`;
  if (parts.length !== sums.length)
    return refuse(
      'bad_part',
      `${who} sent ${String(parts.length)} partial decryptions, but the ballot has ${String(sums.length)} choices`,
    );
  const partials: PartialDecryption<RistrettoPoint>[] = [];
  for (const [at, sum] of sums.entries()) {
    const partial = verifyPartialDecryption(key, sum, parts[at] ?? new Uint8Array(0));
    if (isThresholdRefusal(partial)) return refuse('bad_part', `${who}, choice ${String(at)}: ${partial.reason}`);
    if (partial.index !== member)
      return refuse(
        'bad_part',
        `${who} submitted a partial decryption that belongs to member ${String(partial.index)}`,
      );
    partials.push(partial);
  }
  return partials;
}

/** Verifies a member's partial decryptions. Returns undefined if they are valid. */
export function checkTallyParts(key: TallyKey, tally: Tally, parts: TallyParts): BallotRefusal | undefined {
  const opened = openParts(key, tally, parts);
  return isBallotRefusal(opened) ? opened : undefined;
}

/** Finds each point's discrete logarithm by trying 0 to `max`. Returns undefined if any point is outside that range. */
function countsOf(points: readonly RistrettoPoint[], max: number): readonly number[] | undefined {
  const counts = points.map(() => -1);
  let multiple = group.zero;
  for (let count = 0; count <= max; count++) {
    for (const [at, point] of points.entries()) if (group.equal(point, multiple)) counts[at] = count;
    multiple = group.add(multiple, group.base);
  }
  return counts.includes(-1) ? undefined : counts;
}

/**
 * Decrypts a tally from the members' partial decryptions, which must be sorted by member index. Invalid partial
 * decryptions are skipped, so a Byzantine member cannot block the result. Returns a refusal if fewer members than the
 * key's threshold supplied valid ones.
 */
export function tallyResult(key: TallyKey, tally: Tally, offered: readonly TallyParts[]): BallotResult | BallotRefusal {
  const used: { readonly parts: TallyParts; readonly partials: MemberPartials }[] = [];
  for (const parts of offered) {
    if (used.length === key.threshold) break;
    const partials = openParts(key, tally, parts);
    const isKnown = used.some((one) => one.parts.member === parts.member);
    if (!isBallotRefusal(partials) && !isKnown) used.push({ parts, partials });
  }
  if (used.length < key.threshold)
    return refuse(
      'too_few',
      `only ${String(used.length)} members sent valid partial decryptions, but ${String(key.threshold)} are needed`,
    );
  const points = tally.sums.map((sum, choice) =>
    joinDecryptions(
      group,
      sum,
      used.flatMap(({ partials }) => partials[choice] ?? []),
    ),
  );
  const counts = countsOf(points, tally.counted);
  if (counts === undefined || sumOf(counts) !== tally.counted)
    return refuse('no_result', `the decrypted counts do not add up to ${String(tally.counted)} votes`);
  return { counts, parts: used.map(({ parts }) => parts) };
}
