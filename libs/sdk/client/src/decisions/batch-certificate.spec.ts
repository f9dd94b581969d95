import { nativeHash } from '@concordat/crypto';
import { Epochs, toBase64Url } from '@concordat/protocol';
import { batchCertificate, verifyBatch, type BatchCertificate } from './batch-certificate';
import { Decided, primitives, type DecidedOptions } from '../testing/decided';
import { mutants, type Json } from '../testing/mutants';

/** Returns a decided batch, its certificate, and a function that verifies such a certificate. */
function certified(options: DecidedOptions = {}) {
  const decided = new Decided(options);
  const { committee, certificate, batch, genesis, swarmId } = decided;
  const epochs = new Epochs(nativeHash, genesis.table);
  const whole = batchCertificate(nativeHash, committee, certificate, options.isNull === true ? undefined : batch);
  const verify = (json: unknown) => verifyBatch(json, swarmId, epochs, primitives);
  const envelopes = batch.envelopes.map(({ bytes }) => toBase64Url(bytes));
  return { whole, verify, envelopes, batch: certificate.digest };
}
const overWire = (certificate: BatchCertificate): unknown => JSON.parse(JSON.stringify(certificate));

describe('creation and verification of the commit certificate of a batch', () => {
  const place = { holds: true, epoch: 0, sequence: 12, view: 3 };
  it.each([
    ['a PBFT batch', {}, 1_700_000_000_000, false],
    ['a HotStuff batch', { engine: 'hotstuff' }, 1_700_000_000_000, false],
    ['a batch with an aggregate signature', { certificateForm: 'bls-aggregate' }, 1_700_000_000_000, false],
    ['a batch that contains only audit log heads (Merkle roots)', { category: 'log_head' }, 1_700_000_000_000, true],
    ['an empty (no-op) batch', { isNull: true }, undefined, true],
  ] as const)('returns the log position and timestamp of %s', (_, options, time, isIdle) => {
    const { whole, verify, batch } = certified(options);
    expect(verify(overWire(whole))).toEqual({ ...place, batch, time, isIdle });
  });

  it('rejects any change to a field other than the signatures', () => {
    const { whole, verify } = certified();
    let tried = 0;
    for (const { path, value } of mutants(overWire({ ...whole, commits: [] }) as Json)) {
      if (path.includes('commits')) continue;
      const changed = { ...(value as object), commits: whole.commits };
      tried++;
      if (verify(changed).holds) throw new Error(`${path} makes no difference`);
    }
    expect(tried).toBeGreaterThan(1_000);
  });

  it.each([
    ['too few signers', { signers: [0, 1] }, /^commits: /],
    ['malformed audit log heads', { log_heads: ['AQ'] }, /^log_heads: /],
    [
      'the audit log heads of another batch',
      { log_heads: certified({ category: 'log_head' }).whole.log_heads },
      /^log_heads do not match/,
    ],
    ['an unknown field', { more: 1 }, 'more is not a known field'],
  ])('rejects a certificate with %s', (_, change, reason) => {
    const options = 'signers' in change ? { signers: change.signers } : {};
    const { whole, verify } = certified(options);
    const verdict = verify('signers' in change ? whole : { ...whole, ...change });
    expect(verdict.holds ? '' : verdict.reason).toMatch(reason);
  });
});

it("a batch's commit certificate is rejected if its list of audit log Merkle roots contains any other kind of request", () => {
  const { whole, verify, envelopes } = certified();
  expect(verify({ ...whole, log_heads: envelopes })).toMatchObject({
    reason: 'log_heads contain a request that is not a log head',
  });
});

it("a batch's commit certificate stays below 10 kB even if the batch contains 1 MB of audit log Merkle roots", () => {
  const { committee, certificate, batch } = new Decided({ category: 'log_head' });
  const [envelope] = batch.envelopes;
  if (envelope === undefined) throw new Error('the batch is empty');
  const lengthOf = (bytes: number): number => {
    const envelopes = Array.from({ length: Math.ceil(bytes / envelope.bytes.length) }, () => envelope);
    return JSON.stringify(batchCertificate(nativeHash, committee, certificate, { ...batch, envelopes })).length;
  };
  expect(lengthOf(100_000)).toBeGreaterThan(100_000);
  expect(lengthOf(1_000_000)).toBeLessThan(10_000);
});
