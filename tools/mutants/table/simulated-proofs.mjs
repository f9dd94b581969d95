import { patch, test } from './build.mjs';

const VERIFIER = 'node/access/proof-verifier';
const REMEMBER = 'this.verified.set(bearer, true);';
const BEFORE_QUEUE = 'const { committee, load, swarmId } = this.member;';

/** Returns the patches that let the cache recognise a proof by one part. @param {string} part */
const cachedBy = (part) => [
  patch(VERIFIER, REMEMBER, `this.verified.set(${part}, true);`),
  patch(VERIFIER, BEFORE_QUEUE, `if (this.verified.has(${part})) return; ${BEFORE_QUEUE}`),
];

/** @type {[name: string, rule: string, patches: ReturnType<typeof patch>[]][]} */
const ROWS = [
  [
    'for-any-member',
    'A member accepts only a proof that names it.',
    [patch(VERIFIER, 'nodeId !== member.nodeId', 'false')],
  ],
  ['valid-at-expiry', 'A proof is invalid from its expiry on.', [patch(VERIFIER, 'leftMs > 0 && ', 'leftMs >= 0 && ')]],
  [
    'valid-for-years',
    'A proof expires within 15 minutes.',
    [patch(VERIFIER, ' && leftMs <= ACCESS_PROOF_MS.aheadMax', '')],
  ],
  [
    'cached-by-claim',
    'A verified claim does not make another signature valid.',
    cachedBy('proof.client + proof.expiresAt'),
  ],
  [
    'cached-by-signature',
    'A verified signature does not make another claim valid.',
    cachedBy('proof.signature.join()'),
  ],
  [
    'outlasts-client',
    'A valid proof of a revoked or expired client is refused.',
    [patch('node/access/member-access', 'refusalOf(now) ?? ', '')],
  ],
];

/** Mutants that show that the model test of access proofs can fail. */
export const SIMULATED_PROOFS = ROWS.map(([name, rule, patches]) => ({
  name: `simulated-proof-${name}`,
  section: '17.6',
  rule,
  patches,
  killers: [test('node/access/proof-model', 'responds to each access proof as the model does, in every tracked case')],
}));
