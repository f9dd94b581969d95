import {
  Committee,
  concatBytes,
  createEpochTable,
  digestBytes,
  genesisToJson,
  nodeId,
  portableHash as hash,
  swarmId as swarmIdOf,
  toBase64Url,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { type ReadQuestion, statementBytes, statementContent } from '@concordat/shared-state';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { type CBORType, encodeCBOR } from '@levischuck/tiny-cbor';
import { type RegistrationResponseJSON, startAuthentication } from '@simplewebauthn/browser';
import { enrol, signIn } from './passkey';
import { type Server, serverWith } from './server';

jest.mock('./server');
jest.mock('@simplewebauthn/browser');

const ORIGIN = 'https://approve.example.com';
const MEMBERS = ['n0', 'n1', 'n2', 'n3'].map((name) => ({ nodeId: nodeId(name), key: seededSigner(name, 'EdDSA') }));
const table = createEpochTable({
  members: MEMBERS.map((each) => ({ nodeId: each.nodeId, publicKey: each.key.publicKey })),
});
const genesis = { swarm: 'test', random: ZERO_DIGEST, table };
const swarmId = swarmIdOf(hash, genesis);
const userHandle = toBase64Url(concatBytes(digestBytes(swarmId).subarray(0, 16), Uint8Array.of(1, 2)));
const alice = new SoftwarePasskey('n0', ORIGIN, seededSigner('alice'));
const bob = new SoftwarePasskey('n0', ORIGIN, seededSigner('bob', 'EdDSA'));

/** Installs a server that reports `passkey` as the user's, with the signatures of some members. */
function serve({ passkey = alice, signers = 3, swarm = 'test' } = {}): void {
  function read(question: ReadQuestion): object {
    const results = [{ clients: [passkey.admission('alice')] }];
    const content = statementContent(hash, [question], 1, [{ results, since: 0 }]);
    const bytes = statementBytes({ hash, swarmId, committee: new Committee(table, hash) }, content);
    const statements = MEMBERS.slice(0, signers).map((each) => ({
      ...content,
      node_id: each.nodeId,
      signature: toBase64Url(each.key.sign(bytes)),
    }));
    return { epoch: 0, revision: 1, results, statements };
  }
  const other = { id: passkey.id, name: 'n0/unsigned', genesis: genesisToJson({ ...genesis, swarm }) };
  const server = (name: string, question: ReadQuestion): Promise<object> =>
    Promise.resolve(name === 'read_as_approver' ? read(question) : other);
  jest.mocked(serverWith).mockReturnValue(server as Server);
}

function signInAsAlice(challenge = new Uint8Array(40)): ReturnType<typeof signIn> {
  const { authenticator_data: authenticatorData, client_data: clientDataJSON, signature } = alice.assert(challenge);
  const response = { authenticatorData, clientDataJSON, signature, userHandle };
  jest
    .mocked(startAuthentication)
    .mockResolvedValue({ id: 'AA', rawId: 'AA', type: 'public-key', clientExtensionResults: {}, response });
  return signIn({ options: { challenge: toBase64Url(challenge) } });
}

beforeAll(() => {
  Object.assign(globalThis, { location: new URL(ORIGIN) });
});

describe('signing in', () => {
  it('names the relying party', async () => {
    serve();
    await signInAsAlice();
    expect(jest.mocked(startAuthentication).mock.lastCall?.[0].optionsJSON.rpId).toBe('approve.example.com');
  });

  it('takes the name from a verified read', async () => {
    serve();
    expect(await signInAsAlice()).toMatchObject({ id: alice.id, name: 'n0/alice', swarmId });
  });

  it('rejects a read without the signatures of a quorum', async () => {
    serve({ signers: 2 });
    await expect(signInAsAlice()).rejects.toMatchObject({ problem: 'unverified' });
  });

  it('rejects the genesis of another swarm', async () => {
    serve({ swarm: 'other' });
    await expect(signInAsAlice()).rejects.toMatchObject({ problem: 'other_swarm' });
  });

  it('rejects the id of another passkey', async () => {
    serve({ passkey: bob });
    await expect(signInAsAlice()).rejects.toMatchObject({ problem: 'unverified' });
  });

  it('rejects a challenge that could be a vote', async () => {
    serve();
    await expect(signInAsAlice(new Uint8Array(32))).rejects.toMatchObject({ problem: 'unverified' });
  });
});

describe('enrolment', () => {
  const point = alice.signer.publicKey;
  const modulus = new Uint8Array(256).fill(0xab);
  const carol = new SoftwarePasskey('n0', ORIGIN, { ...alice.signer, algorithm: 'RS256', publicKey: modulus });
  const es256 = { 3: -7, '-2': point.slice(1, 33), '-3': point.slice(33) };

  function enrolKey(cose: Readonly<Record<string, CBORType>>): ReturnType<typeof enrol> {
    const key = encodeCBOR(new Map(Object.entries(cose).map(([label, value]) => [Number(label), value])));
    const extensions = encodeCBOR(new Map([['credProtect', 2]]));
    const data = concatBytes(new Uint8Array(53), Uint8Array.of(0, 2, 7, 7), key, extensions);
    const response = { attestationObject: toBase64Url(encodeCBOR(new Map([['authData', data]]))) };
    return enrol('invitation', { name: 'n0/alice', userHandle, credential: { response } as RegistrationResponseJSON });
  }

  it.each([
    ['ES256', alice, es256],
    ['EdDSA', bob, { 3: -8, '-2': bob.signer.publicKey }],
    ['RS256', carol, { 3: -257, '-1': concatBytes(Uint8Array.of(0), modulus) }],
  ])('computes the id of an %s credential without getPublicKey()', async (_, passkey, cose) => {
    serve({ passkey });
    expect((await enrolKey(cose)).id).toBe(passkey.id);
  });

  it('fails if the server has admitted another key', async () => {
    serve({ passkey: bob });
    await expect(enrolKey(es256)).rejects.toMatchObject({ problem: 'unverified' });
  });
});
