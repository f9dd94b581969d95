import 'reflect-metadata';
import { EPOCH_CHAIN_FORMAT, epochChainToJson } from '@concordat/client/internal';
import { nativeHash, signatureSuite, type KeyPair } from '@concordat/crypto';
import {
  canonicalJson,
  encodeSystemRequest,
  epoch,
  epochTableHash,
  genesisToJson,
  sequence,
  toBase64Url,
  Writer,
  ZERO_DIGEST,
  type EpochChange,
  type EpochTable,
  type Operation,
} from '@concordat/protocol';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { approvalBy, proven, signedChange } from '../testing/changes';
import { FakeMember, MEMBER_KEYS, OPERATOR } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';

interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown> & {
    readonly error?: { code: string; message: string; details?: { field: string }[] };
  };
}

const suite = signatureSuite('ed25519');
const scoreOf = (nonce: number, score = 0.5): Operation => ({
  kind: 'reputation',
  nonce,
  node_id: 'n3',
  behavior_score: score,
  reason: 'late',
});

/**
 * Returns an epoch change that keeps the same members. Its certificate needs no signatures, because a member does not
 * verify an accepted epoch change again when it returns that change to a caller.
 */
function changeTo(ended: EpochTable): EpochChange {
  const boundary = sequence(ended.baseSequence + ended.windowSize);
  const table = { ...ended, epoch: epoch(ended.epoch + 1), baseSequence: boundary };
  const content = { stateDigest: ZERO_DIGEST, boundary, nextTableHash: epochTableHash(nativeHash, table) };
  return { table, certificate: { sequence: boundary, content, signatures: [] } };
}

/** Returns the membership as it is serialized in the replicated state. */
function written({ membership }: FakeMember): Uint8Array {
  const writer = new Writer();
  membership.write(writer);
  return writer.bytes();
}

describe('the membership REST API', () => {
  let member: FakeMember;
  let app: NestFastifyApplication;

  beforeEach(async () => {
    member = new FakeMember();
    app = await httpAppOf(member);
  });
  afterEach(() => app.close());

  async function call(method: 'GET' | 'POST', url: string, payload?: unknown, header?: string): Promise<Answer> {
    const headers = {
      'content-type': 'application/json',
      ...(header === undefined ? {} : { 'Concordat-Signature': header }),
    };
    const sent =
      payload === undefined
        ? {}
        : { payload: typeof payload === 'string' ? payload : JSON.stringify(payload), headers };
    const response = await app.inject({ method, url: `/api/v1/${url}`, ...sent });
    return { status: response.statusCode, body: response.json<Answer['body']>() };
  }
  const pathOf = ({ kind }: Operation): string => (kind === 'reputation' ? 'reputation/update' : `cluster/${kind}`);
  function ask(operation: Operation, keys: readonly KeyPair[] = [OPERATOR], query = ''): Promise<Answer> {
    const { body, header } = signedChange(member.swarmId, operation, ...keys);
    return call('POST', `${pathOf(operation)}${query}`, body, header);
  }
  const join = (nonce = 1, node = 'n4', key = suite.generate()): Operation => ({
    kind: 'join',
    nonce,
    ...proven(member.swarmId, node, key),
    capabilities: ['planning'],
    initial_reputation: 7,
  });

  it("responds to a join with the new membership and the new node's connection settings", async () => {
    const { status, body } = await ask(join());
    expect(status).toBe(200);
    expect(body).toEqual({
      status: 'accepted',
      warning: 'after this change, the swarm tolerates no further failure (n4 does not respond)',
      proposal_id: 'n1:2:1',
      node_id: 'n4',
      sequence: 1,
      effective_epoch: 1,
      first_sequence: 49,
      cluster_size: 5,
      byzantine_threshold: 1,
      quorum: 4,
      current_nodes: ['n0', 'n1', 'n2', 'n3', 'n4'],
      connection_params: {
        swarm: 'fake',
        swarm_id: member.swarmId,
        subjects: 'bft.fake.>',
        settings: { NODE_ID: 'n4', JOIN: 'true' },
        genesis: genesisToJson(member.genesis),
      },
    });
    expect(member.membership.next?.members[4]).toMatchObject({ reputation: 1_000_000, capabilities: ['planning'] });
    expect((await call('GET', 'cluster/status')).body).toMatchObject({
      epoch: 0,
      epoch_ends_at: 48,
      next_epoch: { epoch: 1, first_sequence: 49, total_nodes: 5, byzantine_threshold: 1 },
    });
    expect((await call('GET', 'health')).body).toMatchObject({ epoch: 0, epoch_ends_at: 48, votes: true });
  });

  it('refuses a proposal of the category system that would cost the quorum', async () => {
    member.reachable = [0, 2];
    const operation = join();
    const value = encodeSystemRequest({ operation, approvals: [approvalBy(member.swarmId, operation, OPERATOR)] });
    const answer = await call('POST', 'propose', `{"category":"system","value":${Buffer.from(value).toString()}}`);
    expect(answer).toMatchObject({ status: 409, body: { error: { code: 'WOULD_LOSE_QUORUM' } } });
  });

  it("removes a member, rotates a key, and suspends and restores a member's voting rights", async () => {
    const key = suite.generate();
    expect((await ask({ kind: 'leave', nonce: 1, node_id: 'n0', f: 0 })).body).toMatchObject({
      cluster_size: 3,
      byzantine_threshold: 0,
      current_nodes: ['n1', 'n2', 'n3'],
    });
    expect((await ask({ kind: 'rotate', nonce: 2, ...proven(member.swarmId, 'n2', key) })).status).toBe(200);
    expect(member.membership.next?.members[1]?.publicKey).toEqual(key.publicKey);
    const isolate: Operation = { kind: 'isolate', nonce: 3, node_id: 'n3', proof: 'AQ' };
    expect((await ask(isolate)).body).toMatchObject({ error: { code: 'CHANGE_REFUSED' } });
    const joining: Operation = { kind: 'join', nonce: 4, ...proven(member.swarmId, 'n4', suite.generate()), f: 1 };
    expect((await ask(joining)).body).toMatchObject({ error: { code: 'WOULD_LOSE_QUORUM' } });
    expect((await ask(joining, [OPERATOR], '?force=true')).status).toBe(200);
    expect((await ask({ ...isolate, nonce: 5 }, [OPERATOR], '?force=true')).status).toBe(200);
    expect(member.membership.next?.members.map(({ isolated }) => isolated)).toEqual([false, false, true, false]);
    expect((await ask({ kind: 'release', nonce: 6, node_id: 'n3' }, [OPERATOR], '?force=true')).body).toMatchObject({
      node_id: 'n3',
    });
    expect(member.membership.next?.members[2]?.isolated).toBe(false);
  });

  it("updates a member's reputation from a submitted score, but reports the member as Byzantine only if misbehaviour is proven", async () => {
    const answer = { proposal_id: 'n1:2:1', node_id: 'n3', sequence: 1, effective_epoch: 1, first_sequence: 49 };
    expect((await ask(scoreOf(1, 0))).body).toEqual({
      ...answer,
      status: 'accepted',
      new_reputation: 0.7,
      is_byzantine: false,
    });
    member.proven = [3];
    expect((await ask(scoreOf(2, 1))).body).toMatchObject({ new_reputation: 0.79, is_byzantine: true });
  });

  it('accepts signatures from a quorum of members, with signatures and JSON fields in any order', async () => {
    const operation = scoreOf(9);
    const { body, header } = signedChange(member.swarmId, operation, ...MEMBER_KEYS.slice(1));
    const turned = Object.fromEntries(Object.entries(body).reverse());
    const items = header.split(', ').reverse().join(',  ').replaceAll(';', '; ');
    expect((await call('POST', 'reputation/update', turned, items)).status).toBe(200);
    expect((await ask(scoreOf(10), MEMBER_KEYS.slice(2))).body).toMatchObject({ error: { code: 'UNAUTHORISED' } });
  });

  it('with wait=epoch, responds when the new epoch starts, or with 202 on timeout', async () => {
    expect(await ask(scoreOf(1), [OPERATOR], '?wait=epoch')).toMatchObject({
      status: 200,
      body: { status: 'effective' },
    });
    member.begins = false;
    expect(await ask(scoreOf(2), [OPERATOR], '?wait=epoch&timeout_ms=1000')).toMatchObject({
      status: 202,
      body: { status: 'accepted', effective_epoch: 1 },
    });
  });

  it('returns 202 and the proposal id if the wait times out before the decision', async () => {
    member.decidesAtOnce = false;
    const waiting = ask(scoreOf(1));
    while (member.proposals.waiters === 0) await new Promise((resolve) => setImmediate(resolve));
    member.proposals.sweep(member.monotonicMs() + 31_999, member.now());
    expect(member.proposals.waiters).toBe(1);
    member.proposals.sweep(member.monotonicMs() + 32_000, member.now());
    const { status, body } = await waiting;
    expect({ status, body }).toEqual({
      status: 202,
      body: { status: 'pending', proposal_id: 'n1:2:1', node_id: 'n3' },
    });
    member.decide();
    expect((await call('GET', 'consensus/n1:2:1')).body).toMatchObject({ status: 'decided' });
  });

  const outsider = suite.generate();
  const refused: readonly [string, () => Promise<Answer>, number, string, RegExp][] = [
    [
      'an unsigned request',
      () => call('POST', 'cluster/leave', { nonce: 1, node_id: 'n0' }),
      403,
      'UNAUTHORISED',
      /is missing/,
    ],
    [
      'an unknown signer',
      () => ask(scoreOf(1), [outsider]),
      403,
      'UNAUTHORISED',
      /neither by one operator nor by a quorum/,
    ],
    [
      'a mix of operator and member signatures',
      () => ask(scoreOf(1), [OPERATOR, ...MEMBER_KEYS]),
      403,
      'UNAUTHORISED',
      /neither by one/,
    ],
    [
      'a signature for a different operation',
      () =>
        call(
          'POST',
          'reputation/update',
          signedChange(member.swarmId, scoreOf(2)).body,
          signedChange(member.swarmId, scoreOf(1), OPERATOR).header,
        ),
      403,
      'UNAUTHORISED',
      /neither by one/,
    ],
    [
      'a malformed signature header',
      () => call('POST', 'cluster/release', { nonce: 1, node_id: 'n0' }, 'key=A'),
      400,
      'INVALID_FIELD',
      /item 1 must be/,
    ],
    [
      'a missing field',
      () => call('POST', 'cluster/leave', { nonce: 1 }, 'key=AQ;signature=AQ'),
      400,
      'INVALID_FIELD',
      /^node_id is missing/,
    ],
    [
      'an unknown field',
      () => call('POST', 'cluster/leave', { nonce: 1, node_id: 'a', x: 1 }, 'key=AQ;signature=AQ'),
      400,
      'INVALID_FIELD',
      /x is not known/,
    ],
    [
      'a nonce that is a string',
      () => call('POST', 'cluster/leave', { nonce: '1', node_id: 'a' }, 'key=AQ;signature=AQ'),
      400,
      'INVALID_FIELD',
      /^nonce must be/,
    ],
    [
      'a `kind` field in the body',
      () => call('POST', 'cluster/leave', { kind: 'leave', nonce: 1, node_id: 'a' }, 'key=AQ;signature=AQ'),
      400,
      'INVALID_FIELD',
      /the route determines it/,
    ],
    [
      'a body that is not a JSON object',
      () => call('POST', 'cluster/leave', [1], 'key=AQ;signature=AQ'),
      400,
      'INVALID_FIELD',
      /must be a JSON object/,
    ],
    [
      'a duplicate key in the signature header',
      () => call('POST', 'cluster/release', { nonce: 1, node_id: 'n0' }, 'key=AQ;signature=AQ, key=AQ;signature=AQ'),
      400,
      'INVALID_FIELD',
      /appears twice/,
    ],
    [
      'an invalid `wait` parameter',
      () => ask(scoreOf(1), [OPERATOR], '?wait=true'),
      400,
      'INVALID_FIELD',
      /must be decision or epoch/,
    ],
    ['an unknown operation', () => call('POST', 'cluster/grow', {}), 404, 'NOT_FOUND', /cluster\/grow/],
    [
      'oversized evidence',
      () => ask({ kind: 'isolate', nonce: 1, node_id: 'n3', proof: toBase64Url(new Uint8Array(60_000)) }),
      413,
      'PAYLOAD_TOO_LARGE',
      /at most 65536/,
    ],
    [
      'the removal of a non-member',
      () => ask({ kind: 'leave', nonce: 1, node_id: 'x' }),
      409,
      'CHANGE_REFUSED',
      /^x is not a member: use one of n0, n1, n2, n3, or/,
    ],
    [
      'a removal that needs a lower f but does not specify it',
      () => ask({ kind: 'leave', nonce: 1, node_id: 'n3' }),
      409,
      'CHANGE_REFUSED',
      /the operation must specify f/,
    ],
  ];
  it.each(refused.map(([name, act, ...row]) => ({ name, act, row })))('rejects $name', async ({ act, row }) => {
    const [status, code, says] = row;
    const { status: answered, body } = await act();
    expect([answered, body.error?.code]).toEqual([status, code]);
    expect(body.error?.message).toMatch(says);
    expect(member.membership.next).toBeUndefined();
  });

  it('rejects a replayed or lower nonce with NONCE_USED', async () => {
    await ask(scoreOf(5, 0));
    const before = written(member);
    for (const nonce of [5, 4])
      expect(await ask(scoreOf(nonce, 0))).toMatchObject({ status: 409, body: { error: { code: 'NONCE_USED' } } });
    expect(written(member)).toEqual(before);
  });

  it('rejects a membership change while the member cannot reach a quorum', async () => {
    member.reachable = [0];
    expect(await ask(scoreOf(1))).toMatchObject({ status: 503, body: { error: { code: 'NO_QUORUM' } } });
  });

  it('records a node that asks to join without a public key as an observer, and leaves the voting membership unchanged', async () => {
    const observer = { node_id: 'new_agent', capabilities: ['edge_deployment', 'gpu'], initial_reputation: 1 };
    const { status, body } = await call('POST', 'cluster/join', observer);
    expect({ status, body }).toMatchObject({
      status: 200,
      body: { status: 'observer', proposal_id: 'n1:2:1', cluster_size: 4, byzantine_threshold: 1, quorum: 3 },
    });
    expect(body['connection_params']).toMatchObject({ settings: { NODE_ID: 'new_agent', JOIN: 'true' } });
    const { decided_value: value } = (await call('GET', 'consensus/n1:2:1')).body;
    expect(value).toEqual({ observer });
    expect(member.decisions.records[0]?.batch?.envelopes[0]?.requests[0]?.category).toBe('configuration');
    expect(member.membership.next).toBeUndefined();
    expect(await call('POST', 'cluster/join', { node_id: 'n3' })).toMatchObject({ status: 409 });
    expect(await call('POST', 'cluster/join', { ...observer, weight: 9 })).toMatchObject({ status: 400 });
  });

  it('accepts a proposal in the category "system" only if it is a signed membership change', async () => {
    const bare = await call('POST', 'propose', { value: { add: 'n9' }, category: 'system' });
    expect([bare.status, bare.body.error?.code]).toEqual([403, 'UNAUTHORISED']);
    expect(bare.body.error?.message).toMatch(/use \/api\/v1\/cluster\/join/);
    const operation = scoreOf(1);
    const request = encodeSystemRequest({ operation, approvals: [approvalBy(member.swarmId, operation, OPERATOR)] });
    const value = JSON.parse(Buffer.from(request).toString('utf8')) as unknown;
    // The member converts the value to canonical JSON, regardless of how the sender formatted it.
    const spaced = JSON.stringify({ value, category: 'system' }, null, 2);
    expect((await call('POST', 'propose?wait=true', spaced)).body).toMatchObject({ status: 'decided' });
    const again = await call('POST', 'propose?wait=true', { value, category: 'system' });
    expect(again.body).toMatchObject({ status: 'rejected' });
    expect(canonicalJson(value)).toBe(Buffer.from(request).toString('utf8'));
  });

  it('returns the chain of membership certificates (epoch chain) as a paginated list', async () => {
    const { epochs, swarmId } = member;
    const none = { format: EPOCH_CHAIN_FORMAT, swarm_id: swarmId, changes: [] };
    expect((await call('GET', 'cluster/epochs')).body).toEqual(none);
    for (let at = 1; at <= 18; at++) epochs.add(changeTo(epochs.newest.table));
    const pages = await Promise.all(
      ['', '?after=16', '?after=2&limit=3', '?after=18'].map((query) => call('GET', `cluster/epochs${query}`)),
    );
    const begun = pages.map(({ body }) =>
      (body['changes'] as { table: { epoch: number } }[]).map((c) => c.table.epoch),
    );
    expect(begun).toEqual([Array.from({ length: 16 }, (_, index) => index + 1), [17, 18], [3, 4, 5], []]);
    expect(pages.map(({ body }) => body)).toEqual([
      epochChainToJson(epochs, swarmId, epoch(0), 16),
      epochChainToJson(epochs, swarmId, epoch(16), 16),
      epochChainToJson(epochs, swarmId, epoch(2), 3),
      none,
    ]);
    expect((await call('GET', 'cluster/epochs?after=x')).status).toBe(400);
    expect((await call('GET', 'cluster/epochs?limit=17')).status).toBe(400);
  });
});
