import { verifyDecision } from '../decisions/verify-decision';
import { primitives } from '../testing/decided';
import { EpochHistory } from '../testing/epoch-history';
import { countRejectedVariants } from '../testing/tampering';

const history = new EpochHistory();
const verify = (certificate: unknown, chain: unknown) =>
  verifyDecision(certificate, history.genesis, primitives, { chain });

describe('decision verification across epochs', () => {
  it('rejects every single modification of the epoch chain (the certificates of membership changes)', () => {
    const certificate = history.decision(3);
    expect(countRejectedVariants(history.chain(), (chain) => verify(certificate, chain))).toBeGreaterThan(5_000);
  });

  it('rejects every single modification of a decision certificate of a later epoch', () => {
    const chain = history.chain(0, 1);
    expect(countRejectedVariants(history.decision(1), (value) => verify(value, chain))).toBeGreaterThan(5_000);
  });
});
