import {
  concatBytes,
  createEpochTable,
  epoch,
  LayoutError,
  memberIndex,
  nodeId,
  NULL_DIGEST,
  portableHash,
  Reader,
  signMessage,
  sequence,
  view,
  wireLimits,
  ZERO_DIGEST,
  type Draft,
  type NewView,
  type PreparedCertificate,
  type Signed,
  type Statement,
  type ViewChange,
} from '@concordat/protocol';
import type { ContradictoryNewView, Equivocation, Evidence } from './evidence';
import { decodeEvidence, encodeEvidence, type LimitsOfEpoch } from './evidence-codec';

const members = [1, 2, 3, 4].map((n) => ({
  nodeId: nodeId(`node-${String(n)}`),
  publicKey: new Uint8Array(32).fill(n),
  weight: 1,
}));
const TABLE = createEpochTable({ members });
/** The sequence after which epoch 1 starts. It is more than one window size later than the start of epoch 0. */
const BASE = 3 * TABLE.windowSize;
const LIMITS = [wireLimits(TABLE), wireLimits({ ...TABLE, epoch: epoch(1), baseSequence: sequence(BASE) })];
const limitsOf: LimitsOfEpoch = (of) => LIMITS[of];
const signature = new Uint8Array(64).fill(7);
const sealed = (sender: number, draft: Draft, inEpoch = 0): Signed =>
  signMessage(
    {
      hash: portableHash,
      epoch: epoch(inEpoch),
      sender: memberIndex(sender),
      sign: () => signature,
      nextNumber: () => 1n,
    },
    draft,
  );

const statement = (digest: Statement['digest']): Statement => ({
  kind: 'commit',
  epoch: epoch(0),
  view: view(3),
  sequence: sequence(9),
  digest,
  sender: memberIndex(2),
});
const equivocation: Equivocation = {
  kind: 'equivocation',
  accused: memberIndex(2),
  first: { statement: statement(ZERO_DIGEST), signature },
  second: { statement: statement(NULL_DIGEST), signature },
};
const viewChange = (
  sender: number,
  prepared: readonly PreparedCertificate[] = [],
  inEpoch?: number,
): Signed<ViewChange> => {
  const draft = { kind: 'viewChange', view: view(1), sequence: sequence(0), stable: undefined, prepared } as const;
  return sealed(sender, draft, inEpoch) as Signed<ViewChange>;
};
const parts = [0, 1, 2].map((sender) => viewChange(sender));
const contradiction: ContradictoryNewView = {
  kind: 'contradictory-new-view',
  accused: memberIndex(1),
  newView: sealed(1, {
    kind: 'newView',
    view: view(1),
    sequence: sequence(0),
    viewChanges: parts.map(({ sender, digest }) => ({ sender, digest })),
    entries: [{ sequence: sequence(1), digest: NULL_DIGEST }],
  }) as Signed<NewView>,
  viewChanges: parts,
};
/**
 * Returns evidence against a leader whose NEW-VIEW proposes no batches, although one of the VIEW-CHANGE messages that
 * it cites contains a prepared certificate.
 */
function contradictionIn(inEpoch: number, at: number): Evidence {
  const prepared = {
    view: view(0),
    sequence: sequence(at),
    digest: ZERO_DIGEST,
    leaderSignature: signature,
    signatures: [1, 2].map((sender) => ({ sender: memberIndex(sender), signature })),
  };
  const part = viewChange(0, [prepared], inEpoch);
  const viewChanges = [{ sender: part.sender, digest: part.digest }];
  const newView = sealed(
    1,
    { kind: 'newView', view: view(1), sequence: sequence(0), viewChanges, entries: [] },
    inEpoch,
  );
  return {
    kind: 'contradictory-new-view',
    accused: memberIndex(1),
    newView: newView as Signed<NewView>,
    viewChanges: [part],
  };
}

const read = (bytes: Uint8Array): Evidence => decodeEvidence(portableHash, new Reader(bytes), limitsOf);

describe('the encoding of evidence of Byzantine behaviour', () => {
  it.each([
    ['equivocation', equivocation],
    ['a contradictory NEW-VIEW', contradiction],
  ])('round-trips evidence of %s', (_, evidence) => {
    expect(read(encodeEvidence(evidence))).toEqual(evidence);
  });

  it('checks decoded sequence numbers against the valid range of the epoch that the evidence belongs to', () => {
    const later = contradictionIn(1, BASE + 1);
    expect(read(encodeEvidence(later))).toEqual(later);
    expect(() => read(encodeEvidence(contradictionIn(0, BASE + 1)))).toThrow(
      'are not in ascending order within the window',
    );
    expect(() => read(encodeEvidence(contradictionIn(2, BASE + 1)))).toThrow('a message of epoch 2');
  });

  it.each([
    ['equivocation', equivocation],
    ['a contradictory NEW-VIEW', contradiction],
  ])('rejects truncated evidence of %s', (_, evidence) => {
    const bytes = encodeEvidence(evidence);
    for (let length = 0; length < bytes.length; length++)
      expect(() => read(bytes.subarray(0, length))).toThrow(LayoutError);
  });

  it('produces the same bytes for any order of the messages', () => {
    const { first, second } = equivocation;
    expect(encodeEvidence({ ...equivocation, first: second, second: first })).toEqual(encodeEvidence(equivocation));
    const backwards = { ...contradiction, viewChanges: contradiction.viewChanges.toReversed() };
    expect(encodeEvidence(backwards)).toEqual(encodeEvidence(contradiction));
  });

  it('rejects unsorted or duplicate messages', () => {
    const bytes = encodeEvidence(equivocation);
    const half = (bytes.length - 1) / 2;
    const swapped = concatBytes(bytes.subarray(0, 1), bytes.subarray(1 + half), bytes.subarray(1, 1 + half));
    expect(() => read(swapped)).toThrow('the statements are not sorted by digest');
    const twice = { ...contradiction, viewChanges: [...parts.slice(0, 1), ...parts.slice(0, 1)] };
    expect(() => read(encodeEvidence(twice))).toThrow('the VIEW-CHANGEs are not sorted by sender');
  });

  it('rejects an unknown evidence kind', () => {
    expect(() => read(Uint8Array.of(9))).toThrow('unknown proof kind 9');
  });
});
