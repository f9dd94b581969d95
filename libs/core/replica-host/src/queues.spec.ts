import { memberIndex } from '@concordat/protocol';
import * as fc from 'fast-check';
import { FairQueue, Fifo } from './queues';

describe('Fifo', () => {
  it('returns items in insertion order for any mix of push and shift', async () => {
    await fc.assert(
      fc.property(fc.array(fc.oneof(fc.constant('take' as const), fc.nat(2000)), { maxLength: 40 }), (moves) => {
        const fifo = new Fifo<number>();
        const model: number[] = [];
        let next = 0;
        for (const move of moves) {
          if (move === 'take') expect(fifo.shift()).toBe(model.shift());
          else {
            for (let i = 0; i < move; i++, next++) {
              model.push(next);
              fifo.push(next);
            }
          }
          expect([fifo.size, fifo.peek()]).toEqual([model.length, model[0]]);
        }
      }),
    );
  });

  it('keeps no references to removed items', () => {
    const fifo = new Fifo<object>();
    for (let i = 0; i < 5000; i++) {
      fifo.push({});
      fifo.shift();
    }
    const { items } = fifo as unknown as { items: unknown[] };
    expect(items.length).toBeLessThan(3000);
    expect(items.every((item) => item === undefined)).toBe(true);
  });
});

describe('a fair queue for messages from several members', () => {
  const queueOf = (itemsMax: number, bytesMax: number) => new FairQueue<string>(() => ({ itemsMax, bytesMax }));

  it("serves members round-robin, and each member's items in order", () => {
    const queue = queueOf(10, 100);
    for (const item of ['a1', 'a2', 'a3']) queue.push(memberIndex(0), item, 1);
    queue.push(memberIndex(1), 'b1', 1);
    queue.push(memberIndex(2), 'c1', 1);
    queue.push(memberIndex(1), 'b2', 1);
    expect(Array.from({ length: 7 }, () => queue.take())).toEqual(['a1', 'b1', 'c1', 'a2', 'b2', 'a3', undefined]);
  });

  it('limits messages and bytes per member, but accepts an oversized message if that member has nothing queued', () => {
    const queue = queueOf(2, 10);
    expect([queue.push(memberIndex(0), 'huge', 50), queue.push(memberIndex(0), 'more', 1)]).toEqual([true, false]);
    expect(['x', 'y', 'z'].map((item) => queue.push(memberIndex(1), item, 5))).toEqual([true, true, false]);
    expect(queue.size).toBe(3);
    expect(queue.take()).toBe('huge');
    expect(queue.push(memberIndex(0), 'again', 10)).toBe(true);
  });

  it('never exceeds its limits, and never loses an accepted item', async () => {
    const move = fc.oneof(
      fc.constant(undefined),
      fc.record({ member: fc.nat(3), bytes: fc.integer({ min: 1, max: 6 }) }),
    );
    await fc.assert(
      fc.property(fc.array(move, { maxLength: 100 }), (moves) => {
        const queue = new FairQueue<{ member: number; bytes: number }>(() => ({ itemsMax: 4, bytesMax: 12 }));
        const held = new Map<number, { member: number; bytes: number }[]>([0, 1, 2, 3].map((member) => [member, []]));
        for (const item of moves) {
          if (item === undefined) {
            const taken = queue.take();
            if (taken !== undefined) expect(held.get(taken.member)!.shift()).toBe(taken);
          } else if (queue.push(memberIndex(item.member), item, item.bytes)) held.get(item.member)!.push(item);
          let size = 0;
          for (const line of held.values()) {
            size += line.length;
            expect(line.length).toBeLessThanOrEqual(4);
            expect(line.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThanOrEqual(12);
          }
          expect(queue.size).toBe(size);
        }
      }),
    );
  });
});
