import { toBase64Url } from '@concordat/protocol';
import { admissionBytes } from '../clients/client-record';
import { BOUNDS } from '../limits';
import { validateRequest } from '../read-request';
import { Bench, delegation, idOf, keyOf, signatureOf } from '../testing/bench';
import { DEADLINE_MS, HONEST, LeaseScene, TTL_MS } from '../testing/lease-scene';

let scene: LeaseScene;
beforeEach(() => (scene = new LeaseScene()));

const votes = () => scene.state.leases.get(1)?.expiredBy;
const GRANT = { op: 'grant', ttl_ms: BOUNDS.unorderedTtlMsMax, unordered: true } as const;
const LOCK = { ...GRANT, op: 'lock', name: 'l', call_id: 'c'.repeat(16) } as const;
const BEGIN = { op: 'begin_votes', run_id: 'r'.repeat(16) } as const;

describe('a lease that is renewed by keep-alives', () => {
  it('stays without any change to the state, and ends one TTL after the last keep-alive', () => {
    const { written } = scene;
    for (let renewal = 0; renewal < 10; renewal++) {
      expect(HONEST.map((node) => scene.accepts(node))).toEqual([true, true, true]);
      scene.pass(TTL_MS - 1);
    }
    expect(scene.written).toBe(written);
    scene.pass(1);
    expect([scene.isAlive, scene.accepts('n0')]).toEqual([false, false]);
  });

  it.each(['revoked', 'expired', 'a reader'])('is not renewed once its owner is %s', (status) => {
    const proof = toBase64Url(signatureOf('alice', admissionBytes(scene.basis.swarmId, 'n0', 'alice')));
    const admission = {
      op: 'admit_client',
      party: 'n0',
      name: 'alice',
      key: toBase64Url(keyOf('alice')),
      proof,
    } as const;
    scene.ask('n0', { ...admission, role: 'proposer', expires_at: 10 });
    expect(scene.accepts('n1')).toBe(true);
    if (status === 'revoked') scene.ask('n0', { op: 'revoke_client', id: idOf('alice') });
    else if (status === 'expired') scene.pass(10);
    else scene.ask('n0', { ...admission, role: 'reader' });
    expect(HONEST.map((node) => scene.accepts(node))).toEqual([false, false, false]);
    scene.pass(TTL_MS);
    expect(scene.isAlive).toBe(false);
  });

  it('needs a quorum of expiry votes to end, also after the state is restored from disk', () => {
    scene.restart();
    scene.lie();
    scene.pass(TTL_MS, ['n0']);
    expect(votes()).toEqual(['n3', 'n0']);
    scene.pass(0, ['n1']);
    expect(scene.isAlive).toBe(false);
  });

  it.each([GRANT, LOCK])('is created by $op only with a signing key and a TTL of at most 30 s', (request) => {
    expect(scene.ask('n0', request)).toMatchObject({ error: 'INVALID_FIELD' });
    expect(scene.ask('bob', { ...request, ttl_ms: request.ttl_ms + 1 })).toMatchObject({ error: 'INVALID_FIELD' });
    expect(scene.batch('bob', [request, request])).toMatchObject([{ lease: 2, unordered: true }, { unordered: true }]);
  });

  it('cannot be created or voted on in protocol 3', () => {
    for (const request of [GRANT, LOCK, BEGIN, { op: 'expire', leases: [], epoch: 0 }])
      expect([3, 4].map((protocol) => validateRequest(request, protocol)?.error)).toEqual(['INVALID_FIELD', undefined]);
  });

  it('ignores an expiry vote that was cast in an earlier epoch', () => {
    scene.nowMs += TTL_MS;
    const delayed = scene.look('n0');
    scene.nextEpoch('other');
    expect(scene.accepts('n0')).toBe(true);
    expect(scene.batch('n0', delayed)).toHaveLength(1);
    expect(votes()).toEqual([]);
  });

  it.each([
    ['a member was replaced', ['other']],
    ['members have skipped an epoch', ['other', 'n3']],
  ])('gets a whole new TTL if %s', (_, keys) => {
    scene.pass(TTL_MS - 1);
    for (const key of keys) scene.nextEpoch(key);
    scene.pass(0);
    scene.pass(TTL_MS - 1);
    expect(votes()).toEqual([]);
    scene.pass(1);
    expect(scene.isAlive).toBe(false);
  });

  it('ends on time during frequent changes of the voting weights', () => {
    for (let epoch = 0; epoch <= 4; epoch++) {
      scene.nextEpoch('n3', [100, 100, 100, 90 - epoch]);
      scene.pass(TTL_MS / 4);
    }
    expect(scene.isAlive).toBe(false);
  });

  it('ends on time during frequent epoch changes that keep the members and their weights', () => {
    for (let epoch = 0; epoch < 4; epoch++) {
      scene.nextEpoch();
      scene.pass(TTL_MS / 4);
    }
    expect(scene.isAlive).toBe(false);
  });
});

describe('a member that receives a keep-alive for a lease', () => {
  it('refuses it after sending an expiry vote, until a renewal is ordered', () => {
    scene.nowMs += TTL_MS;
    expect(scene.look('n0')).toMatchObject([{ op: 'expire' }]);
    expect(scene.accepts('n0')).toBe(false);
    scene.ask('alice', { op: 'renew', leases: [1] });
    expect(scene.accepts('n0')).toBe(true);
  });

  it('accepts it only from the key that created the lease, and only if the lease permits keep-alives', () => {
    scene.ask('session', { ...GRANT, as: delegation('alice', 'session') });
    const ordered = scene.grant('session');
    const accepts = (leases: number[], name: string) => scene.accepts('n0', scene.sign({ leases }, name));
    expect([accepts([2], 'session'), accepts([2], 'alice'), accepts([2, ordered], 'session')]).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('does not prolong the lease for a repeated or older keep-alive', () => {
    const [older, newer] = [scene.sign(), scene.sign()];
    scene.accepts('n0', newer);
    scene.pass(TTL_MS - 1);
    expect([scene.accepts('n0', older), scene.accepts('n0', newer)]).toEqual([false, true]);
    scene.pass(1);
    expect(scene.isAlive).toBe(false);
  });

  it('refuses it if its deadline has passed or is too far ahead', () => {
    const { requestLifetimeMaxMs: maxMs } = scene.basis.committee.table;
    const accepted = [-1, 0, maxMs, maxMs + 1].map((ms) => scene.accepts('n0', scene.sign({ expires_at: ms })));
    expect(accepted).toEqual([false, true, true, false]);
  });
});

describe('a restarted member', () => {
  it('acknowledges no keep-alive until it has voided its expiry votes that are still in transit', () => {
    scene.nowMs += TTL_MS;
    const delayed = scene.look('n0');
    scene.restartMember('n0');
    expect(scene.accepts('n0')).toBe(false);
    scene.pass(0, ['n0']);
    expect(scene.accepts('n0')).toBe(true);
    expect(scene.batch('n0', delayed)).toHaveLength(1);
    expect(votes()).toEqual([]);
  });

  it('acknowledges no keep-alive for a lease that has its expiry vote from before the restart', () => {
    scene.pass(TTL_MS, ['n0']);
    scene.restartMember('n0');
    scene.pass(0, ['n0']);
    expect(scene.accepts('n0')).toBe(false);
  });

  it('waits a whole TTL before it votes to expire a lease with keep-alives', () => {
    scene.pass(TTL_MS - 1);
    scene.restartMember('n0');
    scene.pass(0, ['n0']);
    scene.pass(TTL_MS - 1, ['n0']);
    expect(votes()).toEqual([]);
    scene.pass(1, ['n0']);
    expect(votes()).toEqual(['n0']);
  });
});

describe("the request that voids a member's earlier expiry votes", () => {
  it('is refused if a client signed it', () => {
    expect(scene.ask('alice', BEGIN)).toMatchObject({ error: 'NOT_PERMITTED' });
  });

  it('does not change a state that has never been stored', () => {
    const bench = new Bench();
    bench.ask('n3', BEGIN);
    expect(bench.state.voteGeneration('n3')).toBeUndefined();
  });
});

describe('a Byzantine member that slowly delivers 100 old keep-alives of a stopped holder', () => {
  function lifetimeMs(victims: readonly string[]) {
    const withheld = Array.from({ length: 100 }, () => scene.sign());
    for (const keepAlive of withheld) {
      if (!scene.isAlive) break;
      for (const node of victims) scene.accepts(node, keepAlive);
      scene.pass(TTL_MS / 2);
    }
    return scene.nowMs;
  }

  it('prolongs the lease by at most one TTL if one honest member has not seen them', () => {
    expect(lifetimeMs(['n0'])).toBeLessThanOrEqual(2 * TTL_MS);
  });

  it('prolongs the lease at most until their deadline if no honest member has seen them', () => {
    expect(lifetimeMs(HONEST)).toBeLessThanOrEqual(DEADLINE_MS + TTL_MS);
  });
});
