import {
  type AggregateSignature,
  type MemberIndex,
  type Sequence,
  type ShareAdder,
  type SharedStatement,
  type View,
  type VoteSignature,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { aggregateCommittee, testCommittee } from '../testing/fixtures';
import { Certifier, type CertifiableVote } from './certifier';

const SUM = Uint8Array.of(9);
/** One entry for each call of `add`, listing the senders of the shares in that call. */
let asked: string[] = [];
beforeEach(() => (asked = []));

/**
 * A fake function that aggregates signature shares. A share with value 1 is valid, and a share with value 0 is invalid.
 * Shares with value 2 simulate colluding members: their sum is valid only if there are exactly two of them.
 */
const add: ShareAdder = (
  _said: SharedStatement,
  shares: readonly VoteSignature[],
): AggregateSignature | MemberIndex[] => {
  const values = shares.map(({ signature }) => signature[0]);
  asked.push(shares.map(({ sender }) => sender).join(''));
  const colluding = values.filter((value) => value === 2).length;
  const bad = shares.filter(({ signature: [value] }) => value === 0 || (value === 2 && colluding !== 2));
  return bad.length === 0
    ? { signers: shares.map(({ sender }) => sender), signature: SUM }
    : bad.map(({ sender }) => sender);
};

/** Returns one vote per character of `shares`, with that value as its share. `-` means that the member did not vote. */
const votes = (shares: string): CertifiableVote[] =>
  Array.from(shares).flatMap((share, sender) =>
    share === '-'
      ? []
      : [
          {
            kind: 'commit',
            epoch: 0,
            view: 0 as View,
            sequence: 1 as Sequence,
            digest: ZERO_DIGEST,
            sender: sender as MemberIndex,
            signature: Uint8Array.of(sender),
            share: Uint8Array.of(Number(share)),
          } as unknown as CertifiableVote,
        ],
  );

const committee = testCommittee(7);
const summing = aggregateCommittee(7);
const certifier = (): Certifier => new Certifier(summing, add);
const told = (made: Certifier, shares: string): string => {
  const { signatures, spoiled } = made.certify(votes(shares));
  const signers = signatures !== undefined && 'signers' in signatures ? signatures.signers.join('') : 'none';
  return `${signers} spoiled ${spoiled.join('')}`;
};

it('without BLS aggregation, a member builds a certificate that lists the signatures of a quorum', () => {
  const list = new Certifier(committee, undefined);
  expect(list.certify(votes('1111---'))).toEqual({ signatures: undefined, spoiled: [] });
  expect(list.certify(votes('0-11111')).signatures).toEqual(
    [0, 2, 3, 4, 5, 6].map((sender) => ({ sender, signature: Uint8Array.of(sender) })),
  );
  expect(asked).toEqual([]);
});

it('the certificate builder throws if BLS aggregate certificates are configured without an aggregation function', () =>
  expect(() => new Certifier(summing, undefined)).toThrow('addShares must be provided'));

describe('aggregation of BLS signature shares', () => {
  it.each([
    ['does not run with less than a quorum of shares', '1111---', 'none spoiled ', []],
    ['combines a quorum of valid shares', '11111--', '01234 spoiled ', ['01234']],
    ['excludes an invalid share and combines the remaining quorum', '110111-', '01345 spoiled 2', ['012345', '01345']],
    ['fails when excluding an invalid share leaves less than a quorum', '11011--', 'none spoiled 2', ['01234']],
  ])('%s', (_, shares, outcome, sums) => {
    expect(told(certifier(), shares)).toBe(outcome);
    expect(asked).toEqual(sums);
  });

  it('verifies a share apart from the others if its sender has sent an invalid share before', () => {
    const made = certifier();
    told(made, '110111-');
    asked = [];
    expect(told(made, '110111-')).toBe('01345 spoiled 2');
    expect(asked).toEqual(['2', '01345']);
    asked = [];
    expect(told(made, '111111-')).toBe('012345 spoiled ');
    expect(asked).toEqual(['2', '012345']);
  });

  it('needs only one extra batch verification for valid shares from several members that previously sent invalid ones', () => {
    const made = certifier();
    told(made, '000000-');
    asked = [];
    expect(told(made, '111111-')).toBe('012345 spoiled ');
    expect(asked).toEqual(['012345', '012345']);
  });

  it('does not loop forever when colluding members send invalid shares whose errors cancel out in pairs', () => {
    const made = certifier();
    // Exactly two shares with value 2 give a valid aggregate. Three such shares give an invalid one, and all three
    // senders are reported.
    expect(told(made, '1221111')).toBe('0123456 spoiled ');
    expect(told(made, '2221111')).toBe('none spoiled 012');
  });
});
