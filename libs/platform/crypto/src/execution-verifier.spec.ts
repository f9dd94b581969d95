import { encodeEvidence } from '@concordat/evidence';
import {
  createEpochTable,
  epoch,
  Epochs,
  memberIndex,
  nodeId,
  sequence,
  view,
  type EpochTable,
  type Member,
  type MessageKind,
  type NewView,
  type Signed,
} from '@concordat/protocol';
import { nativeHash } from './hash';
import { createExecutionVerifier } from './execution-verifier';
import { signatureSuite } from './signature-suite';
import { someDigest, TestSwarm } from './testing/swarm';

const swarm = new TestSwarm();
const suite = signatureSuite('ed25519');
const judge = createExecutionVerifier({ swarmId: swarm.id, hash: nativeHash, suite });
const { table } = swarm.committee;
const at = { view: 0, sequence: 1, digest: someDigest('batch') };
const [, LIAR, OTHER] = table.members as [Member, Member, Member];

/**
 * Returns evidence that n1, as leader of view 1, sent a NEW-VIEW that omits a prepared batch. The VIEW-CHANGE of n1
 * shows that the members in `senders` prepared that batch.
 */
function contradiction(senders: readonly number[]): Uint8Array {
  const prepared = { ...swarm.preparedCertificate([1], at), signatures: swarm.votes('prepare', senders, at) };
  const none = { view: view(1), sequence: sequence(0) };
  const part = swarm.signMessage(1, { kind: 'viewChange', ...none, stable: undefined, prepared: [prepared] });
  const viewChanges = [{ sender: memberIndex(1), digest: part.digest }];
  const newView = swarm.signMessage(1, { kind: 'newView', ...none, viewChanges, entries: [] }) as Signed<NewView>;
  return encodeEvidence({
    kind: 'contradictory-new-view',
    accused: memberIndex(1),
    newView,
    viewChanges: [part],
  });
}

/**
 * Returns the epochs as known to a verifier that is one epoch ahead of the test swarm. The additional epoch has 7
 * members.
 */
function furtherEpochs(): Epochs {
  const members = Array.from({ length: 7 }, (_, index) => {
    const publicKey = table.members[index]?.publicKey ?? suite.generate().publicKey;
    return { nodeId: nodeId(`n${String(index)}`), publicKey };
  });
  const grown = createEpochTable({ members, checkpointInterval: table.checkpointInterval });
  const next: EpochTable = { ...grown, epoch: epoch(1), baseSequence: sequence(24) };
  const epochs = new Epochs(nativeHash, table);
  epochs.add({ ...swarm.epochChange(), table: next });
  return epochs;
}

describe('verification of evidence that a member is Byzantine', () => {
  it.each([
    ["accepts evidence within the current epoch's size limits", [1, 2, 3], true],
    ["rejects evidence that fits only the next epoch's size limits", [1, 2, 3, 4, 5], false],
  ])('%s, whether or not the verifying member already knows later epochs', (_, senders, holds) => {
    const proof = contradiction(senders);
    for (const epochs of [new Epochs(nativeHash, table), furtherEpochs()])
      expect(judge.proves(epochs, epoch(0), proof, LIAR)).toBe(holds);
  });

  it('rejects evidence used against a member other than the accused', () => {
    expect(judge.proves(furtherEpochs(), epoch(0), contradiction([1, 2, 3]), OTHER)).toBe(false);
  });

  it('rejects evidence against a member whose key has since changed', () => {
    const { publicKey } = suite.generate();
    for (const current of [0, 1])
      expect(judge.proves(furtherEpochs(), epoch(current), contradiction([1, 2, 3]), { ...LIAR, publicKey })).toBe(
        false,
      );
  });

  it('accepts evidence only during the membership epoch in which the member misbehaved, or during the next epoch', () => {
    const epochs = furtherEpochs();
    const proof = contradiction([1, 2, 3]);
    expect([0, 1, 2].map((current) => judge.proves(epochs, epoch(current), proof, LIAR))).toEqual([true, true, false]);
  });
});

describe('equivocation evidence in HotStuff', () => {
  const linear = new TestSwarm('ed25519', 4, 'linear', 'hotstuff');
  const by = createExecutionVerifier({ swarmId: linear.id, hash: nativeHash, suite });
  const epochs = new Epochs(nativeHash, linear.committee.table);
  type Said = Parameters<TestSwarm['statement']>[2];

  /**
   * Returns evidence with two statements in the name of n1. They are signed by member `signer`, by default n1 itself.
   */
  const proofOf = (kinds: readonly [MessageKind, MessageKind], first: Said, second: Said, signer = 1): Uint8Array => {
    const signed = ([first, second] as const).map((said, index) => {
      const statement = linear.statement(kinds[index]!, 1, said);
      return { statement, signature: linear.member(signer).signStatement(statement) };
    });
    return encodeEvidence({
      kind: 'equivocation',
      accused: memberIndex(1),
      first: signed[0]!,
      second: signed[1]!,
    });
  };
  const proves = (proof: Uint8Array): boolean => by.proves(epochs, epoch(0), proof, linear.committee.table.members[1]!);
  const [a, b] = [someDigest('a'), someDigest('b')];
  const once = ['proposal', 'vote', 'timeout'] as const;

  it.each(once)(
    'is valid if one member signed two conflicting %s messages in one view, even for different block heights',
    (kind) => {
      expect(
        proves(proofOf([kind, kind], { view: 5, sequence: 9, digest: a }, { view: 5, sequence: 9, digest: b })),
      ).toBe(true);
      expect(
        proves(proofOf([kind, kind], { view: 5, sequence: 9, digest: a }, { view: 5, sequence: 10, digest: b })),
      ).toBe(true);
    },
  );

  it.each(once)('is invalid for %s messages in different views or with the same digest', (kind) => {
    const first = { view: 5, sequence: 9, digest: a };
    expect(proves(proofOf([kind, kind], first, { ...first, view: 6, digest: b }))).toBe(false);
    expect(proves(proofOf([kind, kind], first, { ...first, view: 6, sequence: 8, digest: b }))).toBe(false);
    expect(proves(proofOf([kind, kind], first, first))).toBe(false);
    expect(proves(proofOf([kind, kind], first, { ...first, sequence: 10 }))).toBe(false);
  });

  it('is invalid for two messages of different kinds', () => {
    for (const one of once)
      for (const two of once)
        if (one !== two)
          expect(
            proves(proofOf([one, two], { view: 5, sequence: 9, digest: a }, { view: 5, sequence: 9, digest: b })),
          ).toBe(false);
  });

  it.each(once)('is invalid if the %s messages were signed by a member other than the accused', (kind) =>
    expect(
      proves(proofOf([kind, kind], { view: 5, sequence: 9, digest: a }, { view: 5, sequence: 9, digest: b }, 2)),
    ).toBe(false),
  );

  it('is invalid if the two messages are merely informational, such as STATUS messages', () => {
    for (const kind of ['status', 'syncInfo', 'stable', 'decided'] as const)
      expect(proves(proofOf([kind, kind], { view: 5, digest: a }, { view: 5, digest: b }))).toBe(false);
  });

  it('is valid for conflicting CHECKPOINTs only at the same height', () => {
    const kinds = ['checkpoint', 'checkpoint'] as const;
    expect(proves(proofOf(kinds, { sequence: 8, digest: a }, { sequence: 8, digest: b }))).toBe(true);
    expect(proves(proofOf(kinds, { sequence: 8, digest: a }, { sequence: 16, digest: b }))).toBe(false);
  });
});
