import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalUp } from '../src/testing/local-up';
import { EmptyFolder, packed, ROOT } from './empty-folder';

const ROLLDOWN = join(ROOT, 'node_modules/.bin/rolldown');

const worker = (server: string, genesis: string): string => `import { connect } from '@concordat/client';
  import { verifyReceipt } from '@concordat/client/verify';
  export async function run(key) {
    const swarm = connect({ servers: '${server}', genesis: ${genesis}, privateKey: crypto.getRandomValues(new Uint8Array(32)) });
    const revision = await swarm.state.put(key, 'written');
    const read = (await swarm.state.get(key)).entry.value;
    const locked = await swarm.state.withLock(key, () => 'locked');
    const { value: change } = await swarm.state.watch(key, { after: revision - 1 })[Symbol.asyncIterator]().next();
    const { value: decided } = await swarm.decide('decided');
    const called = await swarm.app('absent').call('run', {}, { idempotencyKey: key }).catch(({ code }) => code);
    await swarm.close();
    return [read, locked, change.value, decided, called, typeof verifyReceipt];
  }`;

/** Runs the bundle in Vercel's runtime. Next.js adds functions of Node.js to it, which throw when they are called. */
const HOST = `import { readFileSync } from 'node:fs';
  import { EdgeRuntime } from 'edge-runtime';
  const [name, nodeGlobals] = process.argv.slice(2);
  const unsupported = () => { throw new Error('a function of Node.js was called'); };
  const runtime = new EdgeRuntime();
  if (nodeGlobals === 'throw')
    Object.assign(runtime.context, { setImmediate: unsupported, process: { env: {}, emitWarning: unsupported } });
  const warnings = [];
  runtime.context.console.warn = (message) => warnings.push(message);
  const results = await runtime.evaluate(readFileSync('worker.js', 'utf8') + '; worker.run(' + JSON.stringify(name) + ')');
  console.log(JSON.stringify({ results, warnings }));
  process.exit();`;

let command: EmptyFolder;
let folder: EmptyFolder;
let up: LocalUp | undefined;

beforeAll(async () => {
  command = await EmptyFolder.withPackages();
  folder = await new EmptyFolder().install('--ignore-scripts', 'edge-runtime@4.0.1', packed('concordat-client'));
  up = await command.up('--no-guards');
  writeFileSync(folder.file('worker.mjs'), worker(up.urlOf('node-0'), command.read('.concordat/local/genesis.json')));
  writeFileSync(folder.file('host.mjs'), HOST);
});
afterAll(async () => {
  await up?.stop();
  EmptyFolder.removeAll();
});

it.each([
  ['worker', 'are absent'],
  ['workerd', 'are absent'],
  ['edge-light', 'throw'],
  ['browser', 'throw'],
])('the client works with the export condition %s, where the globals of Node.js %s', async (condition, nodeGlobals) => {
  const config = {
    input: 'worker.mjs',
    platform: 'neutral',
    resolve: { conditionNames: [condition, 'import'] },
    output: { file: 'worker.js', format: 'iife', name: 'worker' },
  };
  writeFileSync(folder.file('rolldown.config.mjs'), `export default ${JSON.stringify(config)};`);
  await folder.run(ROLLDOWN, '--config', 'rolldown.config.mjs');
  expect(JSON.parse(await folder.run('node', 'host.mjs', condition, nodeGlobals))).toEqual({
    results: ['written', 'locked', 'written', 'decided', 'UNKNOWN_APP', 'function'],
    warnings: [],
  });
});

it('a runtime that has the export conditions `node` and `worker` loads the client for Node.js', async () => {
  const program = `console.log(typeof (await import('@concordat/client')).requireApproval)`;
  expect(await folder.run('node', '--conditions=worker', '--input-type=module', '--eval', program)).toBe('function');
});
