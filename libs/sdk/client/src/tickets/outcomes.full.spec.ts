import { mkdtempSync, promises as files, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Ticket } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { PAYMENT, TicketScene, unavailable } from '../testing/ticket-scene';
import { fileStore } from './file-store';
import { type EffectContext, withTicket } from './with-ticket';
import { done } from './outcomes';
import { EffectError } from './ticket-store';

const MIB = 1024 * 1024;

let folder: string;
let scene: TicketScene;
let ticket: Ticket;
let emitWarning: jest.SpyInstance;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-outcomes-'));
  scene = new TicketScene();
  ticket = await scene.ask();
  emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation();
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});

const pay = async (effect: (context: EffectContext<undefined>) => unknown = jest.fn()) =>
  withTicket(scene.payer, { kind: 'pay', store: await fileStore(folder) }, (_, context) => effect(context))(
    ticket,
    PAYMENT,
  );
const coded = (code: string): Error => Object.assign(new Error(code), { code });

describe('the return value of an approved action run by withTicket', () => {
  const cycle: Record<string, unknown> = {};
  cycle['self'] = cycle;
  const shared = { a: 1 };
  const unreadable = {
    get secret(): never {
      throw new Error('hunter2');
    },
  };

  it.each<[string, unknown, unknown]>([
    ['BigInt', 2n ** 64n, '18446744073709551616'],
    ['Date', new Date(0), '1970-01-01T00:00:00.000Z'],
    ['Uint8Array', new Uint8Array([1, 2, 3]), 'AQID'],
    ['Number', NaN, 'NaN'],
    ['Map, BigInt', new Map([['a', 1n]]), [['a', '1']]],
    ['cycle', cycle, { self: null }],
  ])(
    'is returned unchanged to the first caller, but converted for storage with a warning, if JSON cannot represent it (types: %s)',
    async (types, fee, stored) => {
      const value = { id: 'tr_1', fee };
      const warning = `the stored result differs in values that JSON lacks: ${types}`;
      const first = await pay(() => value);
      expect(first.result).toBe(value);
      expect(first).toMatchObject({ warning, ticket: { state: 'done', reason: warning } });
      await expect(pay()).rejects.toMatchObject({ ...unavailable(warning), result: { id: 'tr_1', fee: stored } });
      expect(emitWarning).toHaveBeenCalledTimes(1);
    },
  );

  it.each<[string, () => unknown, unknown]>([
    ['undefined', () => undefined, null],
    ['a list with the same object twice', () => [shared, shared], [shared, shared]],
  ])('is stored without a warning if it is %s', async (_, effect, stored) => {
    expect(await pay(effect)).toEqual({ result: effect(), ticket: scene.now(ticket), repeated: false });
    expect(await pay()).toEqual({ result: stored, ticket: scene.now(ticket), repeated: true });
  });

  it('is stored up to a size of 16 MiB', async () => {
    expect((await done('x'.repeat(16 * MIB - 2), 0, ticket)).result?.length).toBe(16 * MIB);
  });

  it.each<[string, () => unknown]>([
    ['it has more than 16777216 bytes', () => 'x'.repeat(16 * MIB - 1)],
    ['it cannot be written as JSON', () => unreadable],
  ])('is not stored, so the first caller gets a warning and a repeat fails, if %s', async (why, make) => {
    const value = make();
    const warning = `the result was not stored: ${why}`;
    const first = await pay(() => value);
    expect([first.result === value, first.warning]).toEqual([true, warning]);
    await expect(pay()).rejects.toMatchObject({ ...unavailable(warning), ticket: { result: null } });
  });

  it.each<[string, ('open' | 'appendFile')[]]>([
    ['no new file', ['open']],
    ['no write at all', ['open', 'appendFile']],
  ])(
    'is returned with a warning, and the ticket completes, if a full disk prevents storing it (the disk allows %s)',
    async (_, calls) => {
      const fill = (): string => {
        for (const call of calls) jest.spyOn(files, call).mockRejectedValue(coded('ENOSPC'));
        return 'paid';
      };
      const warning = 'the result was not stored: the store failed with ENOSPC';
      expect(await pay(fill)).toMatchObject({ result: 'paid', warning, ticket: { state: 'done', reason: warning } });
      await expect(pay()).rejects.toMatchObject(unavailable(warning));
    },
  );

  it('is attached to the error if the outcome cannot be reported to the swarm', async () => {
    const cutOff = (): bigint => {
      scene.link.all(() => Promise.reject(new RefusedRequest(400, 'LOST', 'lost')));
      return 30n;
    };
    const error = (await pay(cutOff).catch((thrown: unknown) => thrown)) as { code: string; result: unknown };
    expect([error.code, error.result === 30n]).toEqual(['UNREPORTED', true]);
  });
});

describe('an invalid cost that an approved action charges to its ticket', () => {
  it.each<[unknown, string, number]>([
    [12.5, '12.5', 13],
    [-1, '-1', 100],
    [101, '101', 100],
    [NaN, 'NaN', 100],
    [true, 'of type boolean', 100],
    [undefined, 'of type undefined', 100],
  ])(
    'is rounded up if fractional, and otherwise replaced by the approved maximum, with a warning (cost: %s)',
    async (amount, given, cost) => {
      const warning = `the charge ${given} is not an integer from 0 to 100: ${cost} was booked`;
      const answer = await pay(({ charge }) => charge(amount as number));
      expect(answer).toMatchObject({ warning, ticket: { state: 'done', cost, reason: warning } });
    },
  );

  it("is reported in the ticket's failure reason if the action also fails", async () => {
    const reason = 'declined; the charge 0.5 is not an integer from 0 to 100: 1 was booked';
    const declined = () => Promise.reject(new EffectError('failed', 'declined', 0.5));
    await expect(pay(declined)).rejects.toMatchObject({ code: 'FAILED', ticket: { cost: 1, reason } });
  });
});

describe('a file store for ticket results that cannot fsync its directory', () => {
  function failDirectorySync(code: string): void {
    const { open } = files;
    jest.spyOn(files, 'open').mockImplementation(async (...given) => {
      const handle = await open(...given);
      if ((await handle.stat()).isDirectory()) handle.sync = () => Promise.reject(coded(code));
      return handle;
    });
  }

  it('works if the system does not support directory sync', async () => {
    failDirectorySync('EPERM');
    expect(await pay(() => 'paid')).toMatchObject({ result: 'paid' });
  });

  it('fails the call if the cause is an I/O error', async () => {
    failDirectorySync('EIO');
    await expect(pay()).rejects.toThrow('EIO');
  });
});
