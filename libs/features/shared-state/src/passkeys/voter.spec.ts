import { fromBase64Url, toBase64Url, type Digest } from '@concordat/protocol';
import * as fc from 'fast-check';
import { validateRequest } from '../read-request';
import { encodeStateRequest } from '../requests';
import { idOf, signedBy } from '../testing/bench';
import { ORIGIN, PasskeyBench } from '../testing/passkey-bench';
import { seededSigner, SoftwarePasskey, type AssertionChanges } from '../testing/software-passkey';
import type { SignedVote } from './types';

describe('a vote by a passkey', () => {
  it('counts like any other vote, also in a closed swarm and through another party', () => {
    const bench = new PasskeyBench();
    bench.vote(bench.ticket, 'bob');
    bench.run('operator', { op: 'set_access', closed: true });
    expect(bench.run('n3', bench.signed({ reason: 'checked' })).ticket).toMatchObject({
      state: 'granted',
      votes: [{ voter: idOf('bob') }, { voter: bench.alice.id, approve: true, reason: 'checked' }],
    });
  });

  it.each<[keyof SignedVote, unknown]>([
    ['ticket', 1],
    ['digest', '1'.repeat(64)],
    ['cost_max', 1],
    ['approve', false],
    ['reason', 'other'],
    ['revision', 1],
    ['voter', idOf('bob')],
  ])('is rejected if the passkey signed another value of %s', (field, value) => {
    const bench = new PasskeyBench();
    const { assertion } = bench.signed({ [field]: value });
    expect(bench.run('n0', { ...bench.signed(), assertion }).reason).toBe('assertion_for_other_vote');
  });

  it('is rejected if the passkey signed for another swarm', () => {
    const bench = new PasskeyBench();
    expect(bench.run('n0', bench.signed({}, {}, '1'.repeat(64) as Digest)).reason).toBe('assertion_for_other_vote');
  });

  it.each<[string, AssertionChanges, string]>([
    ['another origin', { clientData: { origin: 'https://evil.approve.example.com' } }, 'assertion_for_other_origin'],
    ['another port', { clientData: { origin: `${ORIGIN}:8443` } }, 'assertion_for_other_origin'],
    ['a frame', { clientData: { crossOrigin: true } }, 'assertion_for_other_origin'],
    ['a top origin', { clientData: { topOrigin: 'https://example.org' } }, 'assertion_for_other_origin'],
    ['another relying party', { relyingParty: 'example.com' }, 'assertion_for_other_origin'],
    ['no user verification', { flags: 0x01 }, 'user_not_verified'],
    ['no user presence', { flags: 0x04 }, 'user_not_verified'],
    ['the type of a registration', { clientData: { type: 'webauthn.create' } }, 'assertion_malformed'],
    ['missing credential data', { flags: 0x45 }, 'assertion_malformed'],
  ])('is rejected with %s', (_, changes, reason) => {
    const bench = new PasskeyBench();
    expect(bench.run('n0', bench.signed({}, changes))).toEqual({
      revision: bench.ticket,
      error: 'NOT_PERMITTED',
      reason,
      params: {},
    });
  });

  it('counts if the authenticator includes its credential', () => {
    const bench = new PasskeyBench();
    const vote = bench.signed({}, { flags: 0x45, extensions: new Uint8Array(200) });
    expect(bench.run('n0', vote).ticket?.votes).toHaveLength(1);
  });

  it('is rejected if another key signed it', () => {
    const bench = new PasskeyBench({ ...seededSigner('eve'), publicKey: seededSigner('alice').publicKey });
    expect(bench.run('n0', bench.signed()).reason).toBe('invalid_assertion_signature');
  });

  it('is rejected for a client that is no passkey', () => {
    const bench = new PasskeyBench();
    bench.admit('n0', 'bob');
    for (const name of ['bob', 'cat'])
      expect(bench.run('n0', bench.signed({ voter: idOf(name) })).reason).toBe('not_passkey');
  });

  it('is rejected when it is replayed', () => {
    const bench = new PasskeyBench();
    const vote = bench.signed();
    expect([bench.run('n0', vote).error, bench.run('n1', vote).reason]).toEqual([undefined, 'assertion_stale']);
    expect(bench.run('n0', bench.signed()).ticket?.votes).toHaveLength(1);
  });

  it('cannot be replayed after the halt that made it fail', () => {
    const bench = new PasskeyBench();
    const halt = { scope: 'agent', name: bench.alice.id } as const;
    bench.refusalsMayDrop = true;
    bench.run('operator', { op: 'halt', ...halt });
    const vote = bench.signed();
    expect(bench.run('n0', vote).error).toBe('HALTED');
    bench.run('operator', { op: 'resume', ...halt });
    expect(bench.run('agent', vote).reason).toBe('assertion_stale');
    expect(bench.run('n0', bench.signed({ approve: false })).ticket?.votes).toMatchObject([{ approve: false }]);
  });

  it('is rejected for a future revision, which would stay valid after its use', () => {
    const bench = new PasskeyBench();
    expect(bench.run('n0', bench.signed({ revision: bench.state.revision + 1 })).reason).toBe('assertion_stale');
  });

  it.each<[string, (bench: PasskeyBench) => unknown]>([
    ['revoked', (bench) => bench.run('n0', { op: 'revoke_client', id: bench.alice.id })],
    ['expired', (bench) => bench.run('n0', { ...bench.alice.admission('alice'), expires_at: bench.time })],
    ['departed', (bench) => bench.nextEpoch(['n1', 'n2', 'n3', 'n4'])],
  ])('is rejected if the passkey has the status %s', (status, end) => {
    const bench = new PasskeyBench();
    end(bench);
    expect(bench.run('n1', bench.signed()).reason).toBe(`client_${status}`);
  });

  it('reveals no ticket of a policy that does not list the passkey', () => {
    const bench = new PasskeyBench();
    bench.refusalsMayDrop = true;
    bench.policy();
    const { error, ticket } = bench.run('n0', bench.signed());
    expect([error, ticket]).toEqual(['UNKNOWN_TICKET', undefined]);
  });

  it('counts toward the work limit, and succeeds again in the next batch', () => {
    const bench = new PasskeyBench();
    const execute = bench.state.executorOf(signedBy('agent'), bench.time);
    const invalid = encodeStateRequest(bench.signed({}, { flags: 0 }));
    const results = Array.from({ length: 12 }, () => execute(invalid));
    expect(results.slice(-2)).toMatchObject([{ error: 'NOT_PERMITTED' }, { error: 'ENVELOPE_FULL' }]);
    bench.state.endBatch();
    expect(bench.run('agent', bench.signed()).error).toBeUndefined();
  });

  it('requires protocol 4', () => {
    expect(validateRequest(new PasskeyBench().signed(), 3)).toMatchObject({ params: { field: 'op' } });
  });

  const modulus = new Uint8Array(256).fill(0xc5);
  it.each([
    seededSigner('alice'),
    seededSigner('alice', 'EdDSA'),
    { algorithm: 'RS256' as const, publicKey: modulus, sign: () => new Uint8Array(256).fill(7) },
  ])('never makes execution throw or accept when its assertion is damaged ($algorithm)', async (signer) => {
    const bench = new PasskeyBench(signer);
    const vote = bench.signed();
    const before = bench.written;
    const reasons = new Set<unknown>();
    const damaged = fc.constantFrom('authenticator_data', 'client_data', 'signature').chain((field) => {
      const bytes = [...fromBase64Url(vote.assertion[field])];
      const at = fc.nat(bytes.length - 1);
      const altered = fc.oneof(
        fc.tuple(at, fc.nat(7)).map(([index, bit]) => bytes.with(index, (bytes[index] ?? 0) ^ (1 << bit))),
        fc.tuple(at, at, fc.uint8Array()).map(([index, cut, added]) => bytes.toSpliced(index, cut, ...added)),
        fc.nat(255).map((byte) => bytes.map(() => byte)),
        fc.oneof(fc.json(), fc.constant('['.repeat(768) + ']'.repeat(768))).map((text) => [...Buffer.from(text)]),
      );
      const encoded = altered.map((each) => toBase64Url(Uint8Array.from(each)));
      return fc
        .oneof({ arbitrary: encoded, weight: 9 }, { arbitrary: fc.stringMatching(/^[\w=-]*$/), weight: 1 })
        .filter((text) => text !== vote.assertion[field])
        .map((text) => ({ ...vote.assertion, [field]: text }));
    });
    for (const assertion of await fc.sample(damaged, { seed: 48, numRuns: 600 })) {
      const result = bench.state.executorOf(signedBy('agent'), bench.time)(encodeStateRequest({ ...vote, assertion }));
      reasons.add('reason' in result ? result.reason : 'accepted');
      bench.state.endBatch();
    }
    reasons.delete('user_not_verified');
    expect([...reasons].sort()).toEqual([
      'assertion_for_other_origin',
      'assertion_for_other_vote',
      'assertion_malformed',
      'invalid_assertion_signature',
      'not_base64url',
    ]);
    expect(bench.written).toBe(before);
  });
});

describe('the admission of a passkey', () => {
  const passkeyOf = (seed: string, party = 'n0', origin = ORIGIN) =>
    new SoftwarePasskey(party, origin, seededSigner(seed));

  it('uses up its invitation, even after a revocation', () => {
    const bench = new PasskeyBench();
    const { revision } = bench.state;
    const enrol = (seed: string, at = revision) =>
      bench.run('n0', { ...passkeyOf(seed).admission('dora'), invited_at: at }).reason;
    expect([enrol('first'), enrol('first'), enrol('second')]).toEqual([undefined, undefined, 'invitation_used']);
    bench.run('n0', { op: 'revoke_client', id: passkeyOf('first').id });
    expect([enrol('second'), enrol('second', bench.state.revision)]).toEqual(['invitation_used', undefined]);
  });

  it('cannot change the origin of a listed passkey', () => {
    const bench = new PasskeyBench();
    expect(bench.run('n0', passkeyOf('alice', 'n0', 'https://example.org').admission('alice')).reason).toBe(
      'name_taken',
    );
  });

  it('cannot be prevented by another party that admits the same key first', () => {
    const bench = new PasskeyBench();
    for (const party of ['n1', 'n0'])
      expect(bench.run(party, passkeyOf('dora', party).admission('dora')).error).toBeUndefined();
  });

  it('requires the role restricted', () => {
    const bench = new PasskeyBench();
    expect(bench.run('n0', { ...bench.alice.admission('alice'), role: 'reader' }).reason).toBe('passkey_role');
  });

  it('reveals no policy or budget until the operators list the passkey', () => {
    const bench = new PasskeyBench();
    const dora = passkeyOf('dora');
    bench.run('n0', dora.admission('dora'));
    expect(bench.state.resultFor(dora.id, { op: 'list_policies' }, 0)).toMatchObject({ policies: [] });
    expect(bench.state.resultFor(dora.id, { op: 'list_budgets' }, 0)).toMatchObject({ budgets: [] });
    expect(bench.state.resultFor(bench.alice.id, { op: 'list_budgets' }, 0)).toMatchObject({ budgets: [{}] });
  });

  it.each([
    ['ES256', 'is not on the curve', new Uint8Array(65).fill(4)],
    ['EdDSA', 'has a small order', new Uint8Array(32).with(0, 1)],
    ['EdDSA', 'is too short', new Uint8Array(31)],
    ['RS256', 'is too short', new Uint8Array(255).fill(255)],
    ['RS256', 'is padded', new Uint8Array(256).with(255, 15)],
    ['RS256', 'is too long', new Uint8Array(513).fill(255)],
  ] as const)('rejects an %s key that %s', (algorithm, _, publicKey) => {
    const dora = new SoftwarePasskey('n0', ORIGIN, { ...seededSigner('dora'), algorithm, publicKey });
    expect(new PasskeyBench().run('n0', dora.admission('dora')).reason).toBe('invalid_passkey');
  });
});
