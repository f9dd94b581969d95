import { nativeHash } from '@concordat/crypto';
import { encodeEvidence } from '@concordat/evidence';
import { evidenceText } from './evidence-format';
import { evidenceFromJson } from './read-evidence';
import { primitives } from '../testing/decided';
import { EpochHistory } from '../testing/epoch-history';
import { at, contradiction, equivocation, history, jsonOf, OF } from '../testing/evidence';
import { countRejectedVariants } from '../testing/tampering';
import { verifyEvidence, verifyEvidenceBytes, verifyEvidenceText } from './verify-evidence';

/** These tests try every seventh change. verify-evidence.full.spec.ts tries all changes. */
const STRIDE = 7;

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
    expect(countRejectedVariants(json, verify, STRIDE)).toBeGreaterThan(1_000 / STRIDE);
  });
});

describe('verification of evidence that a member is Byzantine', () => {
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
