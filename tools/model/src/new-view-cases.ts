import { planNewView } from '@concordat/consensus';
import { testCommittee } from '@concordat/consensus/testing';
import { hasRequiredEntries } from '@concordat/evidence';
import {
  digest,
  invariant,
  memberIndex,
  NULL_DIGEST,
  sequence,
  view,
  ZERO_DIGEST,
  type LastVote,
  type NewViewEntry,
  type ViewChange,
} from '@concordat/protocol';

const COMMITTEE = testCommittee(4, { protocol: 3 });
const SEQUENCE = sequence(1);
/** A view above every view that one digit can express. */
const NEW_VIEW = view(10);
/** Both rules run after the signatures have been verified. */
const signature = new Uint8Array(0);

/** The entries of a NEW-VIEW for each digest of the model. Index 0 is NONE. */
const ENTRIES: readonly (readonly NewViewEntry[])[] = [
  [],
  ...[NULL_DIGEST, ...['a', 'b'].map((digit) => digest(digit.repeat(64)))].map((digest) => [
    { sequence: SEQUENCE, digest, signature },
  ]),
];

function entriesOf(modelDigest: number): readonly NewViewEntry[] {
  const entries = ENTRIES[modelDigest];
  invariant(entries !== undefined, 'each digest of the model must have an entry');
  return entries;
}

/** Decodes `digitsOf` in new-view-rule.pml. */
const claimsOf = (digits: number): LastVote[] =>
  entriesOf(digits % 10).map(({ digest }) => ({ view: view(Math.floor(digits / 10)), sequence: SEQUENCE, digest }));

/** The decoded VIEW-CHANGEs, by sender and digits. A few hundred of them make up all cases. */
const decoded: (ViewChange | undefined)[][] = [];

/** Decodes `printed` in new-view-rule.pml. */
function viewChangeOf(digits: number, sender: number): ViewChange | undefined {
  if (digits === -1) return undefined;
  const ofSender = (decoded[sender] ??= []);
  return (ofSender[digits] ??= {
    kind: 'viewChange',
    epoch: COMMITTEE.epoch,
    view: NEW_VIEW,
    sequence: sequence(0),
    digest: ZERO_DIGEST,
    sender: memberIndex(sender),
    stable: undefined,
    votes: claimsOf(Math.floor(digits / 100)),
    prepared: claimsOf(digits % 100).map((claim) => ({ leaderSignature: signature, signatures: [], ...claim })),
  });
}

const viewChangesOf = (reports: readonly number[]): ViewChange[] =>
  reports.map(viewChangeOf).filter((viewChange) => viewChange !== undefined);

/** Returns true if the engine plans exactly the entry that the model requires. */
export function engineAgrees(required: number, reports: readonly number[]): boolean {
  const { entries } = planNewView(viewChangesOf(reports), COMMITTEE);
  const expected = entriesOf(required);
  return (
    entries.length === expected.length &&
    entries.every((entry) => entry.sequence === SEQUENCE && entry.digest === expected[0]?.digest)
  );
}

/** Returns true if `evidence` accepts the entry that the model requires, and rejects every other one. */
export function evidenceAgrees(required: number, reports: readonly number[]): boolean {
  const viewChanges = viewChangesOf(reports);
  const expected = entriesOf(required);
  return ENTRIES.every((entries) => hasRequiredEntries(entries, viewChanges, COMMITTEE) === (entries === expected));
}
