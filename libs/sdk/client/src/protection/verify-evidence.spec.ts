import { nativeHash } from '@concordat/crypto';
import { encodeEvidence, type Evidence } from '@concordat/evidence';
import {
  digest,
  epoch,
  memberIndex,
  NULL_DIGEST,
  signMessage,
  sequence,
  view,
  type ContentOf,
  type DraftOf,
  type MessageKind,
  type PreparedCertificate,
  type Signed,
  type Statement,
} from '@concordat/protocol';
import { evidenceText, evidenceToJson, type EvidenceJson } from './evidence-format';
import { evidenceFromJson } from './read-evidence';
import { primitives } from '../testing/decided';
import { EpochHistory } from '../testing/epoch-history';
import { sampledMutants, type Json } from '../testing/mutants';
import { verifyEvidence, verifyEvidenceBytes, verifyEvidenceText } from './verify-evidence';

/** The quick test tries only every seventh change. */
const STRIDE = process.env['QUICK_TEST'] ? 7 : 1;

const history = new EpochHistory();
/** The epoch under test. In it, n1 has a rotated key, n4 has not yet joined, and no member is isolated. */
const OF = 1;
const committee = history.committee(OF);
const { baseSequence } = committee.table;

const sign = (statement: Statement): Uint8Array =>
  history.sign(statement, committee, committee.member(statement.sender)?.publicKey ?? new Uint8Array(0));
const sealed = <K extends MessageKind>(sender: number, draft: DraftOf<K>): Signed<ContentOf<K>> =>
  signMessage(
    { hash: nativeHash, epoch: epoch(OF), sender: memberIndex(sender), sign, nextNumber: () => 1n },
    draft,
  ) as Signed<ContentOf<K>>;
const signed = (kind: MessageKind, sender: number, at: { view: number; sequence: number; says: string }) => {
  const place = { view: view(at.view), sequence: sequence(at.sequence), digest: digest(at.says.repeat(64)) };
  const statement = { kind, epoch: epoch(OF), ...place, sender: memberIndex(sender) };
  return { statement, signature: sign(statement) };
};

const at = { view: 3, sequence: baseSequence + 5 };
const equivocation: Evidence = {
  kind: 'equivocation',
  accused: memberIndex(2),
  first: signed('commit', 2, { ...at, says: 'b' }),
  second: signed('commit', 2, { ...at, says: 'a' }),
};

/**
 * Returns evidence that n1, as leader of view 1, sent an invalid NEW-VIEW. The NEW-VIEW assigns the null batch to a
 * sequence, although n3's VIEW-CHANGE reports another batch as prepared at that sequence. That VIEW-CHANGE is also the
 * only one with a stable checkpoint.
 */
function contradiction(): Evidence {
  const place = { view: view(1), sequence: sequence(0) };
  const { certificate } = history.change(history.tables[2]!);
  const slot = { view: 0, sequence: certificate.sequence + 1, says: 'c' };
  const prepared: PreparedCertificate = {
    view: view(0),
    sequence: sequence(slot.sequence),
    digest: digest('c'.repeat(64)),
    leaderSignature: signed('prePrepare', 0, slot).signature,
    signatures: [1, 2].map((sender) => ({
      sender: memberIndex(sender),
      signature: signed('prepare', sender, slot).signature,
    })),
  };
  const parts = [0, 1, 3].map((sender) =>
    sealed<'viewChange'>(sender, {
      kind: 'viewChange',
      ...place,
      ...(sender === 3 ? { stable: certificate, prepared: [prepared] } : { stable: undefined, prepared: [] }),
    }),
  );
  const newView = sealed<'newView'>(1, {
    kind: 'newView',
    ...place,
    viewChanges: parts.map(({ sender, digest: named }) => ({ sender, digest: named })),
    entries: [{ sequence: sequence(slot.sequence), digest: NULL_DIGEST }],
  });
  return { kind: 'contradictory-new-view', accused: memberIndex(1), newView, viewChanges: parts };
}

const jsonOf = (evidence: Evidence): EvidenceJson => evidenceToJson(evidence, committee, history.swarmId);
const across = { chain: history.chain() };
const verify = (proof: unknown, by = across): ReturnType<typeof verifyEvidence> =>
  verifyEvidence(proof, history.genesis, primitives, by);

describe.each([
  ['equivocation', equivocation, { node_id: 'n2', message: 'commit', ...at }],
  ['a contradictory NEW-VIEW', contradiction(), { node_id: 'n1', message: 'newView', view: 1, sequence: 0 }],
])('evidence of %s', (_, evidence, place) => {
  const json = jsonOf(evidence);

  it('verifies with the same result as a JSON object, as text and as bytes', () => {
    const { swarmId, genesis } = history;
    const proof = { holds: true, swarm: 'test', swarm_id: swarmId, kind: evidence.kind, epoch: OF, ...place };
    expect(verify(json)).toEqual(proof);
    expect(verifyEvidenceText(evidenceText(json), genesis, primitives, across)).toEqual(proof);
    expect(verifyEvidenceBytes(encodeEvidence(evidence), genesis, primitives, across)).toEqual(proof);
  });

  it('encodes to the same bytes after a JSON round trip', () => {
    const read = evidenceFromJson(JSON.parse(evidenceText(json)), history.swarmId, history.epochs, nativeHash);
    expect(encodeEvidence(read)).toEqual(encodeEvidence(evidence));
  });

  it('is rejected after any change', () => {
    let tried = 0;
    for (const mutant of sampledMutants(json as unknown as Json, STRIDE)) {
      const verdict = verify(mutant.value);
      if (verdict.holds) throw new Error(`holds with ${mutant.path}`);
      if (verdict.reason === '') throw new Error(`no reason for ${mutant.path}`);
      tried++;
    }
    expect(tried).toBeGreaterThan(1_000 / STRIDE);
  }, 120_000);
});

describe('verifyEvidence', () => {
  const json = jsonOf(equivocation);
  const rows: readonly [string, () => unknown, string][] = [
    [
      'without the chain that leads to its epoch',
      () => verify(json, {} as typeof across),
      'epoch 1 is unknown to the verifier',
    ],
    [
      'under the genesis of another swarm',
      () => verifyEvidence(json, new EpochHistory('b').genesis, primitives),
      'swarm_id does not match the genesis',
    ],
    [
      'in an unknown format',
      () => verify({ ...json, format: 'concordat.evidence.v2' }),
      'format must be concordat.evidence.v1',
    ],
    ['of an unknown kind', () => verify({ ...json, kind: 'silence' }), 'kind must be equivocation or'],
    ['against a non-member', () => verify({ ...json, accused: 'n9' }), 'n9 is not a member of epoch 1'],
    ['that is null', () => verify(null), 'the input must be an object'],
    [
      'with a duplicate JSON key',
      () => verifyEvidenceText(evidenceText(json).replace('{', '{"epoch":0,'), history.genesis, primitives, across),
      'epoch appears twice',
    ],
  ];
  it.each(rows)('rejects evidence %s', (_, verdict, reason) =>
    expect(verdict()).toMatchObject({ holds: false, reason: expect.stringContaining(reason) as string }),
  );
});
