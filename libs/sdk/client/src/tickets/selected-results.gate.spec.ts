import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requireApproval } from '../approvals/require-approval';
import { MemoryTable, PAYMENT, TicketScene, unavailable } from '../testing/ticket-scene';
import { requireResult } from './ended-ticket';
import { fileStore } from './file-store';
import { EffectError } from './ticket-store';
import { transactionStore } from './transaction-store';
import type { TicketedResult } from './types';
import { withTicket } from './with-ticket';

const TRANSFER = { id: 'tr_1', token: 'hunter2' };
type Transfer = typeof TRANSFER;
type Select = (transfer: Transfer) => unknown;

let folder: string;
let scene: TicketScene;
let emitted: jest.SpyInstance;
const transfer = jest.fn(() => TRANSFER);
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-selected-'));
  scene = new TicketScene();
  transfer.mockClear();
  emitted = jest.spyOn(process, 'emitWarning').mockReturnValue();
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

const settings = () => ({ kind: 'pay', key: 'invoice-17', cost: 0, swarm: scene.payer, store: folder });
const storedText = (): string =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'))
    .join();

const throwing = (error: Error) => (): never => {
  throw error;
};

describe.each<[string, (storedResult: Select) => Promise<() => Promise<TicketedResult<Transfer>>>]>([
  [
    'requireApproval',
    (storedResult) => Promise.resolve(requireApproval(transfer, { ...settings(), storedResult }).run),
  ],
  [
    'withTicket',
    async (storedResult) => {
      const call = withTicket(scene.payer, { kind: 'pay', store: await fileStore(folder), storedResult }, transfer);
      return call.bind(undefined, await scene.ask(), PAYMENT);
    },
  ],
  [
    'withTicket in a transaction',
    async (storedResult) => {
      const store = transactionStore(new MemoryTable());
      const call = withTicket(scene.payer, { kind: 'pay', store, storedResult }, transfer);
      return call.bind(undefined, await scene.ask(), PAYMENT);
    },
  ],
])('the option storedResult of %s', (_, protect) => {
  it.each<[string, Select]>([
    ['a function', ({ id }) => ({ id })],
    ['an asynchronous function', ({ id }) => Promise.resolve({ id })],
  ])('stores only what %s selects', async (_, select) => {
    const pay = await protect(select);
    expect((await pay()).result).toBe(TRANSFER);
    expect((await pay()).result).toEqual({ id: 'tr_1' });
    expect([transfer.mock.calls.length, emitted.mock.calls]).toEqual([1, []]);
    expect(storedText()).not.toContain('hunter2');
  });

  it.each<[string, Select]>([
    ['throws', throwing(new Error('hunter2'))],
    ['throws an EffectError', throwing(new EffectError('no_effect', 'hunter2'))],
    ['rejects', () => Promise.reject(new Error('hunter2'))],
  ])('leaves the ticket done, without a result, if the function %s', async (_, select) => {
    const pay = await protect(select);
    const warning = 'the result was not stored: the function `storedResult` threw an error';
    expect(await pay()).toMatchObject({ result: TRANSFER, warning, ticket: { state: 'done' } });
    await expect(pay().then(requireResult)).rejects.toMatchObject(unavailable(warning));
    expect(transfer).toHaveBeenCalledTimes(1);
    expect(storedText() + emitted.mock.calls.join()).not.toContain('hunter2');
  });

  it('is rejected before the effect if it is not a function', async () => {
    await expect(async () => protect('id' as never)).rejects.toThrow('storedResult: must be a function');
  });
});

it("passes an iterator's items to storedResult, and still returns all of them", async () => {
  const pay = requireApproval((): Iterable<string> => ['a', 'b'].values(), {
    ...settings(),
    storedResult: (items) => [...items].length,
  });
  expect([[...(await pay())], await pay()]).toEqual([['a', 'b'], 2]);
});
