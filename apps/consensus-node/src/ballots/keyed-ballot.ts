import { type CastVote, type TallyParts } from '@concordat/ballots';
import { type BallotsView, type BallotView } from '@concordat/consensus';
import { nativeHash } from '@concordat/crypto';
import {
  type BallotCast,
  type Committee,
  type Digest,
  type Epochs,
  splitBallotKey,
  type SwarmKeyCertificate,
} from '@concordat/protocol';
import { type ClosedBallot } from '../worker/ballot-clerk';

/** A secret ballot that can be voted in, or could, with what stands around it in the log. */
export interface KeyedBallot {
  readonly view: BallotView;
  /** What votes are bound to. */
  readonly digest: Digest;
  /** Of the epoch whose members made the key. */
  readonly makers: Committee;
  readonly key: SwarmKeyCertificate;
  /** Of the epoch whose members sign the record. */
  readonly signers: Committee;
}

/** The ballot with its surroundings; undefined while it has no key, and for an open one, which never has any. */
export function keyedBallot(ballots: BallotsView, epochs: Epochs, view: BallotView): KeyedBallot | undefined {
  const { digest, keyEpoch, signedIn } = view;
  const [makers, signers] = [epochs.of(keyEpoch), epochs.of(signedIn)];
  const key = ballots.keyIn(keyEpoch)?.certificate;
  if (!view.isSecret || digest === undefined || makers === undefined || signers === undefined || key === undefined)
    return undefined;
  return { view, digest, makers, key, signers };
}

/** What votes of the ballot are judged by. */
export const termsOf = ({ view, digest, key }: KeyedBallot): ClosedBallot['terms'] => ({
  ballot: digest,
  choices: view.question.choices.length,
  publicKey: splitBallotKey(key.publicKey).publicKey,
});

/** A vote with the key of who stands at its place in the electorate. */
export const castVote = ({ view }: KeyedBallot, { voter, vote }: Omit<BallotCast, 'signature'>): CastVote => ({
  voter,
  vote,
  voterKey: view.question.voters[voter]?.key ?? new Uint8Array(0),
});

/** A closed ballot as plain data. */
export const closedBallot = (ballot: KeyedBallot): ClosedBallot => ({
  terms: termsOf(ballot),
  record: ballot.view.recordDigest(nativeHash),
  casts: ballot.view.casts.map((cast) => castVote(ballot, cast)),
  makers: ballot.makers.table,
  key: { publicKey: ballot.key.publicKey, transcript: ballot.key.transcript },
});

/** The parts of its decryption that members gave, by their places among the makers of the key, ascending. */
export const partsGiven = ({ view, makers, signers }: KeyedBallot): readonly TallyParts[] =>
  view.said
    .flatMap(({ sender, parts }): TallyParts[] => {
      const place = makers.indexOf(signers.member(sender)?.nodeId ?? '');
      return place === undefined || parts.length === 0 ? [] : [{ member: place + 1, parts }];
    })
    .sort((a, b) => a.member - b.member);
