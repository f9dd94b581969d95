import 'reflect-metadata';
import { generateKeyPairSync, sign } from 'node:crypto';
import { ZERO_DIGEST } from '@concordat/protocol';
import { type PasskeySigner, type RegistrationChanges, seededSigner } from '@concordat/shared-state/testing';
import { CEREMONY_BYTES_MAX } from '../api/http-options';
import { ApproverScene, INVITATION_MS, ORIGIN, passkeyOf } from '../testing/approver-scene';
import { OPERATOR } from '../testing/fake-member';
import { REPEAT_MS } from './enrolment';
import './webauthn';

const alice = passkeyOf('alice');

let scene: ApproverScene;
beforeEach(async () => {
  scene = await new ApproverScene().start();
});
afterEach(async () => {
  jest.restoreAllMocks();
  await scene.stop();
});

const check = (invitation: string): Promise<string> => scene.code('invitation', { invitation, origin: ORIGIN });
const enrol = (request: object): Promise<string> => scene.code('enrol', request);

function rsaSigner(modulusLength: number): PasskeySigner {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength });
  const modulus = Buffer.from(publicKey.export({ format: 'jwk' }).n!, 'base64url');
  return { algorithm: 'RS256', publicKey: modulus, sign: (message) => sign('sha256', message, privateKey) };
}

describe('an invitation', () => {
  it.each([
    ['swarm', { swarmId: ZERO_DIGEST }],
    ['origin', { origin: 'https://other.example.com' }],
    ['member', { privateKey: OPERATOR.privateKey }],
  ])('is rejected if it is for another %s', async (_, scope) => {
    expect(await check(scene.invite('alice', 0, scope))).toBe('INVALID_INVITATION');
  });

  it('is rejected if any character is changed or missing', async () => {
    const token = scene.invite();
    for (let at = 0; at < token.length; at++)
      for (const rest of ['', `${token[at] === 'b' ? 'c' : 'b'}${token.slice(at + 1)}`])
        expect(await check(token.slice(0, at) + rest)).toBe('INVALID_INVITATION');
  });

  it('expires, also while the page is open', async () => {
    const token = scene.invite();
    scene.member.elapsedMs = INVITATION_MS - 1_000;
    const request = await scene.registration(alice, token);
    scene.member.elapsedMs = INVITATION_MS;
    expect([await check(token), await enrol(request)]).toEqual(['INVITATION_EXPIRED', 'INVITATION_EXPIRED']);
  });

  it('works once, even if its passkey is revoked', async () => {
    const second = await scene.registration(passkeyOf('second'));
    expect(await enrol(await scene.registration(alice))).toBe('OK');
    scene.execute('n1', { op: 'revoke_client', id: alice.id });
    expect([await check(scene.invite()), await enrol(second)]).toEqual(['INVITATION_USED', 'INVITATION_USED']);
    expect(await check(scene.invite('alice', scene.member.shared.view.revision))).toBe('OK');
  });

  it('is refused after its use before the credential is decoded', async () => {
    const costly = await scene.registration(alice, scene.invite(), { coseKey: Buffer.alloc(20_000, 0x81) });
    expect(await enrol(await scene.registration(alice))).toBe('OK');
    expect(await enrol(costly)).toBe('INVITATION_USED');
  });

  it('works once, even at a member that has not seen its use', async () => {
    const request = await scene.registration(passkeyOf('second'));
    scene.execute('n1', alice.admission('alice'));
    scene.execute('n1', { op: 'revoke_client', id: alice.id });
    jest.spyOn(scene.member.shared.view.clients, 'get').mockReturnValue(undefined);
    expect(await enrol(request)).toBe('INVITATION_USED');
  });

  it('admits one of two devices that use it at the same time', async () => {
    const requests = [await scene.registration(alice), await scene.registration(passkeyOf('second'))];
    const codes = await Promise.all(requests.map(enrol));
    expect(codes.filter((code) => code === 'OK')).toHaveLength(1);
    expect((await Promise.all(requests.map(enrol))).sort()).toEqual(['INVITATION_USED', 'OK']);
  });

  it('asks for a verified, discoverable passkey with a new user handle each time', async () => {
    const request = { invitation: scene.invite('a'.repeat(40)), origin: ORIGIN };
    const { options } = await scene.ask('invitation', request);
    expect(options).toMatchObject({
      rp: { id: 'approve.example.com' },
      authenticatorSelection: { residentKey: 'required', userVerification: 'required' },
    });
    const handle = Buffer.from(options.user.id, 'base64url');
    expect([handle.length, handle.toString('hex', 0, 16)]).toEqual([64, scene.member.swarmId.slice(0, 32)]);
    expect((await scene.ask('invitation', request)).options.user.id).not.toBe(options.user.id);
  });
});

describe('an enrolment', () => {
  it.each([seededSigner('a'), seededSigner('a', 'EdDSA'), rsaSigner(2048)])(
    'admits a key for $algorithm, which can then sign in',
    async (signer) => {
      const passkey = passkeyOf('', signer);
      const expected = { code: 'OK', id: passkey.id, name: 'n1/alice' };
      expect(await scene.ask('enrol', await scene.registration(passkey))).toMatchObject(expected);
      expect(await scene.ask('sign-in', await scene.assertion(passkey))).toMatchObject(expected);
    },
  );

  it('accepts the miscounted EdDSA key that some browsers send', async () => {
    const passkey = passkeyOf('', seededSigner('a', 'EdDSA'));
    const coseKey = Buffer.concat([
      Buffer.from('a301634f4b500327206745643235353139215820', 'hex'),
      passkey.signer.publicKey,
    ]);
    expect(await enrol(await scene.registration(passkey, scene.invite(), { coseKey }))).toBe('OK');
    expect(await scene.code('sign-in', await scene.assertion(passkey))).toBe('OK');
  });

  it.each<[string, RegistrationChanges]>([
    ['no user verification', { flags: 0x41 }],
    ['another origin', { clientData: { origin: 'https://other.example.com' } }],
    ['another relying party', { relyingParty: 'example.com' }],
    ['a frame', { clientData: { crossOrigin: true } }],
    ['another challenge', { clientData: { challenge: 'AAAA' } }],
    ['no challenge', { clientData: { challenge: null } }],
    ['a key without coordinates', { coseKey: Buffer.from('a10326', 'hex') }],
    ['an unsupported algorithm', { coseKey: Buffer.from('a1033822', 'hex') }],
    ['a list of four billion items', { coseKey: Buffer.from('9affffffff', 'hex') }],
    ['deeply nested lists', { coseKey: Buffer.alloc(20_000, 0x81) }],
  ])('is rejected with %s, and keeps the invitation', async (_, changes) => {
    expect(await enrol(await scene.registration(alice, scene.invite(), changes))).toBe('INVALID_PASSKEY');
    expect(await enrol(await scene.registration(alice))).toBe('OK');
  });

  it('is rejected with a short RSA key, or a request above the size limit', async () => {
    expect(await enrol(await scene.registration(passkeyOf('', rsaSigner(1024))))).toBe('INVALID_PASSKEY');
    expect(await check('a'.repeat(CEREMONY_BYTES_MAX))).toBe('PAYLOAD_TOO_LARGE');
  });

  it.each(['packed', 'tpm', 'android-key', 'apple', 'unknown'])(
    'ignores the certificates of the attestation format %s',
    async (format) => {
      const fetched = jest.spyOn(globalThis, 'fetch').mockRejectedValue(new Error('no network'));
      const statement = { alg: -7, sig: Uint8Array.of(1), x5c: [Uint8Array.of(2)] };
      expect(await enrol(await scene.registration(alice, scene.invite(), { format, statement }))).toBe('OK');
      expect(fetched).not.toHaveBeenCalled();
    },
  );

  it('can be repeated for ten minutes', async () => {
    const request = await scene.registration(alice);
    expect(await Promise.all([enrol(request), enrol(request)])).toEqual(['OK', 'OK']);
    scene.member.elapsedMs = REPEAT_MS - 1;
    expect(await enrol(request)).toBe('OK');
    scene.member.elapsedMs++;
    expect(await enrol(request)).toBe('INVITATION_USED');
  });

  it('can be repeated after it has failed without a quorum', async () => {
    const request = await scene.registration(alice);
    scene.member.reachable = [];
    expect(await enrol(request)).toBe('NO_QUORUM');
    scene.member.reachable = [0, 2, 3];
    expect(await enrol(request)).toBe('OK');
  });

  it('gives no session for a used invitation and the public key', async () => {
    const copy = await scene.registration(alice);
    expect(await enrol(await scene.registration(alice))).toBe('OK');
    expect(await enrol(copy)).toBe('INVITATION_USED');
  });

  it("gives no session for another approver's public key", async () => {
    scene.execute('n1', alice.admission('alice'));
    expect(await enrol(await scene.registration(alice, scene.invite('bob')))).toBe('INVALID_PASSKEY');
  });
});
