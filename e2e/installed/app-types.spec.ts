import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EmptyFolder, packed, ROOT } from './empty-folder';

const COUNTER = `import type { CallContext, QueryContext } from '@concordat/client';
interface Tree { children: Tree[]; at: { toJSON(): string } }
export const calls = {
  add({ by }: { by: number }, { store }: CallContext<number>) {
    store.put('n', (store.get('n') ?? 0) + by);
    return store.get('n') ?? 0;
  },
  reset() {},
  then: () => 1,
};
export const queries = {
  total: (_: unknown, { store }: QueryContext<number>) => store.get('n'),
  tree: (_: { depth?: number }): Tree => ({ children: [], at: { toJSON: () => '' } }),
};`;

const USER = `import { MemoryAppStore, type QueryContext, type SwarmClient } from '@concordat/client';
import * as board from './task-board.mjs';
import { calls, queries } from './counter.mjs';

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
declare function typeOf<A>(value: A): { is<B>(same: Same<A, B>): void };

export async function compiled(swarm: SwarmClient, context: QueryContext) {
  const counter = swarm.app<typeof import('./counter.mjs')>('counter');
  typeOf(await counter.calls.add({ by: 1 }, { timeoutMs: 1 })).is<number>(true);
  typeOf(await counter.calls.reset()).is<null>(true);
  typeOf(await counter.call('then')).is<number>(true);
  typeOf(await counter.query('total')).is<number | null>(true);
  typeOf((await counter.queries.tree()).children[0].at).is<string>(true);
  typeOf(await swarm.app('any').calls.anything(1)).is<unknown>(true);
  // @ts-expect-error
  await counter.calls.add({ by: '1' });
  // @ts-expect-error
  await counter.call('add');
  // @ts-expect-error
  await counter.calls.total();
  // @ts-expect-error
  await counter.calls.then();
  // @ts-expect-error
  await swarm.app<{ calls: typeof calls }>('counter').query('total');
  // @ts-expect-error
  context.store.put('n', 1);

  const tasks = swarm.app<typeof import('./task-board.mjs')>('board');
  await tasks.calls.post({ title: 'a' });
  await tasks.queries.tasks();
  // @ts-expect-error
  await tasks.calls.post({ title: 'a', claim_ms: 'long' });
  // @ts-expect-error
  await tasks.calls.claim();
  // @ts-expect-error
  await tasks.call('absent');
}

const store = new MemoryAppStore<number>();
calls.add({ by: 1 }, { store, caller: null, time: 0 });
const total: number = store.call(calls.add, { by: 2 });
console.log(total, store.query(queries.total), new MemoryAppStore().call(board.calls.post, { title: 'a' }).state);`;

afterAll(() => EmptyFolder.removeAll());

it('the installed client types the calls of TypeScript and JavaScript applications, and runs them in memory', async () => {
  const folder = await new EmptyFolder().install('--omit=optional', packed('concordat-client'));
  cpSync(join(ROOT, 'docs/examples/task-board.mjs'), folder.file('task-board.mjs'));
  writeFileSync(folder.file('counter.mts'), COUNTER);
  writeFileSync(folder.file('user.mts'), USER);
  const options = ['--strict', '--allowJs', '--skipDefaultLibCheck', '--module', 'nodenext', '--outDir', 'out'];
  await folder.run(join(ROOT, 'node_modules/typescript/bin/tsc'), ...options, 'user.mts');
  expect(await folder.run('node', 'out/user.mjs')).toBe('3 3 open');
});
