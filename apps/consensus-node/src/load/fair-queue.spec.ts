import { FairQueue, type Flow, IDLE_FLOWS_MAX } from './fair-queue';

let queue: FairQueue<{ readonly flow: Flow; readonly cost: number }>;
beforeEach(() => (queue = new FairQueue({ credit: 2, weights: { urgent: 4 } })));

function add(flow: string, count = 1, cost = 1): void {
  for (let index = 0; index < count; index++) queue.push({ flow: flow.split('/'), cost });
}

/** Serves items, and returns how many each of the widest groups got. */
function serve(count: number): Record<string, number> {
  const served: Record<string, number> = {};
  for (let index = 0; index < count; index++) {
    const { flow, cost } = queue.shift()!;
    queue.charge(flow, cost);
    served[flow[0]!] = (served[flow[0]!] ?? 0) + 1;
  }
  return served;
}

describe('a fair queue', () => {
  it('gives flows equal cost, not equal numbers of items', () => {
    add('lists', 100, 10);
    add('gets', 100);
    expect(serve(55)).toEqual({ lists: 5, gets: 50 });
  });

  it('gives a group no larger share for having more flows', () => {
    for (let index = 0; index < 100; index++) add(`many/${index}`);
    add('one/0', 100);
    expect(serve(40)).toEqual({ many: 20, one: 20 });
  });

  it('gives a weighted group a larger share without starving the others', () => {
    add('urgent', 100);
    add('normal', 100);
    expect(serve(50)).toEqual({ urgent: 40, normal: 10 });
  });

  it('lets a flow that was idle go first, but only up to its credit', () => {
    add('modest');
    add('heavy', 1_000);
    serve(500);
    add('modest', 100);
    expect(serve(3)).toEqual({ modest: 3 });
    expect(serve(20)).toEqual({ modest: 10, heavy: 10 });
  });

  it('keeps serving an old flow while new flows arrive continuously', () => {
    add('old', 100);
    const turns = Array.from({ length: 60 }, (_, index) => (add(`new ${index}`), serve(1)));
    expect(turns.filter((turn) => 'old' in turn).length).toBeGreaterThan(4);
  });

  it.each([
    [IDLE_FLOWS_MAX - 1, 'other'],
    [IDLE_FLOWS_MAX, 'costly'],
  ])('remembers the cost of a limited number of idle flows (after %i others, "%s" goes first)', (others, first) => {
    add('costly', 1, 100);
    serve(1);
    for (let index = 0; index < others; index++) add(String(index), 1, 0);
    serve(others);
    add('costly');
    add('other');
    expect(serve(1)).toEqual({ [first]: 1 });
  });
});
