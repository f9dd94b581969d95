import type { Authentic, MemberIndex, Priority, Sequence } from '@concordat/protocol';
import { envelopeOf } from './testing/fixtures';
import { Pool } from './pool';

const first = 1 as Sequence;
const self = 0 as MemberIndex;
const other = 1 as MemberIndex;
const name = (envelope: { requests: readonly { value: Uint8Array }[] }): string =>
  JSON.parse(new TextDecoder().decode(envelope.requests[0]?.value)) as string;

function poolOf(...entries: readonly [string, Priority][]): Pool {
  const pool = new Pool({ envelopesMax: 100, bytesMax: 1 << 20, members: 1 });
  for (const [id, priority] of entries) pool.admit(envelopeOf(id, { priority }), self);
  return pool;
}

describe('the mempool of signed request bundles', () => {
  it('fills a batch by priority, but reserves part of it for the oldest bundles', () => {
    const pool = poolOf(
      ['low1', 'low'],
      ['low2', 'low'],
      ['normal', 'normal'],
      ['critical1', 'critical'],
      ['high', 'high'],
      ['critical2', 'critical'],
    );
    expect(pool.take(first, 4, 1 << 20).map(name)).toEqual(['critical1', 'critical2', 'low1', 'high']);
    expect(pool.take(first, 4, 1 << 20).map(name)).toEqual(['low2', 'normal']);
    expect(pool.hasUnproposed).toBe(false);
  });

  it("keeps all bundles carried over from the previous epoch, but rejects a member's new bundles while it is over quota", () => {
    const pool = new Pool({ envelopesMax: 4, bytesMax: 1 << 20, members: 2 });
    const held = ['a', 'b', 'c'].map((id) => envelopeOf(id));
    for (const envelope of held) pool.takeOver(envelope, self);
    for (const envelope of held) pool.takeOver(envelope, self);
    expect(pool.all().map(({ envelope }) => name(envelope))).toEqual(['a', 'b', 'c']);
    expect(pool.admit(envelopeOf('d'), self)?.code).toBe('pool_full');
    expect(pool.admit(envelopeOf('e'), other)).toBeUndefined();
    for (const { id } of held.slice(0, 2)) pool.remove(id);
    expect(pool.admit(envelopeOf('d'), self)).toBeUndefined();
  });

  it('does not starve a low-priority bundle', () => {
    const pool = poolOf(['low', 'low']);
    for (let i = 0; i < 50; i++) pool.admit(envelopeOf(`urgent${String(i)}`, { priority: 'critical' }), self);
    expect(pool.take(first, 4, 1 << 20).map(name)).toContain('low');
  });

  it('lets neither urgent nor non-urgent bundles starve when it is flooded with the other kind', () => {
    const pool = new Pool({ envelopesMax: 10_000, bytesMax: 1 << 24, members: 1 });
    const missed = (index: number): void => {
      const envelope = envelopeOf(`flood${String(index)}`, { count: 10 });
      pool.admit(envelope, other);
      pool.expedite(envelope.id, other);
    };
    pool.admit(envelopeOf('waits'), self);
    for (let i = 0; i < 20; i++) missed(i);
    const taken: string[] = [];
    for (let at = 1; at <= 3; at++) {
      missed(100 + at);
      taken.push(...pool.take(at as Sequence, 10, 1 << 20).map(name));
    }
    expect(taken).toContain('waits');

    const large = poolOf(['late', 'low']);
    for (let i = 0; i < 20; i++) large.admit(envelopeOf(`large${String(i)}`, { count: 10 }), other);
    const overdue = envelopeOf('overdue');
    large.admit(overdue, self);
    large.expedite(overdue.id, other);
    expect([1, 2, 3].flatMap((at) => large.take(at as Sequence, 10, 1 << 20).map(name))).toContain('overdue');
  });

  it('keeps batches within their limits, except that a bundle with too many requests gets a batch of its own', () => {
    const pool = new Pool({ envelopesMax: 100, bytesMax: 1 << 20, members: 1 });
    const large = envelopeOf('large', { count: 20 });
    pool.admit(large, self);
    pool.admit(envelopeOf('small'), self);
    expect(pool.take(first, 10, 1 << 20).map(name)).toEqual(['large']);
    expect(pool.take(first, 10, 1 << 20).map(name)).toEqual(['small']);
    const narrow = new Pool({ envelopesMax: 100, bytesMax: 1 << 20, members: 1 });
    for (const id of ['A', 'B', 'C']) narrow.admit(envelopeOf(id), self);
    const size = envelopeOf('A').bytes.length + 4;
    expect(narrow.take(first, 10, 11 + 2 * size).map(name)).toEqual(['A', 'B']);
  });

  it.each<[string, (pool: Pool) => ReturnType<Pool['admit']>, string]>([
    ['a bundle that is already pending', (pool) => pool.admit(envelopeOf('A'), other), 'redundant'],
    [
      "bundles above a member's count quota",
      (pool) => ['B', 'C', 'D', 'E'].map((id) => pool.admit(envelopeOf(id), self)).at(-1),
      'pool_full',
    ],
    [
      "bundles above a member's byte quota",
      (pool) => pool.admit(envelopeOf('A', { nonce: 9n, text: 'x'.repeat(3000) }), self),
      'pool_full',
    ],
  ])('rejects %s', (_, admit, code) => {
    const pool = new Pool({ envelopesMax: 8, bytesMax: 4096, members: 2 });
    expect(pool.admit(envelopeOf('A'), self)).toBeUndefined();
    expect(admit(pool)?.code).toBe(code);
    // One member's envelopes do not use another member's share of the pool.
    expect(pool.admit(envelopeOf('Z'), other)).toBeUndefined();
  });

  it("frees a member's quota when one of that member's bundles is removed", () => {
    const pool = new Pool({ envelopesMax: 2, bytesMax: 4096, members: 2 });
    expect(pool.admit(envelopeOf('A'), self)).toBeUndefined();
    expect(pool.admit(envelopeOf('B'), self)?.code).toBe('pool_full');
    pool.remove(envelopeOf('A').id);
    expect(pool.admit(envelopeOf('B'), self)).toBeUndefined();
  });

  it('tracks its oldest bundle, and lets uncommitted bundles be proposed again after a view change', () => {
    const pool = poolOf(['A', 'normal'], ['B', 'normal']);
    const [taken] = pool.take(first, 1, 1 << 20);
    expect(pool.oldest()).toBe(taken?.id);
    expect(pool.proposedAt(envelopeOf('A').id)).toBe(1);
    pool.unproposeAll();
    expect(pool.take(first, 10, 1 << 20).map(name)).toEqual(['A', 'B']);
    pool.remove(envelopeOf('A').id);
    expect(pool.oldest()).toBe(envelopeOf('B').id);
    expect(pool.size).toBe(1);
    pool.remove(envelopeOf('B').id);
    expect([pool.size, pool.bytes, pool.oldest()]).toEqual([0, 0, undefined]);
  });

  it('exceeds its capacity to store a bundle that the leader has already proposed', () => {
    const pool = new Pool({ envelopesMax: 1, bytesMax: 4096, members: 2 });
    pool.admit(envelopeOf('A'), self);
    const proposed: Authentic = envelopeOf('B');
    pool.noteProposed(proposed, first);
    expect(pool.proposedAt(proposed.id)).toBe(1);
    expect(pool.size).toBe(2);
  });

  it('can requeue the bundles proposed up to a given sequence number, without requeuing those proposed later', () => {
    const pool = poolOf(['A', 'normal'], ['B', 'normal'], ['C', 'normal']);
    for (const sequence of [1, 2, 3]) pool.take(sequence as Sequence, 1, 1 << 20);
    expect(pool.hasUnproposed).toBe(false);
    pool.unproposeThrough(2 as Sequence);
    expect(['A', 'B', 'C'].map((id) => pool.proposedAt(envelopeOf(id).id))).toEqual([undefined, undefined, 3]);
    expect(pool.take(4 as Sequence, 10, 1 << 20).map(name)).toEqual(['A', 'B']);
  });
});

describe("a batch while one member's backlog exceeds it", () => {
  function floodedPool(count: number): Pool {
    const pool = new Pool({ envelopesMax: 1000, bytesMax: 1 << 24, members: 2 });
    for (let at = 0; at < 50; at++)
      pool.admit(envelopeOf(`flood${String(at)}`, { count, priority: 'critical' }), other);
    return pool;
  }
  const batchesUntilServed = (pool: Pool): number =>
    Array.from({ length: 60 }, (_, at) => pool.take(at as Sequence, 8, 1 << 20).map(name)).findIndex((batch) =>
      batch.includes('honest'),
    );

  it.each([
    ['small', 'small', 1, 1, 0],
    ['small', 'large', 1, 8, 0],
    ['large', 'large', 8, 8, 1],
    ['large', 'small', 8, 1, 2],
  ])(
    "soon has another member's %s envelope, if those of the backlog are %s",
    (_own, _flood, count, floodCount, batches) => {
      const pool = floodedPool(floodCount);
      pool.admit(envelopeOf('honest', { count, priority: 'low' }), self);
      expect(batchesUntilServed(pool)).toBe(batches);
    },
  );

  it.each([1, 5, 8])(
    "gives another member's backlog three eighths, beside urgent envelopes of %d requests",
    (count) => {
      const pool = new Pool({ envelopesMax: 2_000, bytesMax: 1 << 24, members: 2 });
      for (let at = 0; at < 400; at++)
        pool.admit(envelopeOf(`flood${String(at)}`, { count, priority: 'critical' }), other);
      for (let at = 0; at < 400; at++) pool.admit(envelopeOf(`honest${String(at)}`, { priority: 'low' }), self);
      const taken = Array.from({ length: 40 }, (_, at) => pool.take(at as Sequence, 8, 1 << 20).map(name)).flat();
      expect(taken.filter((each) => each.startsWith('honest')).length).toBeGreaterThanOrEqual(40 * 3 - 2);
    },
  );

  it('soon has a new large envelope, although a backlog of small ones has long used the room beside large ones', () => {
    const pool = new Pool({ envelopesMax: 10_000, bytesMax: 1 << 24, members: 5 });
    for (let at = 0; at < 400; at++)
      for (const origin of [1, 2, 3, 4])
        pool.admit(
          envelopeOf(`${String(origin)} ${String(at)}`, { count: origin === 4 ? 1 : 5 }),
          origin as MemberIndex,
        );
    for (let at = 0; at < 100; at++) pool.take(at as Sequence, 8, 1 << 20);
    pool.admit(envelopeOf('honest', { count: 5 }), self);
    const next = Array.from({ length: 8 }, (_, at) => pool.take(at as Sequence, 8, 1 << 20).map(name));
    expect(next.flat()).toContain('honest');
  });

  it('soon has an envelope that needs all of it, although an urgent one arrives before each batch', () => {
    const pool = new Pool({ envelopesMax: 1_000, bytesMax: 1 << 24, members: 1 });
    pool.admit(envelopeOf('large', { count: 100 }), self);
    const batches = [1, 2, 3].map((at) => {
      pool.admit(envelopeOf('small', { nonce: BigInt(at), priority: 'high' }), self);
      return pool.take(at as Sequence, 100, 1 << 20).map(name);
    });
    expect(batches).toEqual([['small'], ['small'], ['large']]);
  });

  it("soon has one member's overdue envelope, although another member names a new one before each batch", () => {
    const pool = floodedPool(8);
    const ids = pool.all().map(({ envelope }) => envelope.id);
    const batches = [1, 2, 3].map((at) => {
      pool.expedite(ids.at(-1 - at)!, other);
      pool.expedite(ids.at(-1)!, self);
      return pool.take(at as Sequence, 8, 1 << 20).map(name);
    });
    expect(batches.flat()).toContain('flood49');
  });

  it("has another member's envelope even if the member with the backlog relayed it first", () => {
    const pool = floodedPool(1);
    for (const origin of [other, self]) pool.admit(envelopeOf('honest'), origin);
    expect(batchesUntilServed(pool)).toBe(0);
  });

  it.each([[[self]], [[other, self]]])("has a member's own envelope before those fetched from %j", (suppliers) => {
    const pool = new Pool({ envelopesMax: 1_000, bytesMax: 1 << 20, members: 2 });
    for (let index = 0; index < 40; index++)
      for (const supplier of suppliers) pool.admit(envelopeOf(`planted ${String(index)}`), supplier, true);
    pool.admit(envelopeOf('honest'), self);
    expect(batchesUntilServed(pool)).toBe(0);
  });
});

it("a pool names the oldest of a member's most urgent envelopes", () => {
  const pool = poolOf(['normal', 'normal'], ['high 1', 'high'], ['high 2', 'high']);
  pool.admit(envelopeOf('of another member', { priority: 'critical' }), other);
  expect(name(pool.get(pool.oldestFrom(self)!)!)).toBe('high 1');
});

it('a pool drops an old proposed envelope also after a view change, and keeps a newer one', () => {
  const pool = poolOf();
  pool.noteProposed(envelopeOf('old'), first);
  pool.noteProposed(envelopeOf('new'), 2 as Sequence);
  pool.unproposeAll();
  pool.dropProposedThrough(first, self);
  expect(pool.take(3 as Sequence, 10, 1 << 20).map(name)).toEqual(['new']);
});
