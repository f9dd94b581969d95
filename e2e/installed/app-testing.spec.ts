import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { guideAt } from '../acceptance/guide';
import { EmptyFolder, packed, ROOT } from './empty-folder';

const block = guideAt('docs/applications.md');
const [INSTALL = '', BUNDLE = ''] = block('TypeScript and libraries').split('\n');
const VITEST = 'vitest@5.1.2';

const TEST = `test('throws the errors of the client', async () => {
  const app = await testApp('export const calls = { echo: (text) => text, loop() { for (;;); } };');
  const error = await app.calls.loop().catch((thrown) => thrown);
  console.log(\`seen \${await app.calls.echo('ä')} \${error instanceof StateError} \${error.code}\`);
});`;
const IMPORTS = `import { StateError } from '@concordat/client';
import { testApp } from '@concordat/client/testing';`;
const REQUIRES = `const { StateError } = require('@concordat/client');
const { testApp } = require('@concordat/client/testing');`;
const JEST = [join(ROOT, 'node_modules/jest/bin/jest.js'), '--no-cache'];

const WRONG_CALLS = `import { testApp } from '@concordat/client/testing';
const app = await testApp<typeof import('./rules.mts')>('');
export const cents: number = await app.as('bob').calls.reveal({ cents: 1, salt: '' }, { idempotencyKey: 'k' });
// @ts-expect-error
await app.calls.commit(1);
// @ts-expect-error
await (await app.deploy<{ calls: { next(): void } }>('')).calls.commit('');`;

let folder: EmptyFolder;

beforeAll(async () => {
  folder = await new EmptyFolder().install(...INSTALL.split(' ').slice(2), packed('concordat-client'), VITEST);
  writeFileSync(folder.file('rules.mts'), block('TypeScript and libraries', 'typescript'));
  writeFileSync(folder.file('rules.test.mts'), block('Test', 'typescript'));
  await folder.run('sh', '-c', BUNDLE);
});
afterAll(() => EmptyFolder.removeAll());

describe('the test kit of the installed client', () => {
  it("passes the guide's test with the guide's bundle, and has typed calls", async () => {
    expect(folder.read('app.mjs')).toMatch(/^\s+const bid = parse\(Bid, input\);$/m);
    writeFileSync(folder.file('wrong.mts'), WRONG_CALLS);
    await folder.run(
      join(ROOT, 'node_modules/typescript/bin/tsc'),
      ...['--strict', '--skipDefaultLibCheck', '--module', 'nodenext', '--rewriteRelativeImportExtensions'],
      ...['--typeRoots', join(ROOT, 'node_modules/@types'), '--types', 'node'],
      ...['--outDir', 'out', 'rules.test.mts', 'wrong.mts'],
    );
    const printed = await folder.run('node', '--test', 'out/rules.test.mjs');
    expect(printed).toMatch(/revealed at 2026-01-01T00:01:00.000Z\n.*test\.reveal: [\d,]+ steps/);
  });

  it.each([
    ['node.test.cjs', `${REQUIRES} const { test } = require('node:test');`, ['--test']],
    ['jest.test.cjs', REQUIRES, JEST],
    ['jest.test.mjs', IMPORTS, ['--experimental-vm-modules', ...JEST]],
    [
      'vitest.test.ts',
      `${IMPORTS} import { test } from 'vitest';`,
      ['node_modules/vitest/vitest.mjs', 'run', '--reporter=verbose'],
    ],
  ])('runs in %s', async (file, head, runner) => {
    writeFileSync(folder.file(file), `${head}\n${TEST}`);
    expect(await folder.run('node', ...runner, file)).toContain('seen ä true APP_LIMIT');
  });

  it("comes with the engine's licence, and is not part of the other entries", () => {
    const installed = (name: string): string => folder.read(`node_modules/@concordat/client/${name}`);
    expect(installed('THIRD-PARTY-LICENSES.txt')).toContain('Fabrice Bellard');
    const entries = ['bundle.cjs', 'browser-bundle.mjs', 'testing.cjs'];
    expect(entries.filter((name) => installed(name).includes('quickjs.wasm'))).toEqual(['testing.cjs']);
  });
});
