import { ed25519 } from '@noble/curves/ed25519.js';
import { Committee, concatBytes, createEpochTable, digest, portableHash, type NodeId } from '@concordat/protocol';
import { createKeyInstance, KeyGeneration, makeDealing } from '@concordat/threshold';
import { ballotKeyOptions, readBallotKey, writeBallotKey } from './ballot-key';
import { castBy, filled, good, partsOfAll, sharedKey, termsOf } from './testing/ballot';
import { tallyResult, tallyVotes } from './tally';

const SWARM = digest('11'.repeat(32));
const seeds = [1, 2, 3, 4].map(filled);
const committeeOf = (keys: readonly Uint8Array[]): Committee => {
  const members = keys.map((publicKey, at) => ({ nodeId: `n${String(at)}` as NodeId, publicKey }));
  return new Committee(createEpochTable({ operators: [filled(9)], members }), portableHash);
};
const committee = committeeOf(seeds.map((seed) => ed25519.getPublicKey(seed)));

it('members use their Ed25519 keys to generate a threshold key that then decrypts the vote counts of a secret poll', () => {
  // Use only 8 proof rounds, for speed. That would make cheating easier, but no member cheats in this test.
  const instance = { ...good(createKeyInstance(good(ballotKeyOptions(SWARM, committee)))), rounds: 8 };
  const generation = new KeyGeneration(instance);
  for (const dealer of [4, 2]) good(generation.onDealing(dealer, makeDealing(instance, dealer, seeds[dealer - 1]!)));
  const key = generation.key()!;
  const shares = seeds.map((seed, at) =>
    good(generation.share(at + 1, ed25519.utils.getExtendedPublicKey(seed).scalar))!,
  );

  const terms = termsOf(key);
  const tally = tallyVotes(terms, digest('cd'.repeat(32)), [castBy(terms, 0, 1), castBy(terms, 1, 1)]);
  expect(tallyResult(key, tally, partsOfAll(key, shares, tally).slice(1))).toMatchObject({ counts: [0, 2] });

  expect(good(readBallotKey(committee, writeBallotKey(key)))).toMatchObject({
    threshold: 2,
    transcript: key.transcript,
  });
});

it("the decoder for a secret poll's public key accepts a valid encoding and rejects malformed ones", () => {
  const claimed = writeBallotKey(sharedKey().key);
  expect(writeBallotKey(good(readBallotKey(committee, claimed)))).toEqual(claimed);
  const { publicKey } = claimed;
  const others = [
    publicKey.slice(0, -32),
    publicKey.slice(0, -1),
    concatBytes(publicKey, filled(0)),
    concatBytes(filled(0), publicKey.slice(32)),
    publicKey.with(96, publicKey[96]! ^ 1),
  ];
  for (const other of others)
    expect(readBallotKey(committee, { ...claimed, publicKey: other })).toMatchObject({ code: 'bad_key' });
});

it("key generation for secret polls cannot start if a member's public key is a curve point of small order", () => {
  const keys = committee.table.members.map(({ publicKey }) => publicKey);
  const small = new Uint8Array(32);
  expect(ballotKeyOptions(SWARM, committeeOf(keys.with(1, small)))).toMatchObject({ refused: true, index: 2 });
});
