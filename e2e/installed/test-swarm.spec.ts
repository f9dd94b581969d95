import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { guideAt } from '../acceptance/guide';
import { EmptyFolder, packed, ROOT } from './empty-folder';

const block = guideAt('docs/unit-tests.md');
const NEST = ['common', 'core', 'testing'].map((name) => `@nestjs/${name}@11.2.10`);
const JEST = [join(ROOT, 'node_modules/jest/bin/jest.js'), '--no-cache', '--json', '--detectOpenHandles'];

const IMPORTS = `import assert from 'node:assert/strict';
import { RefusedRequest, requireApproval, StateError, SwarmClient } from '@concordat/client';
import { testSwarm } from '@concordat/client/testing';`;
const REQUIRES = IMPORTS.replaceAll(/import (.*) from (.*);/g, 'const $1 = require($2);');

const SCENARIO = `async function scenario() {
  const swarm = await testSwarm();
  const { client } = swarm;
  assert(client instanceof SwarmClient);
  await swarm.setPolicy('pay');
  const lock = await client.state.lock('billing');
  const options = { swarm: client, kind: 'pay', key: 'k', cost: 0, onWaiting() {} };
  const paying = requireApproval(() => 'paid', options)();
  const ticket = await swarm.pendingTicket('pay');
  await swarm.advance(600_000);
  await swarm.approve(ticket);
  const { value } = await client.decide(await paying);
  await swarm.loseLock('billing');
  assert(lock.signal.reason instanceof StateError);
  await assert.rejects(client.call('list_keys', { limit: -1 }), RefusedRequest);
  await swarm.close();
  process.stdout.write(\`seen \${value}\\n\`);
}`;

/** Records the type of every asynchronous resource, such as TCPWRAP for a socket or PROCESSWRAP for a child process. */
const OBSERVED = `const types = new Set();
require('node:async_hooks').createHook({ init: (id, type) => types.add(type) }).enable();
${REQUIRES}
${SCENARIO}
scenario().then(() => console.log(JSON.stringify([...types].sort())));`;

const NEST_TEST = `const { Test } = require('@nestjs/testing');
const { SwarmClient } = require('@concordat/client');
const { ConcordatHealthIndicator, ConcordatModule } = require('@concordat/client/nestjs');
const { testSwarm } = require('@concordat/client/testing');
test('uses the test swarm', async () => {
  const swarm = await testSwarm();
  const module = await Test.createTestingModule({ imports: [ConcordatModule.forRoot()] })
    .overrideProvider(SwarmClient).useValue(swarm.client).compile();
  expect(await module.get(ConcordatHealthIndicator).isHealthy()).toMatchObject({ concordat: { status: 'up' } });
  await module.close();
  await swarm.close();
});`;

const TYPED = `import { type SwarmClient, withTicket } from '@concordat/client';
import { testSwarm, type TestSwarm } from '@concordat/client/testing';
await using swarm: TestSwarm = await testSwarm();
export const client: SwarmClient = await swarm.connect({ name: 'a', role: 'restricted' });
await withTicket(client, { kind: 'pay', store: swarm.store }, () => 1)(await swarm.pendingTicket('pay'), null);
// @ts-expect-error
await swarm.setPolicy('pay', { lifeMs: 1 });`;

let folder: EmptyFolder;

function run(file: string, text: string, ...runner: readonly string[]): Promise<string> {
  writeFileSync(folder.file(file), text);
  return folder.run('node', ...runner, file);
}

async function expectJestToPass(tests: number, file: string, text: string, ...options: readonly string[]) {
  const report: unknown = JSON.parse(await run(file, text, ...JEST, ...options, '--'));
  expect(report).toMatchObject({ numPassedTests: tests, openHandles: [] });
}

beforeAll(async () => {
  const others = ['vitest@5.1.2', 'reflect-metadata@0.2.2', 'rxjs@7.8.2', ...NEST];
  folder = await new EmptyFolder().install(packed('concordat-client'), ...others);
  mkdirSync(folder.file('home'));
  // Reading this context would fail.
  Object.assign(folder.env, { HOME: folder.file('home'), XDG_CACHE_HOME: '', CONCORDAT_CONTEXT: './missing.json' });
  writeFileSync(folder.file('billing.js'), block('A service', 'javascript'));
});
afterAll(() => EmptyFolder.removeAll());

describe('the test swarm of the installed client', () => {
  it.each(['{}', '{"fakeTimers":{"enableGlobally":true}}', '{"resetModules":true}'])(
    "passes the guide's Jest test with the configuration %s",
    (config) => expectJestToPass(2, 'billing.test.js', block('Its test', 'javascript'), '--config', config),
  );

  it('replaces the client of the NestJS module', () => expectJestToPass(1, 'nest.test.js', NEST_TEST));

  it.each([
    ['node.test.cjs', `${REQUIRES} const { test } = require('node:test');`, ['--test']],
    ['node.test.mjs', `${IMPORTS} import { mock, test } from 'node:test'; mock.timers.enable();`, ['--test']],
    ['jest.test.mjs', IMPORTS, ['--experimental-vm-modules', ...JEST.slice(0, 2)]],
    [
      'vitest.test.ts',
      `${IMPORTS} import { test, vi } from 'vitest'; vi.useFakeTimers();`,
      ['node_modules/vitest/vitest.mjs', 'run', '--testTimeout=60000'],
    ],
  ])('runs in %s, with the classes of the client', async (file, head, runner) => {
    expect(await run(file, `${head}\n${SCENARIO}\ntest('pays', scenario);`, ...runner)).toContain('seen paid');
  });

  it('starts no process or thread, opens no socket, and writes nothing to the home directory', async () => {
    // The test runners above write to their home directory themselves.
    mkdirSync(folder.file('unused-home'));
    Object.assign(folder.env, { HOME: folder.file('unused-home') });
    const types = JSON.parse((await run('observed.cjs', OBSERVED)).split('\n').at(-1)!) as string[];
    // Standard output is a pipe. Importing `node:dns` creates a resolver, and a query would have a type of its own.
    const allowed = ['DNSCHANNEL', 'MESSAGEPORT', 'PIPEWRAP', 'PROMISE', 'RANDOMBYTESREQUEST', 'TickObject', 'Timeout'];
    expect(types).toContain('MESSAGEPORT');
    expect(types.filter((type) => !allowed.includes(type))).toEqual([]);
    expect(readdirSync(folder.file('unused-home'))).toEqual([]);
  });

  it('lets the process exit with a pending ticket, even if the swarm is not closed', async () => {
    const program = `${IMPORTS}
      const swarm = await testSwarm();
      await swarm.setPolicy('pay');
      console.log((await swarm.client.tickets.request({ kind: 'pay', key: 'k', arguments: 1 })).state);`;
    expect(await run('forgotten.mjs', program)).toBe('asked');
  });

  it("has types that fit the client's", async () => {
    const options = ['--strict', '--noEmit', '--skipDefaultLibCheck', '--module', 'nodenext', '--target', 'esnext'];
    const types = ['--typeRoots', join(ROOT, 'node_modules/@types'), '--types', 'node'];
    expect(await run('typed.mts', TYPED, join(ROOT, 'node_modules/typescript/bin/tsc'), ...options, ...types)).toBe('');
  });
});
