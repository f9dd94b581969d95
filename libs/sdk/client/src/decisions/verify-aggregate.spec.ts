import type { EngineName } from '@concordat/protocol';
import type { ChainedDecision, CommittedDecision } from './decision-format';
import type { NamedAggregate } from './named-signatures';
import { Decided, primitives } from '../testing/decided';
import { verifyDecision, type DecisionVerdict } from './verify-decision';

const reasonOf = (verdict: DecisionVerdict): string => (verdict.holds ? 'holds' : verdict.reason);

describe.each<[EngineName, 'commits' | 'votes']>([
  ['pbft', 'commits'],
  ['hotstuff', 'votes'],
])('verification of a %s decision with a BLS aggregate signature', (engine, signed) => {
  const decided = new Decided({ engine, certificateForm: 'bls-aggregate' });
  const whole = decided.decision(0) as CommittedDecision & ChainedDecision;
  const aggregate = whole[signed] as NamedAggregate;
  const verify = (change: object, by = primitives): string =>
    reasonOf(verifyDecision({ ...whole, ...change }, decided.genesis, by));

  it('accepts a valid certificate and returns its signers', () =>
    expect(verifyDecision(whole, decided.genesis, primitives)).toMatchObject({
      holds: true,
      committed_by: ['n0', 'n1', 'n3'],
      weight: 3,
    }));

  const flipped = `${aggregate.signature.slice(0, 9)}${aggregate.signature[9] === 'A' ? 'B' : 'A'}${aggregate.signature.slice(10)}`;
  it.each<[string, object, RegExp]>([
    ['that lists a wrong signer', { ...aggregate, node_ids: ['n0', 'n1', 'n2'] }, /aggregate signature is invalid/],
    [
      'that lists an extra signer',
      { ...aggregate, node_ids: ['n0', 'n1', 'n2', 'n3'] },
      /aggregate signature is invalid/,
    ],
    [
      'with too few signers',
      { ...aggregate, node_ids: ['n0', 'n1'] },
      /the signers have a total weight of 2, which is below the quorum of 3/,
    ],
    ['that lists a signer twice', { ...aggregate, node_ids: ['n0', 'n1', 'n1'] }, /n1 appears twice/],
    ['that lists a non-member', { ...aggregate, node_ids: ['n0', 'n1', 'n9'] }, /n9 is not a member/],
    ['with a changed signature', { ...aggregate, signature: flipped }, /aggregate signature is invalid/],
    ['with an unknown field', { ...aggregate, more: 1 }, /more is not a known field/],
    ['with numbers as node ids', { ...aggregate, node_ids: [0, 1, 3] }, /node_ids\[0\] must be text/],
    ['that is a list', [], /the signatures must have the form 'bls-aggregate'|weight of 0/],
  ])('rejects an aggregate %s', (_, change, reason) => expect(verify({ [signed]: change })).toMatch(reason));

  it('fails with an explanation if the verifier has no BLS support', () => {
    const { verifyAggregate: _, ...without } = primitives;
    expect(verify({}, without)).toBe('the signatures are a BLS aggregate, which this verifier does not support');
  });
});
