import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { ApprovalScene } from '../testing/approval-scene';
import type { RequireApprovalOptions } from './approval-options';
import { requireApproval } from './require-approval';

let folder: string;
let scene: ApprovalScene;
let printed: jest.SpyInstance;
/** The process remembers calls, so each test has its own kind. */
let kind = 'pay';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-closures-'));
  scene = new ApprovalScene();
  kind += 'x';
  scene.policy({ kinds: [kind] });
  printed = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

type Pay = () => string;
type Options = RequireApprovalOptions<[]>;

const protect = (fn: Pay, options: Options = { key: 'invoice-17' }) =>
  requireApproval(fn, { kind, cost: 0, swarm: scene.payer, store: folder, onWaiting: scene.approve, ...options });
const output = (): string => printed.mock.calls.join();

class Bank {
  constructor(readonly tenant: string) {}
  pay(): string {
    return this.tenant;
  }
  payer(): Pay {
    return () => this.tenant;
  }
}

const byName =
  (tenant: string): Pay =>
  () =>
    tenant;
const byBank =
  (bank: Pick<Bank, 'tenant'>): Pay =>
  () =>
    bank.tenant;
const byFunction =
  (pay: Pay): Pay =>
  () =>
    pay();

describe('two closures of one function with equal keys', () => {
  it.each<[string, (tenant: string) => Pay]>([
    ['tenant', byName],
    ['shop', (shop) => () => `?shop=${shop}`.replace('?shop=', '')],
    ['pay.pay.tenant', (tenant) => byFunction(byFunction(byName(tenant)))],
    ['bank.tenant', (tenant) => byBank({ tenant })],
    ['bank.tenant', (tenant) => byBank(new Bank(tenant))],
    ['this.tenant', (tenant) => Bank.prototype.pay.bind(new Bank(tenant))],
    ['bound argument 0', (tenant) => ((name: string) => name).bind(null, tenant)],
  ])('share neither an approval nor a result if they differ in %s', async (name, payFor) => {
    for (const options of [{ key: 'invoice-17' }, { repeat: false }]) {
      await protect(payFor('ada'), options).request();
      await expect(protect(payFor('bob'), options)()).rejects.toThrow(`another value of \`${name}\``);
      expect(await protect(payFor('ada'), options)()).toBe('ada');
      await expect(protect(payFor('bob'), options)()).rejects.toThrow('name the tenant');
    }
    expect(await protect(payFor('bob'), { key: 'bob/invoice-17' })()).toBe('bob');
  });

  it('share no result with another tenant, also if they name the same resource', async () => {
    const options = { key: 'invoice-17', resource: 'invoices/17' };
    await protect(byName('ada'), options)();
    await expect(protect(byName('bob'), options)()).rejects.toThrow('another value of `tenant`');
  });

  it('are one action if they differ in a number that is no id', async () => {
    const handler =
      (shopId: number, tries: number): Pay =>
      () =>
        `${shopId} ${tries}`;
    for (const tries of [1, 2]) expect(await protect(handler(7, tries))()).toBe('7 1');
    await expect(protect(handler(8, 1))()).rejects.toThrow('`shopId`');
  });

  it('print no warning about a constant of a CommonJS module', async () => {
    const load = compileFunction("const bank = 'bank.example'; return () => bank;") as () => Pay;
    const pay = protect(load());
    expect([await pay(), await pay(), output()]).toEqual(['bank.example', 'bank.example', '']);
  });

  it('are one action, without a warning, if they have captured the same values', async () => {
    for (const _ of [1, 2]) expect(await protect(byName('ada'), { key: 'ada/17' })()).toBe('ada');
    expect(output()).toBe('');
  });

  it('are one action if they differ only in the id of a request, or in their own state', async () => {
    function handler(requestId: string): Pay {
      let runs = 0;
      return () => `${requestId} ${++runs}`;
    }
    for (const id of ['first', 'second']) expect(await protect(handler(id))()).toBe('first 1');
  });

  it('are one action if a captured job differs in fields that name no owner', async () => {
    const handler =
      (job: { step: string; userId: number }): Pay =>
      () =>
        job.step;
    for (const step of ['start', 'resume']) expect(await protect(handler({ step, userId: 1 }))()).toBe('start');
    await expect(protect(handler({ step: 'resume', userId: 2 }))()).rejects.toThrow('`job.userId`');
  });

  it('are one action if a variable that they share has changed', async () => {
    let mode = 'first';
    const handler = (): Pay => () => mode;
    await protect(handler())();
    mode = 'second';
    expect(await protect(handler())()).toBe('first');
  });

  it.each<[string, (tenant: string) => Pay, Options]>([
    ['they hold different functions', (text) => byFunction(() => text), { key: 'a' }],
    ['they are arrow functions that read `this`', (tenant) => new Bank(tenant).payer(), { key: 'a' }],
    ['they name the same resource', (user) => () => user, { key: 'a', resource: 'account' }],
  ])('are one action, with a warning, if %s', async (_, payFor, options) => {
    for (const tenant of ['ada', 'bob']) expect(await protect(payFor(tenant), options)()).toBe('ada');
    expect(output()).toContain('share its approval and its result');
  });

  it('are one action, with a warning, if the runtime has no inspector', async () => {
    jest.spyOn(process, 'getBuiltinModule').mockReturnValue(undefined);
    for (const tenant of ['ada', 'bob']) await protect(byName(tenant))();
    expect(output()).toContain('share its approval and its result');
  });

  it('name the variable that a stored result does not cover, because the other may be in another process', async () => {
    const pay = protect(byName('ada'));
    await pay();
    expect(output()).toBe('');
    await pay();
    expect(output()).toContain('does not cover `tenant`');
  });
});
