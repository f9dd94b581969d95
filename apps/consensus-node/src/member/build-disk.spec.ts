import { type ClientSigner, createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  asciiBytes,
  type Category,
  clientId,
  isRejection,
  millis,
  type Request,
  signDelegation,
  toBase64Url,
  withDelegation,
} from '@concordat/protocol';
import { delegationBytes, encodeStateRequest, type StateRequest } from '@concordat/shared-state';
import { FakeMember, OPERATOR } from '../testing/fake-member';

const suite = signatureSuite('ed25519');
const PUT = { op: 'put', key: 'a', value: '1' } as const;
const DELETE = { op: 'delete', key: 'a' } as const;

describe('a member whose disk is nearly full', () => {
  let member: FakeMember;
  beforeEach(() => {
    member = new FakeMember();
    member.decidesAtOnce = false;
    member.disk.isFull = true;
  });

  const signerOf = ({ privateKey } = suite.generate()) =>
    createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: member.swarmId });
  const request = (category: Category, value = asciiBytes('1')): Request => ({
    category,
    value,
    priority: 'normal',
    proposer: '',
    metadata: new Uint8Array(0),
    expiresAt: millis(member.now() + 5_000),
  });
  const state = (operation: StateRequest): Request => request('state', encodeStateRequest(operation));
  const codeOf = (outcome: object): string => (isRejection(outcome) ? outcome.code : 'accepted');
  const submit = async (requests: Request[], signer = signerOf()): Promise<string> =>
    codeOf(await member.gateway.submit(signer.signEnvelope({ firstNonce: 1n, requests }).bytes));

  it.each<[StateRequest, string]>([
    [PUT, 'disk_full'],
    [{ op: 'grant', ttl_ms: 5_000 }, 'disk_full'],
    [{ op: 'txn', then: [DELETE], else: [PUT] }, 'disk_full'],
    [{ op: 'txn', then: [DELETE] }, 'accepted'],
    [DELETE, 'accepted'],
    [{ op: 'get', key: 'a' }, 'accepted'],
    [{ op: 'renew', leases: [1] }, 'accepted'],
    [{ op: 'release', name: 'a', lease: 1 }, 'accepted'],
    [{ op: 'begin_votes', run_id: 'a'.repeat(32) }, 'accepted'],
    [{ op: 'tick' }, 'accepted'],
  ])('answers %j with %s, with and without a key', async (operation, expected) => {
    expect(await submit([state(operation)])).toBe(expected);
    expect(codeOf(await member.gateway.propose({ ...state(operation), timeoutMs: 5_000 }))).toBe(expected);
  });

  it.each(['general', 'system', 'ballot', 'log_head'] as const)(
    "rejects a client's arbitrary value in the category %s",
    async (category) => {
      expect(await submit([request(category)])).toBe('disk_full');
    },
  );

  it('rejects a new write that shares an envelope with a delete', async () => {
    expect(await submit([state(DELETE), state(PUT)])).toBe('disk_full');
  });

  it("accepts an operator's write, but not a delegation that was issued to another key", async () => {
    const operator = signerOf(OPERATOR);
    const session = signerOf();
    const signature = operator.sign(delegationBytes(member.swarmId, clientId(nativeHash, session.publicKey)));
    const delegated = [
      state({ ...PUT, as: { key: toBase64Url(operator.publicKey), signature: toBase64Url(signature) } }),
    ];
    expect(await submit([state(PUT)], operator)).toBe('accepted');
    expect(await submit(delegated, session)).toBe('accepted');
    expect(await submit(delegated)).toBe('disk_full');
  });

  it('accepts a proposal that a session key signs for an operator, and for no other client', async () => {
    const session = signerOf();
    const proposalOf = (client: ClientSigner) => {
      const as = signDelegation({ hash: nativeHash, swarmId: member.swarmId }, client, session.publicKey);
      const proposer = clientId(nativeHash, client.publicKey);
      return [{ ...request('general'), proposer, metadata: withDelegation(new Uint8Array(0), as) }];
    };
    expect(await submit(proposalOf(signerOf()), session)).toBe('disk_full');
    expect(await submit(proposalOf(signerOf(OPERATOR)))).toBe('disk_full');
    expect(await submit(proposalOf(signerOf(OPERATOR)), session)).toBe('accepted');
  });

  it('executes a write that it had accepted, and does not reject the retry of that write', async () => {
    const signer = signerOf();
    member.disk.isFull = false;
    await submit([request('general')], signer);
    member.disk.isFull = true;
    member.decide();
    expect(await submit([request('general')], signer)).toBe('accepted');
  });
});
