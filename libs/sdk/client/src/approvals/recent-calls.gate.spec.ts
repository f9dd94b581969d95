import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ApprovalScene } from '../testing/approval-scene';
import type { RequireApprovalOptions } from './approval-options';
import { requireApproval } from './require-approval';

let folder: string;
let scene: ApprovalScene;
let paid: string[];
/** The process remembers calls, so each test has its own kind. */
let kind = 'pay';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-closures-'));
  scene = new ApprovalScene();
  kind += 'x';
  paid = [];
  scene.policy({ kinds: [kind] });
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

type Pay = () => string;
type Options = RequireApprovalOptions<[]>;

const settings = () => ({ kind, cost: 0, swarm: scene.payer, store: folder, onWaiting: scene.approve });
const protect = (fn: Pay, options: Options = { key: 'invoice-17' }) =>
  requireApproval(fn, { ...settings(), ...options });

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
