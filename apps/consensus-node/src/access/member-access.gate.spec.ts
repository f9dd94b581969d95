import 'reflect-metadata';
import { type Operation, type OperationName, OPERATIONS, operationsOf } from '@concordat/api';
import { signatureSuite } from '@concordat/crypto';
import { ACCESS_PROOF_MS, CATEGORIES, sequence, toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import { operationEntry, operationNames } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { AccessScene, idOf } from '../testing/access-scene';
import { MEMBER_KEYS, OPERATOR } from '../testing/fake-member';
import { LAG } from './member-access';

const AGENT = 'n0/agent';
const PUT = ['state/put', { key: 'k', value: 'v' }] as const;

let scene: AccessScene;
beforeEach(async () => {
  scene = await new AccessScene().start();
  scene.admit(AGENT);
  scene.admit('n1/own');
});
afterEach(async () => {
  jest.restoreAllMocks();
  await scene.stop();
});

const callAs = (client: string): Promise<string> => scene.call(scene.proof(client));

/** Makes the peers report that they have executed this many batches. */
function peersAt(executed: number): void {
  const state = scene.member.state.bind(scene.member);
  scene.member.state = () => ({
    ...state(),
    peers: state().peers.map((peer) => ({ ...peer, executed: sequence(executed) })),
  });
}

describe('the proof of a key', () => {
  it("is accepted from any party's client, from an operator and from a member", async () => {
    for (const signer of [AGENT, 'n1/own', OPERATOR, ...MEMBER_KEYS])
      expect(await scene.call(scene.proof(signer))).toBe('OK');
  });

  it('is refused if it was made for another member', async () => {
    const proof = scene.proof(AGENT, { nodeId: 'n2' });
    expect(await scene.call(proof)).toMatch(/^INVALID_PROOF: .* for n2, but this member is n1/);
    expect(await scene.call(proof.replace('.n2.', '.n1.'))).toMatch(/^INVALID_PROOF: .* signature/);
  });

  it('is refused if another key signed it, or if it is for another swarm', async () => {
    expect(await callAs(AGENT)).toBe('OK');
    expect(await scene.call(scene.proof('n1/own', { client: idOf(AGENT) }))).toMatch(/^INVALID_PROOF/);
    expect(await scene.call(scene.proof(AGENT, {}, ZERO_DIGEST))).toMatch(/^INVALID_PROOF: .* genesis/);
  });

  it('is valid only in the 15 minutes before its expiry, also after it was verified', async () => {
    const proof = scene.proof(AGENT, { expiresAt: scene.member.clock() + ACCESS_PROOF_MS.aheadMax + 1 });
    expect(await scene.call(proof)).toMatch(/^INVALID_PROOF: .* clocks/);
    scene.member.elapsedMs = 1;
    expect(await scene.call(proof)).toBe('OK');
    scene.member.elapsedMs += ACCESS_PROOF_MS.aheadMax;
    expect(await scene.call(proof)).toMatch(/^INVALID_PROOF: .* expired .* clocks/);
  });

  it('is refused if it is malformed, except on a public route', async () => {
    for (const proof of ['ck1.', `${scene.proof(AGENT)}.x`, scene.proof(AGENT).slice(0, -1)]) {
      expect(await scene.call(proof)).toMatch(/^UNAUTHENTICATED: .* malformed/);
      expect(await scene.call(proof, 'health')).toBe('OK');
    }
  });

  it('is verified once for many calls', async () => {
    const verify = jest.spyOn(signatureSuite('ed25519'), 'verify');
    await Promise.all([callAs(AGENT), callAs(AGENT), callAs(AGENT)]);
    expect(verify).toHaveBeenCalledTimes(1);
  });

  it('does not wait behind the invalid proofs from another address', async () => {
    const invalid = scene.proof(AGENT, {}, ZERO_DIGEST);
    const verify = jest.spyOn(signatureSuite('ed25519'), 'verify');
    jest.spyOn(performance, 'now').mockImplementation(() => verify.mock.calls.length);
    const flood = Array.from({ length: 200 }, () => scene.call(invalid, undefined, undefined, '127.0.0.2'));
    expect(await callAs(AGENT)).toBe('OK');
    expect(verify.mock.calls.length).toBeLessThan(100);
    await Promise.all(flood);
  });

  it("leaves half of a member's WebSockets to other parties", async () => {
    const proofs = ['n2/a', 'n2/b', 'n2/c', 'n2/d'].map((client) => {
      scene.admit(client);
      return scene.proof(client);
    });
    const open = (index: number) => scene.socket(proofs[index % proofs.length] ?? '');
    const first = await open(0);
    for (let index = 1; index < 1_024; index++) await open(index);
    await expect(open(0).then(() => 'open')).rejects.toThrow(/429/);
    (await scene.socket(scene.proof(AGENT))).end();
    first.end();
    await until('the party can connect again', () => open(0));
  });

  it('gives each client at one address its own rate limit', async () => {
    await scene.stop();
    scene = await new AccessScene().start(1);
    scene.admit(AGENT);
    scene.admit('n2/agent');
    jest.spyOn(performance, 'now').mockReturnValue(0);
    const results = [await callAs(AGENT), await callAs(AGENT), await callAs('n2/agent')];
    expect(results).toEqual(['OK', expect.stringMatching(/^RATE_LIMITED/), 'OK']);
  });
});

describe('a member that lags', () => {
  it('waits for the admission of a key that it does not know', async () => {
    const waits = jest.spyOn(scene.member.shared, 'until');
    const calls = Array.from({ length: LAG.waitersMax + 1 }, () => callAs('n2/new'));
    expect(await Promise.race(calls)).toMatch(/^UNAUTHENTICATED: no party has admitted/);
    expect(waits).toHaveBeenCalledTimes(LAG.waitersMax);
    scene.admit('n2/new');
    expect((await Promise.all(calls)).filter((result) => result === 'OK')).toHaveLength(LAG.waitersMax);
  });

  it('accepts no admitted key after its start until it has caught up with a quorum', async () => {
    jest.spyOn(scene.member.shared, 'until').mockResolvedValue(false);
    scene.member.reachable = [];
    expect(await callAs(AGENT)).toMatch(/^ACCESS_PENDING: .* no quorum/);
    scene.member.reachable = [0, 2];
    peersAt(1);
    expect(await callAs(AGENT)).toMatch(/^ACCESS_PENDING: .* caught up/);
    expect(await scene.call('secret', ...PUT)).toBe('OK');
    expect(await callAs(AGENT)).toBe('OK');
    peersAt(100);
    expect(await callAs(AGENT)).toMatch(/^ACCESS_PENDING/);
  });
});

describe('a halted member', () => {
  const REFUSED = 'NO_QUORUM: it has halted';
  function halt(wasExecuted: boolean): void {
    jest.spyOn(scene.member.shared, 'until').mockResolvedValue(false);
    scene.member.reachable = [];
    scene.member.halt = { sequence: 9, wasExecuted, message: 'it has halted' };
  }

  it('accepts known keys although it never catches up', async () => {
    halt(false);
    for (const signer of [AGENT, OPERATOR]) expect(await scene.call(scene.proof(signer))).toBe('OK');
    expect(await callAs('n2/unknown')).toMatch(/^ACCESS_PENDING/);
  });

  it('signs no confirmation, and opens no WebSocket', async () => {
    halt(false);
    expect(await scene.call('secret', `cluster/epochs/confirm/${ZERO_DIGEST}?epoch=0`)).toBe(REFUSED);
    await expect(scene.socket('secret')).rejects.toThrow('503');
  });

  it('serves its history only if no stored decision follows its state', async () => {
    const path = OPERATIONS.get_history.http.replace('GET /api/v1/', '');
    halt(false);
    expect(await scene.call('secret', path)).toBe('OK');
    halt(true);
    expect(await scene.call('secret', path)).toBe(REFUSED);
  });
});

describe("a change of a client's access", () => {
  async function startPoll(): Promise<{ readonly result: Promise<string> }> {
    const waits = jest.spyOn(scene.member.shared, 'until');
    const path = `state/watch?prefix=k&after=${scene.member.shared.view.revision}&wait_ms=20000`;
    const result = scene.call(scene.proof(AGENT), path);
    await until('the poll waits', () => waits.mock.calls.some(([, waitMs]) => waitMs > 10_000));
    return { result };
  }

  it.each<[string, () => void, RegExp]>([
    ['revocation', () => scene.revoke(AGENT), /^ACCESS_ENDED: the client n0\/agent was revoked/],
    ['replaced key', () => scene.replace(AGENT, 'second'), /^ACCESS_ENDED: the operators have replaced/],
    ['expiry', () => (scene.member.elapsedMs = 500), /^ACCESS_ENDED: .* expired/],
    [
      'departure',
      () => jest.spyOn(scene.member.committee, 'indexOf').mockReturnValue(undefined),
      /^ACCESS_ENDED: .* left/,
    ],
    ['new role', () => scene.admit(AGENT, { role: 'reader' }), /^OK/],
  ])('ends idle WebSockets and long polls (%s)', async (_, change, nextCall) => {
    scene.admit(AGENT, { expires_at: scene.member.now() + 500 });
    const socket = await scene.socket(scene.proof(AGENT));
    const poll = await startPoll();
    change();
    expect(await callAs(AGENT)).toMatch(nextCall);
    expect(await until('the socket closes', () => socket.closed)).toMatchObject({ code: 1008 });
    expect(await poll.result).toMatch(/^ACCESS_CHANGED/);
  });

  it('does not answer a long poll with a write that follows a change of its role', async () => {
    const poll = await startPoll();
    scene.admit(AGENT, { role: 'reader' });
    scene.execute('n0', { op: 'put', key: 'k', value: 'v' });
    expect(await poll.result).toMatch(/^ACCESS_CHANGED/);
  });

  it('reveals nothing that is written just after a revocation', async () => {
    const socket = await scene.socket(scene.proof(AGENT));
    socket.send({ type: 'watch', prefix: 'k' });
    await socket.next('watching');
    const poll = await startPoll();
    scene.revoke(AGENT);
    scene.execute('n0', { op: 'put', key: 'k', value: 'confidential' });
    expect(await poll.result).toMatch(/^ACCESS_CHANGED/);
    await socket.until(() => socket.closed !== undefined);
    expect(JSON.stringify(socket.frames)).not.toContain('confidential');
  });

  it('executes no frame that arrives after a revocation', async () => {
    const socket = await scene.socket('secret');
    await socket.next('subscribed');
    scene.revoke('n1/own');
    socket.send({ type: 'put_key', key: 'k', value: 'v' });
    await socket.until(() => socket.closed !== undefined);
    expect(scene.member.shared.view.get('k')).toBeNull();
  });

  it('keeps a WebSocket open when only its proof expires or its quota changes', async () => {
    const socket = await scene.socket(scene.proof(AGENT));
    scene.member.elapsedMs = ACCESS_PROOF_MS.aheadMax;
    scene.admit(AGENT, { quota: { keys: 1 } });
    socket.send({ type: 'watch', prefix: 'k' });
    expect(await socket.next('watching')).toHaveProperty('watch_id');
  });

  it("applies to the client's token", async () => {
    scene.admit('n1/own', { role: 'reader' });
    expect(await scene.call('secret', ...PUT)).toMatch(/^FORBIDDEN/);
    scene.revoke('n1/own');
    expect(await scene.call('secret')).toMatch(/^ACCESS_ENDED/);
  });
});

describe("a client's new key", () => {
  it('has the role and the own prefix of the client, and submits only its own envelopes', async () => {
    scene.admit(AGENT, { role: 'restricted' });
    scene.replace(AGENT, 'second');
    const get = (owner: string): string => `state/key?key=~${idOf(owner)}/note&read=any`;
    expect(await scene.call(scene.proof('second'), get(AGENT))).toBe('OK');
    expect(await scene.call(scene.proof('second'), get('second'))).toMatch(/^NOT_PERMITTED/);
    const submit = (signer: string): Promise<string> => {
      const envelope = toBase64Url(scene.envelope(signer, { op: 'get', key: '~' }).bytes);
      return scene.call(scene.proof('second'), OPERATIONS.submit_state.http.replace('POST /api/v1/', ''), { envelope });
    };
    expect(await submit('second')).toBe('OK');
    for (const other of [AGENT, 'n1/own']) expect(await submit(other)).toMatch(/^FORBIDDEN/);
  });

  it("proves nothing under the old key's id, and ends the old key's token", async () => {
    scene.replace('n1/own', 'second');
    expect(await scene.call(scene.proof('second', { client: idOf('n1/own') }))).toMatch(/^ACCESS_ENDED/);
    expect(await scene.call('secret')).toMatch(/^ACCESS_ENDED: the operators have replaced/);
  });

  it("is refused as soon as its party has revoked the client, but not for the old key's late update", async () => {
    scene.replace('n1/own', 'second');
    await scene.queue({ 1: scene.admission('n1/own', { role: 'reader' }) });
    expect(await scene.call(scene.proof('second'), ...PUT)).toBe('OK');
    await scene.queue({ 2: { op: 'revoke_client', id: idOf('n1/own') } });
    expect(await callAs('second')).toMatch(/^ACCESS_ENDED: the client n1\/own was revoked/);
  });
});

describe("a member's gateway", () => {
  it("signs only for its own party's unrestricted clients", async () => {
    scene.admit('n1/narrow', { role: 'restricted' });
    expect(await scene.call(scene.proof('n1/own'), ...PUT)).toBe('OK');
    expect(await scene.call(scene.proof('n1/narrow'), ...PUT)).toMatch(/^FORBIDDEN/);
    for (const signer of [AGENT, OPERATOR])
      expect(await scene.call(scene.proof(signer), ...PUT)).toMatch(/^OTHER_PARTY/);
    expect(await scene.call(scene.proof(AGENT), 'cluster/join', { node_id: 'eye' })).toMatch(/^OTHER_PARTY/);
    const socket = await scene.socket(scene.proof(AGENT));
    for (const type of ['propose', 'put_key']) {
      socket.send({ type });
      expect(await socket.next('error')).toMatchObject({ code: 'OTHER_PARTY' });
    }
  });

  it('is named as the signer by every route that orders a state operation, except reads', () => {
    const routes = operationNames(({ route }) => route !== undefined).map((op) => operationEntry(op).route);
    const unmarked = routes.filter((route) => (OPERATIONS[route as OperationName] as Operation).gatewaySigns !== true);
    expect(unmarked).toEqual(['get_key', 'list_keys', 'query_app', 'get_app', 'list_apps']);
  });

  it("signs no caller's revocation, on any route and in any category", async () => {
    const revocation = { op: 'revoke_client', id: idOf('n1/own') };
    const proposals = CATEGORIES.flatMap((category) => [
      { category, value: revocation },
      { category, values: [revocation] },
    ]);
    const posts = operationsOf('member').filter(({ http }) => http?.startsWith('POST /api/v1/'));
    for (const { http = '', example } of posts)
      for (const body of [revocation, { ...example, ...revocation }, { reads: [revocation] }, ...proposals])
        await scene.call('secret', http.slice('POST /api/v1/'.length), body);
    const signed = scene.member.decisions.records.flatMap(({ batch }) => batch?.envelopes ?? []);
    const categories = signed.flatMap(({ requests }) => requests.map(({ category }) => category));
    expect(categories).toContain('general');
    expect(categories).not.toContain('state');
  });
});
