import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { requireApproval } from '../approvals/require-approval';
import { MemoryTable, PAYMENT, TicketScene } from '../testing/ticket-scene';
import { transactionStore } from './transaction-store';
import { withTicket } from './with-ticket';

let folder: string;
let scene: TicketScene;
/** The state of the ticket at each step of the generator. */
let states: unknown[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-lazy-'));
  scene = new TicketScene();
  states = [];
  jest.spyOn(process, 'emitWarning').mockReturnValue();
  jest.spyOn(process.stderr, 'write').mockReturnValue(true);
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

function* steps(): Generator<string> {
  for (const step of ['debited', 'credited']) {
    states.push(scene.link.state.tickets.registry.find('pay', 'invoice-17')?.state);
    yield step;
  }
}

async function* asyncSteps(): AsyncGenerator<string> {
  for (const step of steps()) yield await Promise.resolve(step);
}

class Report {
  readonly lines = steps();
}

const pay = <Result>(fn: () => Result) =>
  requireApproval(fn, { kind: 'pay', key: 'invoice-17', cost: 0, swarm: scene.payer, store: folder }).run();

describe('an iterator that an effect returns', () => {
  it.each<[string, () => Iterable<string> | AsyncIterable<string>]>([
    ['a generator', steps],
    ['an asynchronous generator', asyncSteps],
    ['an iterable object', () => ({ [Symbol.asyncIterator]: asyncSteps })],
    ['a stream of objects', () => Readable.from(steps())],
  ])('runs while the ticket is started, and only once, if it is %s', async (_, lazy) => {
    const items = [];
    for await (const item of (await pay(() => lazy())).result) items.push(item);
    expect([items, states]).toEqual([
      ['debited', 'credited'],
      ['started', 'started'],
    ]);
    expect(await pay(() => lazy())).toMatchObject({ result: items, repeated: true });
  });

  it("runs inside a database's transaction", async () => {
    const table = new MemoryTable();
    const call = withTicket(scene.payer, { kind: 'pay', store: transactionStore(table) }, function* (_, context) {
      yield context.transaction.set('paid', 'yes').size;
    });
    await call(await scene.ask(), PAYMENT);
    expect(table.rows.get('paid')).toBe('yes');
  });

  it('makes the ticket unsure if it throws', async () => {
    function* failing(): Generator<string> {
      yield 'debited';
      throw new Error('timeout');
    }
    await expect(pay(() => failing())).rejects.toMatchObject({ code: 'UNSURE', cause: { message: 'timeout' } });
  });

  it('makes the ticket unsure if it has more than 100,000 items', async () => {
    const items = new Array<number>(100_001).fill(0);
    await expect(pay(() => items.values())).rejects.toMatchObject({ code: 'UNSURE', cause: { name: 'RangeError' } });
  });

  it('does not run, and its ticket is not done, if it is only a part of the result', async () => {
    await expect(pay(() => ({ lines: [steps()] }))).rejects.toMatchObject({ code: 'UNSURE' });
    expect(states).toEqual([]);
  });

  it.each<[string, () => unknown]>([
    ['a Map', () => new Map([['lines', steps()]])],
    ['a returned instance', () => new Report()],
  ])('does not make its ticket done if it is in %s', async (_, holder) => {
    await expect(pay(holder)).rejects.toMatchObject({ code: 'UNSURE' });
  });

  it('is not read if it is a stream of bytes', async () => {
    const download = Readable.from(['abc'], { objectMode: false });
    expect((await pay(() => download)).result).toBe(download);
  });
});
