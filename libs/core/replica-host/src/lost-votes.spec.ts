import { NOTHING_RECOVERED } from '@concordat/consensus';
import {
  Epochs,
  memberIndex,
  portableHash,
  sequence,
  type CheckpointCertificate,
  type CommitCertificate,
  type Signed,
} from '@concordat/protocol';
import { lostVotesError } from './lost-votes';
import { certificateFor, COMMITTEE } from './testing/messages';

interface Row {
  readonly vote?: object;
  readonly chain?: object;
  readonly stable?: number;
  readonly signer?: number;
}

const chain = { above: [{ view: 8 }, { view: 9 }] };

/** Compares the log of member 0 with a decision of sequence 5. */
function compare({ vote, stable = 0, signer = 0, ...more }: Row): string | undefined {
  const signatures = [{ sender: memberIndex(signer), signature: new Uint8Array(64) }];
  const certificate = { ...certificateFor(5), signatures, ...more } as CommitCertificate;
  const votes = {
    ...NOTHING_RECOVERED,
    votes: vote === undefined ? [] : [vote as Signed],
    stable: { sequence: stable } as CheckpointCertificate,
  };
  const log = { epochs: new Epochs(portableHash, COMMITTEE.table), committee: COMMITTEE, votes };
  return lostVotesError(log, memberIndex(0), [{ sequence: sequence(5), batch: undefined, certificate }])?.message;
}

describe('the comparison of the vote log with the decisions', () => {
  it.each<[string, Row]>([
    ['is empty', {}],
    ['ends with an earlier sequence', { vote: { kind: 'commit', view: 0, sequence: 4 } }],
    ['ends within a HotStuff chain', { vote: { kind: 'vote', view: 8, sequence: 6 }, chain }],
  ])('rejects a log that %s', (_, row) =>
    expect(compare(row)).toEqual(expect.stringContaining('lost its end: the stored decision 5')),
  );

  it.each<[string, Row]>([
    ['has the vote', { vote: { kind: 'commit', view: 0, sequence: 5 } }],
    ['has the vote in a NEW-VIEW', { vote: { kind: 'newView', view: 1, sequence: 0, entries: [{ sequence: 5 }] } }],
    ['has the HotStuff vote', { vote: { kind: 'vote', view: 9, sequence: 7 }, chain }],
    ['has a later stable checkpoint', { stable: 8 }],
    ['belongs to a member that did not sign', { signer: 1 }],
  ])('accepts a log that %s', (_, row) => expect(compare(row)).toBeUndefined());
});
