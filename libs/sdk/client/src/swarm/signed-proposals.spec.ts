import { createClientSigner, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import {
  clientId,
  JsonText,
  METADATA_BYTES_MAX,
  millis,
  proposalId,
  signDelegation,
  swarmId,
  utf8Bytes,
  withDelegation,
} from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { verifyDecision } from '../decisions/verify-decision';
import { DecidingLink } from '../testing/deciding-link';
import { settled } from '../testing/fake-time';
import { SwarmClient } from './swarm-client';

const { genesis } = DecidingLink;
const suite = signatureSuite('ed25519');
const primitives = verifierPrimitives('ed25519');
const SWARM = { hash: nativeHash, swarmId: swarmId(nativeHash, genesis) };
const newSigner = () => createClientSigner({ suite, privateKey: suite.generate().privateKey, ...SWARM });
const signer = newSigner();
const ID = clientId(nativeHash, signer.publicKey);

let link: DecidingLink;
beforeEach(() => {
  jest.useFakeTimers();
  link = new DecidingLink();
});
afterEach(() => jest.useRealTimers());

const replica = (isKeyShared = true) =>
  new SwarmClient({ link, trust: { genesis, primitives, signer, createSession: newSigner, isKeyShared } });
const signerOf = ({ proposalId: id }: { readonly proposalId: string }) => id.split(':')[0];
const verified = (certificate: unknown) => verifyDecision(certificate, genesis, primitives);

it('clients that share a key sign with separate session keys, and their certificates name the shared key', async () => {
  const [first, second] = [replica(), replica()];
  const decisions = await settled(Promise.all([first.decide(1), first.decide(2), second.decide(3)]));
  expect(new Set([ID, ...decisions.map(signerOf)]).size).toBe(3);
  for (const { certificate } of decisions) {
    expect(verified(certificate)).toMatchObject({ holds: true, proposer: ID, signed_by: { kind: 'client', id: ID } });
    expect(verified(certificate)).not.toHaveProperty('metadata');
  }
});

it("a verifier returns the proposer's own metadata for every request of a delegated envelope", async () => {
  const client = replica();
  const texts = ['{ "price": 1.50 }', '{"$as":"a.b"}', '{}'];
  const deciding = texts.map((text) => client.decide(0, { metadata: new JsonText(text) as never }));
  const verdicts = (await settled(Promise.all(deciding))).map(({ certificate }) => verified(certificate));
  expect(verdicts).toMatchObject(texts.map((text) => ({ metadata_text: text })));
  expect(link.batches).toHaveLength(1);
});

it.each([
  ['a generated key', false, {}],
  ['a membership change', true, { category: 'system' }],
  ['metadata that leaves no room', true, { metadata: { a: 'a'.repeat(METADATA_BYTES_MAX - 8) } }],
] as const)("the client's own key signs in the case of %s", async (_, isKeyShared, options) => {
  expect(signerOf(await settled(replica(isKeyShared).decide(1, options)))).toBe(ID);
});

it('a value is not signed again after a rejection, because members could then decide both envelopes', async () => {
  const ask = jest.spyOn(link, 'ask');
  link.faults.push(new RefusedRequest(409, 'NONCE_USED', 'the nonces are already used'));
  await expect(settled(replica().decide('pay', { timeoutMs: 1_000 }))).rejects.toThrow('NONCE_USED');
  const envelopes = ask.mock.calls.filter(([name]) => name === 'submit').map(([, { envelope }]) => String(envelope));
  expect(new Set(envelopes).size).toBe(1);
});

it('a session key signs with a new deadline and the same nonce if the clock is behind', async () => {
  const client = replica();
  link.time = Date.now();
  const first = await settled(client.decide('first'));
  link.time += 60_000;
  link.timeDecidedIn = (await settled(replica(false).decide('later', { timeoutMs: 100_000 }))).proposalId;
  link.faults.push(new RefusedRequest(400, 'INVALID_FIELD', 'deadline 1 must be in (2, 3]'));
  const { proposalId: id, certificate } = await settled(client.decide('renewed'));
  expect(id).toBe(first.proposalId.replace(/\d+$/, (nonce) => String(BigInt(nonce) + 1n)));
  expect(verified(certificate)).toMatchObject({ signed_by: { id: ID } });
});

it.each([
  ['has the signature of another key', { ...newSigner(), publicKey: signer.publicKey }],
  ['is from another key than the proposer', newSigner()],
])('a verifier names the session key if the delegation %s', async (_, client) => {
  const session = newSigner();
  const metadata = withDelegation(new Uint8Array(0), signDelegation(SWARM, client, session.publicKey));
  const request = { category: 'general', priority: 'normal', proposer: ID, expiresAt: millis(9), metadata } as const;
  const envelope = session.signEnvelope({ firstNonce: 1n, requests: [{ ...request, value: utf8Bytes('1') }] });
  await link.ask('submit', { envelope: envelope.bytes }, { timeoutMs: 1 });
  expect(verified(link.answers.get(proposalId(envelope, 0))?.['certificate'])).toMatchObject({
    signed_by: { id: clientId(nativeHash, session.publicKey) },
  });
});
