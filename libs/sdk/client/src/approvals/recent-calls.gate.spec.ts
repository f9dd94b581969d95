import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ToolGate } from '../frameworks/tool-gate';
import { ApprovalScene } from '../testing/approval-scene';
import type { RequireApprovalOptions } from './approval-options';
import { requireApproval } from './require-approval';

let folder: string;
let scene: ApprovalScene;
let printed: jest.SpyInstance<boolean>;
let paid: string[];
/** The process remembers calls, so each test has its own kind. */
let kind = 'pay';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-closures-'));
  scene = new ApprovalScene();
  kind += 'x';
  paid = [];
  scene.policy({ kinds: [kind] });
  printed = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

type Pay = () => string;
type Options = RequireApprovalOptions<[]>;

const settings = () => ({ kind, cost: 0, swarm: scene.payer, store: folder, onWaiting: scene.approve });
const protect = (fn: Pay, options: Options = { key: 'invoice-17' }) =>
  requireApproval(fn, { ...settings(), ...options });
const warnings = (): string[] => printed.mock.calls.map(String).filter((line) => line.includes('another function'));

class Bank {
  constructor(readonly tenant: string) {}
  pay(): string {
    paid.push(this.tenant);
    return this.tenant;
  }
}

const withToken =
  (accessToken: string): Pay =>
  () =>
    new Bank(accessToken).pay();

describe('functions with the same kind and key', () => {
  it.each<[string, Options]>([
    ['a key', { key: 'invoice-17' }],
    ['a key and a resource', { key: 'invoice-17', resource: 'account' }],
    ['the default key', { repeat: false }],
  ])('are one action with %s, whatever they have captured', async (_, options) => {
    await protect(withToken('secret-a'), options).request();
    for (const token of ['secret-b', 'secret-c']) expect(await protect(withToken(token), options)()).toBe('secret-b');
    expect(paid).toEqual(['secret-b']);
  });

  it('cause one warning per kind, without captured values, if another one receives the stored result', async () => {
    for (const key of ['invoice-17', 'invoice-18'])
      for (const token of ['secret-a', 'secret-b', 'secret-c']) await protect(withToken(token), { key })();
    expect(warnings()).toEqual([expect.stringContaining('name the tenant in the option `key`')]);
    expect(printed.mock.calls.join()).not.toContain('secret');
  });

  it('cause that warning if they are called at the same time', async () => {
    await Promise.all(['ada', 'bob'].map((token) => protect(withToken(token))()));
    expect([paid.length, warnings().length]).toEqual([1, 1]);
  });

  it('cause that warning for another instance of a method', async () => {
    const pay = protect(Reflect.get(Bank.prototype, 'pay'));
    const ada = new Bank('ada');
    for (const _ of [1, 2]) await pay.call(ada);
    expect(warnings()).toEqual([]);
    expect([await pay.call(new Bank('bob')), warnings().length]).toEqual(['ada', 1]);
  });

  it('cause that warning for another tool', async () => {
    const gate = (): ToolGate => new ToolGate({}, kind, { ...settings(), key: 'invoice-17' });
    const first = gate();
    for (const id of ['call_0', 'call_1']) await first.run({ id, input: {} }, withToken('ada'));
    expect(warnings()).toEqual([]);
    await gate().run({ id: 'call_0', input: {} }, withToken('bob'));
    expect([paid, warnings().length]).toEqual([['ada'], 1]);
  });

  it('cause no warning if the function that ran the action receives its result', async () => {
    await protect(withToken('expired')).request();
    const pay = withToken('renewed');
    for (const _ of [1, 2]) await protect(pay).with({ waitMs: 5_000 })();
    expect([paid, printed.mock.calls]).toEqual([['renewed'], []]);
  });

  it('are not kept in memory after their calls', async () => {
    setFlagsFromString('--expose-gc');
    const collectGarbage = runInNewContext('gc') as () => void;
    async function call(pay: Pay): Promise<WeakRef<Pay>> {
      await protect(pay)();
      return new WeakRef(pay);
    }
    const references = [await call(withToken('ada')), await call(withToken('bob'))];
    // A weak reference keeps its target until the current task ends.
    await setImmediate();
    collectGarbage();
    expect(references.map((each) => each.deref())).toEqual([undefined, undefined]);
  });
});
