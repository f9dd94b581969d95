import { primitives } from '../testing/decided';
import { contradiction, equivocation, history, jsonOf } from '../testing/evidence';
import { countRejectedVariants } from '../testing/tampering';
import { verifyEvidence } from './verify-evidence';

const across = { chain: history.chain() };
const verify = (proof: unknown) => verifyEvidence(proof, history.genesis, primitives, across);

it.each([
  ['equivocation', equivocation],
  ['a contradictory NEW-VIEW', contradiction()],
])('verifyEvidence rejects every single change to evidence of %s', (_, evidence) => {
  expect(countRejectedVariants(jsonOf(evidence), verify)).toBeGreaterThan(1_000);
});
