import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DAY_MS } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import type { RequireApprovalOptions } from '../approvals/approval-options';
import { requireApproval } from '../approvals/require-approval';
import { requireApproval as protectTool } from '../frameworks/ai-sdk';
import { PAYMENT, TicketScene } from '../testing/ticket-scene';
import { fileStore } from './file-store';
import { PRUNED_MAX } from './store-upkeep';
import { withTicket } from './with-ticket';

let folder: string;
let scene: TicketScene;
let effect: jest.Mock<unknown, [unknown]>;
let version = 0;
const { now } = Date;

/** The process remembers `keep_ms` by the policy's version, and all scenes have one swarm id. */
function policy(keepMs = 30 * DAY_MS, terms = {}): void {
  for (let count = ++version; count > 0; count--)
    scene.policy({ keep_ms: keepMs, remember_ms: 0, life_ms: 60_000 + count, ...terms });
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-upkeep-'));
  scene = new TicketScene();
  policy();
  effect = jest.fn<unknown, [unknown]>(() => 'paid');
  jest.spyOn(process.stderr, 'write').mockReturnValue(true);
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

/**
 * Sets the local clock and the log time to so many days from now. The policy then begins to remember keys, as in a swarm
 * that is migrated after it has forgotten some.
 */
function day(local: number, log = local): void {
  jest.spyOn(Date, 'now').mockImplementation(() => now() + local * DAY_MS);
  scene.link.aheadMs = (log - local) * DAY_MS;
  scene.link.operate({ op: 'put', key: 'day', value: String(local) });
  policy(30 * DAY_MS, { remember_ms: undefined });
}

const protect = (options: RequireApprovalOptions<[unknown]>) =>
  requireApproval(effect, { kind: 'pay', cost: 0, swarm: scene.payer, store: folder, ...options });
const pay = (key = 'invoice-17', options: RequireApprovalOptions<[unknown]> = {}) =>
  protect({ key, ...options }).run(PAYMENT);
const filesOf = ({ id }: Ticket): string[] => readdirSync(folder).filter((name) => name.includes(`-${id}.`));
const ticketCount = async (): Promise<number> => (await scene.payer.tickets.list()).tickets.length;

it.each([
  ['done', { result: 'paid', ticket: { state: 'done' } }],
  ['failed', { code: 'UNREPORTED' }],
] as const)('a report that arrives after its ticket has shrunk as %s gives %j', async (outcome, expected) => {
  scene = new TicketScene();
  const { tickets } = scene.payer;
  jest.spyOn(tickets, 'finish').mockImplementationOnce(async (id, end) => {
    await tickets.finish(id, { ...end, outcome });
    scene.shrink();
    return tickets.finish(id, end);
  });
  expect(await pay().catch((thrown: unknown) => thrown)).toMatchObject(expected);
});

describe('a protected function whose key the swarm has forgotten', () => {
  it('returns the stored result without a new ticket, and later only the outcome', async () => {
    const { ticket } = await pay();
    day(31);
    const expected = { repeated: true, ticket: { id: ticket.id, state: 'done', partial: 'shrunk' } };
    expect(await pay()).toMatchObject({ ...expected, result: 'paid' });
    expect(await protect({ key: 'invoice-17' }).request(PAYMENT)).toMatchObject(expected.ticket);
    expect(await ticketCount()).toBe(0);
    await pay('invoice-18');
    expect(filesOf(ticket)).toEqual([]);
    day(4000);
    expect(await pay()).toMatchObject({
      ...expected,
      result: null,
      resultUnavailable: true,
    });
    expect(effect).toHaveBeenCalledTimes(2);
  });

  it('returns the stored result also if the swarm still has a record of the key', async () => {
    scene = new TicketScene();
    const { ticket } = await pay();
    scene.shrink();
    expect(await pay()).toMatchObject({ result: 'paid', repeated: true, ticket: { id: ticket.id, partial: 'shrunk' } });
  });

  it('withdraws a new ticket that was granted anyway', async () => {
    await pay();
    day(31);
    const second = await scene.payer.tickets.request({
      kind: 'pay',
      key: 'invoice-17',
      arguments: PAYMENT,
      costMax: 0,
    });
    expect(await pay()).toMatchObject({ repeated: true });
    expect(scene.now(second)?.state).toBe('revoked');
  });

  it('fails with KEY_REUSED for other arguments, and runs with `reuse`', async () => {
    await pay();
    day(31);
    await expect(protect({ key: 'invoice-17' })({ invoice: 18 })).rejects.toMatchObject({ code: 'KEY_REUSED' });
    expect(await pay('invoice-17', { reuse: true })).toMatchObject({ repeated: false });
    expect(await pay('invoice-17', { reuse: true })).toMatchObject({ repeated: true });
  });

  it('gives another client only the outcome of a default key', async () => {
    const other = scene.link.client();
    policy(30 * DAY_MS, { executors: [scene.payer, other].map(({ tickets }) => tickets.id) });
    await protect({ repeat: false })(PAYMENT);
    day(31);
    expect(await protect({ repeat: false, swarm: other }).run(PAYMENT)).toMatchObject({ result: null, repeated: true });
  });

  it("does not give another function of the same name the first one's result", async () => {
    const options = { key: 'other-code', cost: 0, swarm: scene.payer, store: folder };
    const archive = { pay: () => 'done' }.pay;
    await requireApproval(archive, { ...options, purpose: 'archive' })();
    day(31);
    await expect(requireApproval(archive, { ...options, purpose: 'erase' })()).rejects.toThrow('another function');
  });

  it('tells two conversations with the same tool call id apart', async () => {
    const tool = { execute: (_: object, { context }: { toolCallId: string; context: object }) => effect(context) };
    const close = protectTool(tool, { kind: 'pay', cost: 0, swarm: scene.payer, store: folder });
    const closeFor = (user: string): unknown => close.execute({}, { toolCallId: 'call_0', context: { user } });
    for (const user of ['ann', 'bob']) await closeFor(user);
    day(31);
    for (const user of ['bob', 'ann', 'eve']) expect(await closeFor(user)).toBe('paid');
    expect(effect.mock.calls).toEqual([[{ user: 'ann' }], [{ user: 'bob' }], [{ user: 'eve' }]]);
  });
});

describe("the pruning of a protected function's store", () => {
  it('leaves nothing of a call with `repeat: true`', async () => {
    const { ticket } = await protect({ repeat: true }).run(PAYMENT);
    day(31);
    await protect({ repeat: true })(PAYMENT);
    expect([filesOf(ticket), readdirSync(folder).includes('markers')]).toEqual([[], false]);
    expect(readdirSync(join(folder, 'due'))).toHaveLength(1);
  });

  it.each([
    ['before `keep_ms` has passed', 29, 29],
    ['if only the local clock has jumped', 31, 0],
    ['if only the log time has jumped', 0, 31],
  ])('keeps a record %s', async (_, local, log) => {
    const { ticket } = await pay();
    day(local, log);
    await pay('invoice-18').catch(() => undefined);
    expect(filesOf(ticket)).toHaveLength(2);
  });

  it("keeps a record while the ticket's receipt is valid", async () => {
    policy(1000, { receipt_ms: 600_000 });
    const { ticket } = await pay();
    day(0.005);
    await pay('invoice-18');
    expect(filesOf(ticket)).toHaveLength(2);
    day(0.01);
    await pay('invoice-19');
    expect(filesOf(ticket)).toEqual([]);
  });

  it('keeps a record that was not reported', async () => {
    jest.spyOn(scene.payer.tickets, 'finish').mockRejectedValueOnce(new Error('no response'));
    await expect(pay()).rejects.toMatchObject({ code: 'UNREPORTED' });
    day(90);
    await pay('invoice-18');
    expect(await pay()).toMatchObject({ result: 'paid', repeated: true });
  });

  it('deletes a limited number of records in each call, also beside another process', async () => {
    const store = await fileStore(folder);
    for (let id = 0; id < PRUNED_MAX + 5; id++) {
      const ticket = `${'a'.repeat(32)}-${id}`;
      writeFileSync(join(folder, `${ticket}.begun`), '');
      await store.pruning?.schedule({ ticket, dueMs: 1, keepsBegun: false });
    }
    const left = (): number => readdirSync(folder).filter((name) => name.startsWith('aaaa')).length;
    await pay();
    expect(left()).toBe(5);
    await Promise.all([1, 2, 3].map(async () => (await fileStore(folder)).pruning?.prune(now(), PRUNED_MAX)));
    expect(left()).toBe(0);
  });

  it('returns the result with a warning if it fails', async () => {
    const warned = jest.spyOn(process, 'emitWarning').mockReturnValue();
    writeFileSync(join(folder, 'due'), '');
    expect(await pay()).toMatchObject({ result: 'paid', ticket: { state: 'done' } });
    expect(warned.mock.calls).toEqual([[expect.stringContaining('cannot update or prune'), 'ConcordatWarning']]);
  });

  it('gives the records of version 0.4.0 a marker while their tickets are known, and prunes them', async () => {
    const store = await fileStore(folder);
    const old = async (key: string): Promise<Ticket> =>
      (await withTicket(scene.payer, { kind: 'pay', store }, effect)(await scene.ask({ key }), PAYMENT)).ticket;
    const forgotten = await old('invoice-16');
    day(31);
    const known = await old('invoice-17');
    rmSync(join(folder, 'markers'), { recursive: true });
    for (const file of readdirSync(folder).filter((name) => name.endsWith('.json')))
      writeFileSync(join(folder, file), readFileSync(join(folder, file), 'utf8').replace(/,"check":"\w+"/, ''));
    const warned = jest.spyOn(process, 'emitWarning').mockReturnValue();
    await pay('invoice-18');
    expect(warned.mock.calls).toEqual([[expect.stringContaining('can run again'), 'ConcordatWarning']]);
    day(62);
    await pay('invoice-19');
    expect([filesOf(known), filesOf(forgotten)]).toEqual([[], [expect.stringMatching(/begun$/)]]);
    expect(await pay()).toMatchObject({ repeated: true, ticket: { id: known.id, state: 'done' } });
  });
});
