import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Ticket } from '@concordat/shared-state';
import { requireApproval } from '../approvals/require-approval';
import { MemoryTable, type Payment, PAYMENT, TicketScene, unavailable } from '../testing/ticket-scene';
import { fileStore } from './file-store';
import { withCheck } from './record-check';
import { storedGrant } from './store-access';
import type { TicketStore } from './ticket-store';
import { transactionStore } from './transaction-store';
import { withTicket } from './with-ticket';

let folder: string;
let scene: TicketScene;
let effect: jest.Mock<string, [Payment]>;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-check-'));
  scene = new TicketScene();
  effect = jest.fn(({ invoice }) => `paid ${invoice}`);
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

const nameOf = (ticket: Ticket): string => storedGrant(scene.payer.tickets.originId ?? '', ticket).ticket;
const fileOf = (ticket: Ticket): string => join(folder, `${nameOf(ticket)}.json`);
const edit = (ticket: Ticket, change: (text: string) => string): void =>
  writeFileSync(fileOf(ticket), change(readFileSync(fileOf(ticket), 'utf8')));
const withoutCheck = (text: string): string => text.replace(/,"check":"\w+"/, '');

const wrapped = (invoice = 17) =>
  requireApproval(effect, { kind: 'pay', key: `invoice-${invoice}`, cost: 0, swarm: scene.payer, store: folder }).run({
    ...PAYMENT,
    invoice,
  });
const execute = async (ticket: Ticket, store?: TicketStore<unknown>) =>
  withTicket(scene.payer, { kind: 'pay', store: store ?? (await fileStore(folder)) }, effect)(ticket, PAYMENT);

async function unreported(): Promise<Ticket> {
  jest.spyOn(scene.payer.tickets, 'finish').mockRejectedValueOnce(new Error('no response'));
  await expect(wrapped()).rejects.toMatchObject({ code: 'UNREPORTED' });
  return (await scene.payer.tickets.find('pay', 'invoice-17')) as Ticket;
}

const DAMAGES: [string, (text: string) => string][] = [
  ['has another result', (text) => text.replace('paid 17', 'paid 99')],
  ['has another outcome', (text) => text.replace('done', 'no_effect')],
  ['is truncated', (text) => text.slice(0, 30)],
  ['is empty', () => ''],
  ['is null', () => 'null'],
  ['has no outcome', () => '{}'],
];

describe('a stored record', () => {
  it.each(DAMAGES)('is not returned after the report if it %s', async (_, damage) => {
    const { ticket } = await wrapped();
    edit(ticket, damage);
    expect(await wrapped()).toMatchObject({ result: null, resultUnavailable: true });
    await expect(execute(ticket)).rejects.toMatchObject({ ...unavailable('is damaged'), result: undefined });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it.each(DAMAGES)('makes an unreported ticket unsure if it %s', async (_, damage) => {
    edit(await unreported(), damage);
    await expect(wrapped()).rejects.toThrow(/is unsure \(its record in the store is damaged/);
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('is not reported for a ticket if it was copied from another one', async () => {
    const { ticket: other } = await wrapped(18);
    edit(await unreported(), () => readFileSync(fileOf(other), 'utf8'));
    await expect(wrapped()).rejects.toMatchObject({ code: 'UNSURE' });
  });

  it("of version 0.4.0 is returned only if it matches the ticket's digest", async () => {
    const { ticket } = await wrapped();
    edit(ticket, withoutCheck);
    expect(await wrapped()).toEqual({ result: 'paid 17', ticket, repeated: true });
    edit(ticket, (text) => text.replace('paid 17', 'paid 99'));
    expect(await wrapped()).toMatchObject({ result: null });
  });

  it('prevents a second run after the file that marks its beginning was lost', async () => {
    rmSync(fileOf(await unreported()).replace(/json$/, 'begun'));
    expect(await wrapped()).toMatchObject({ result: 'paid 17', repeated: true });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it.each(DAMAGES)('in a database is not returned if it %s', async (_, damage) => {
    const table = new MemoryTable();
    const { ticket } = await execute(await scene.ask(), transactionStore(table));
    const key = `ticket-${nameOf(ticket)}`;
    table.rows.set(key, damage(table.rows.get(key) ?? ''));
    await expect(execute(ticket, transactionStore(table))).rejects.toMatchObject({
      ...unavailable(),
      result: undefined,
    });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it("does not fail the first call if a user's store removes its result", async () => {
    const files = await fileStore(folder);
    const once: TicketStore['once'] = (grant, work) =>
      files.once(grant, async () => ({ ...(await work(undefined)), result: 'null' }));
    expect(await execute(await scene.ask(), { ...files, once })).toMatchObject({ result: 'paid 17', repeated: false });
  });

  it('has the same check as in Python', () => {
    const run = { id: 5, kind: 'pay', key: 'Müller', digest: 'ab' };
    expect(withCheck({ outcome: 'done', cost: 7, result: '"€"' }, 'cd', run).check).toBe(
      '9bdd638590277c7d9c3713d339590f11',
    );
  });
});
