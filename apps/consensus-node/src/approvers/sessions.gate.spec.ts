import 'reflect-metadata';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { operationsOf } from '@concordat/api';
import { nativeHash } from '@concordat/crypto';
import { accessBytes, clientId, encodeAccessProof, ZERO_DIGEST } from '@concordat/protocol';
import { EVERYBODY } from '@concordat/service';
import { encodeStateRequest, type SignedVote, type StateRequest, type Ticket } from '@concordat/shared-state';
import { type AssertionChanges, seededSigner } from '@concordat/shared-state/testing';
import { MemberAccess } from '../access/member-access';
import { orderState } from '../api/order-state';
import { ApproverScene, ORIGIN, passkeyOf } from '../testing/approver-scene';
import { OPERATOR } from '../testing/fake-member';
import { createUserHandle } from './ceremony';
import { SESSION_MS } from './sessions';
import { CHALLENGE_MS } from './sign-in';
import './webauthn';

// Members sign with the same algorithm, so this key could also sign a proof.
const alice = passkeyOf('', seededSigner('alice', 'EdDSA'));
const stranger = passkeyOf('', seededSigner('stranger', 'EdDSA'));

let scene: ApproverScene;
let session: string;
beforeEach(async () => {
  scene = await new ApproverScene().start();
  ({ session } = await scene.ask('enrol', await scene.registration(alice)));
});
afterEach(() => scene.stop());

const signIn = (request: object): Promise<string> => scene.code('sign-in', request);
const use = (bearer = session): Promise<string> => scene.code('trust', undefined, bearer);

describe('signing in', () => {
  it('works once for each challenge, also at the same time', async () => {
    const request = await scene.assertion(alice);
    expect((await Promise.all([signIn(request), signIn(request)])).sort()).toEqual(['CHALLENGE_EXPIRED', 'OK']);
    expect(await signIn(await scene.assertion(alice))).toBe('OK');
    expect(await signIn(request)).toBe('CHALLENGE_EXPIRED');
  });

  it('fails when the challenge has expired', async () => {
    const request = await scene.assertion(alice);
    scene.member.elapsedMs = CHALLENGE_MS;
    expect(await signIn(request)).toBe('CHALLENGE_EXPIRED');
  });

  it("fails with another key, which does not use up the approver's challenge", async () => {
    const request = await scene.assertion(alice);
    expect(await signIn(await scene.assertion(stranger))).toBe('INVALID_PASSKEY');
    expect(await signIn(request)).toBe('OK');
  });

  it.each<[string, AssertionChanges]>([
    ['without user verification', { flags: 0x01 }],
    ['at another origin', { clientData: { origin: `${ORIGIN}:8443` } }],
    ['in a frame', { clientData: { crossOrigin: true } }],
  ])('fails %s', async (_, changes) => {
    expect(await signIn(await scene.assertion(alice, changes))).toBe('INVALID_PASSKEY');
  });

  it('fails with a handle that names no passkey of this swarm', async () => {
    scene.admit('n1/own');
    const names = ['own', 'nobody', 'ä', ''].map((name) => createUserHandle(scene.member.swarmId, name));
    for (scene.handle of [null, '', createUserHandle(ZERO_DIGEST, 'alice'), ...names])
      expect(await signIn(await scene.assertion(alice))).toBe('INVALID_PASSKEY');
  });

  it('accepts as much authenticator data as a vote, and no more', async () => {
    const withBytes = async (total: number): Promise<string> => {
      const extensions = Buffer.alloc(total - 37);
      // A CBOR map with one byte string.
      extensions.write('a1617859', 'hex');
      extensions.writeUInt16BE(extensions.length - 6, 4);
      return signIn(await scene.assertion(alice, { flags: 0x85, extensions }));
    };
    expect([await withBytes(1_537), await withBytes(1_536)]).toEqual(['INVALID_FIELD', 'OK']);
  });

  it('ignores the counter, which differs between synchronized devices', async () => {
    for (const counter of [9, 3, 0]) expect(await signIn(await scene.assertion(alice, { counter }))).toBe('OK');
  });

  it('waits until a restarted member has caught up', () => {
    scene.member.reachable = [];
    expect(() => new MemberAccess(scene.member, EVERYBODY, scene.changes).byPasskey(alice.id)).toThrow('caught up');
  });

  it('cannot be replaced by a proof or a token', async () => {
    const { member, changes } = scene;
    const claim = { client: alice.id, nodeId: 'n1', expiresAt: member.clock() + 1_000 };
    const signature = alice.signer.sign(accessBytes(member.swarmId, claim));
    expect(await scene.call(encodeAccessProof({ ...claim, signature }))).toMatch(/^UNAUTHENTICATED: a passkey/);
    const tokens = { who: () => ({ name: 'alice', role: 'proposer', tokenOf: alice.id }) as const };
    await expect(new MemberAccess(member, tokens, changes).who('Bearer token')).rejects.toThrow('a passkey');
  });
});

describe('a session', () => {
  it('ends after 30 minutes', async () => {
    scene.member.elapsedMs = SESSION_MS - 1;
    expect(await use()).toBe('OK');
    scene.member.elapsedMs++;
    expect(await use()).toBe('SESSION_ENDED');
    expect(await use((await scene.ask('sign-in', await scene.assertion(alice))).session)).toBe('OK');
  });

  it('ends with a revocation that is not ordered yet', async () => {
    await scene.queue({ 1: { op: 'revoke_client', id: alice.id } });
    expect([await use(), await signIn(await scene.assertion(alice))]).toEqual(['ACCESS_ENDED', 'ACCESS_ENDED']);
  });

  it('is the only credential for its routes, and works for no others', async () => {
    scene.admit('n1/agent', { role: 'restricted' });
    const challenge = Buffer.from((await scene.ask('challenge', {})).options.challenge, 'base64url').toString();
    for (const bearer of ['', 'secret', scene.proof('n1/agent'), challenge, `${session}9`])
      expect(await use(bearer)).toBe('SESSION_ENDED');
    expect(await scene.call(session)).toMatch(/^UNAUTHENTICATED/);
    await expect(scene.socket(session)).rejects.toThrow('401');
  });
});

describe('an approver', () => {
  const operator = clientId(nativeHash, OPERATOR.publicKey);
  let own: Ticket;
  let hidden: Ticket;

  async function ticketFor(kind: string, id: string): Promise<Ticket> {
    const { state } = scene.member.sharing;
    const by = { signer: { kind: 'client', publicKey: OPERATOR.publicKey }, signerKey: `c:${operator}` } as const;
    const terms = { rule: 1, approvers: [{ id }], executors: [operator], budget: kind };
    const requests: StateRequest[] = [
      { op: 'set_budget', name: kind, limit: 10 },
      { op: 'set_policy', name: kind, kinds: [kind], requesters: 'anybody', ...terms },
    ];
    for (const request of requests)
      expect(state.executorOf(by, Date.now())(encodeStateRequest(request))).not.toHaveProperty('error');
    state.endBatch();
    return (await orderState(scene.member, 'ask', { kind, key: 'k', arguments: '{}', cost_max: 1 })).ticket;
  }

  function voteOn({ id, digest }: Ticket, changed: Partial<SignedVote> = {}): object {
    const { swarmId, shared } = scene.member;
    const fields = { ticket: id, digest, cost_max: 1, approve: true, revision: shared.view.revision };
    return { ...alice.vote(swarmId, fields), ...changed, op: undefined };
  }

  beforeEach(async () => {
    own = await ticketFor('pay', alice.id);
    hidden = await ticketFor('wire', operator);
  });

  it('reads only her own tickets and budgets', async () => {
    const list = (reader?: string): Promise<object> =>
      scene.ask(`read/${ZERO_DIGEST}`, { reads: [{ op: 'list_tickets' }], reader }, session);
    expect(await list(alice.id)).toMatchObject({ results: [{ tickets: [{ id: own.id }] }] });
    for (const reader of [undefined, operator]) expect(await list(reader)).toMatchObject({ code: 'FORBIDDEN' });
    expect(await scene.ask('budgets', undefined, session)).toMatchObject({ budgets: [{ name: 'pay' }] });
  });

  it('gets only a valid, unused vote on her own ticket ordered', async () => {
    const executed = jest.spyOn(scene.member.sharing, 'execute');
    const valid = voteOn(own);
    const codes: string[] = [];
    for (const vote of [
      voteOn(own, { approve: false }),
      voteOn(own, { voter: operator }),
      voteOn(hidden),
      valid,
      valid,
    ])
      codes.push(await scene.code('vote', vote, session));
    expect(codes).toEqual(['INVALID_PASSKEY', 'FORBIDDEN', 'UNKNOWN_TICKET', 'OK', 'STALE_APPROVAL']);
    expect(executed).toHaveBeenCalledTimes(1);
  });
});

describe("the approvers' page", () => {
  it('is served without a token, and cannot be framed', async () => {
    writeFileSync(join(scene.pageFolder, 'index.html'), 'page');
    const { body, headers } = await scene.app.inject({ url: '/approve?from=chat' });
    expect(body).toBe('page');
    expect(headers['content-security-policy']).toMatch(/script-src 'self';.*frame-ancestors 'none'/);
    for (const name of ['tokens.json', '..%2Findex.html'])
      expect((await scene.app.inject({ url: `/approve/${name}` })).statusCode).toBe(404);
  });

  it('has all its calls under one prefix, which no other operation uses', () => {
    const hasPrefix = ({ http = '' }): boolean => http.includes(' /api/v1/approver/');
    expect(operationsOf('approver-page').filter((each) => !hasPrefix(each))).toEqual([]);
    expect([...operationsOf('member'), ...operationsOf('page')].filter(hasPrefix)).toEqual([]);
  });
});
