import { writeFileSync } from 'node:fs';
import * as client from '@concordat/client';
import * as verify from '@concordat/client/verify';
import ts from 'typescript';
import { EmptyFolder, packed } from './empty-folder';

const ROOT = '@concordat/client';
const VERIFY = '@concordat/client/verify';
const NODE_NEXT = { module: 'nodenext' };

let folder: EmptyFolder;
beforeAll(async () => {
  folder = await new EmptyFolder().install('--omit=optional', packed('concordat-client'));
});
afterAll(() => EmptyFolder.removeAll());

/** Returns the names that an installed entry exports. */
async function loaded(load: string, entry: string, condition: string): Promise<string[]> {
  const program = `import { createRequire } from 'node:module';
    const require = createRequire(import.meta.url);
    process.on('warning', () => process.exit(1));
    console.log(JSON.stringify(Object.keys(${load}('${entry}')).sort()));`;
  writeFileSync(folder.file('load.mjs'), program);
  return JSON.parse(await folder.run('node', `--conditions=${condition}`, 'load.mjs')) as string[];
}

/** Returns the names whose import does not compile. */
function undeclared(names: readonly string[], from: string, file: string, settings: object): string[] {
  const path = folder.file(file);
  const text = `import { ${names.join(', ')} } from '${from}';`;
  writeFileSync(path, text);
  const { options } = ts.convertCompilerOptionsFromJson({ ...settings, lib: ['es2022'], types: [] }, folder.path);
  const program = ts.createProgram([path], options);
  const errors = program.getSemanticDiagnostics(program.getSourceFile(path));
  return errors.map(({ start = 0, length = 0 }) => text.slice(start, start + length));
}

it.each(['await import', 'require'])('each entry has exactly its own values with `%s`', async (load) => {
  expect(await loaded(load, ROOT, 'node')).toEqual(Object.keys(client).sort());
  expect(await loaded(load, VERIFY, 'node')).toEqual(Object.keys(verify).sort());
});

it.each([
  ['ESM', 'names.mts', 'node', NODE_NEXT],
  ['CommonJS', 'names.cts', 'node', NODE_NEXT],
  ['CommonJS with node10 resolution', 'names.ts', 'node', { module: 'commonjs', moduleResolution: 'node10' }],
  ['a browser', 'names.mts', 'browser', { ...NODE_NEXT, customConditions: ['browser'] }],
])('the types of each entry declare its values, and no others, in %s', async (_, file, condition, settings) => {
  const root = await loaded('await import', ROOT, condition);
  const verifiers = await loaded('await import', VERIFY, condition);
  expect(root).toContain('connect');
  expect(verifiers).toContain('verifyReceipt');
  expect(undeclared([...root, ...verifiers], ROOT, file, settings)).toEqual(verifiers);
  expect(undeclared([...root, ...verifiers], VERIFY, file, settings)).toEqual(root);
});

it('each subpath has types with node10 resolution, which ignores the exports map', () => {
  const { exports } = JSON.parse(folder.read(`node_modules/${ROOT}/package.json`)) as { exports: object };
  const subpaths = Object.keys(exports).filter((subpath) => subpath !== './package.json');
  const typesOf = (subpath: string, settings: object): string | undefined => {
    const { options } = ts.convertCompilerOptionsFromJson(settings, folder.path);
    const name = `${ROOT}${subpath.slice(1)}`;
    return ts.resolveModuleName(name, folder.file('program.cts'), options, ts.sys).resolvedModule?.resolvedFileName;
  };
  const expected = subpaths.map((subpath) => typesOf(subpath, NODE_NEXT));
  expect(subpaths).toContain('./testing');
  expect(expected).toEqual(subpaths.map((): unknown => expect.stringMatching(/\.d\.[cm]ts$/)));
  expect(subpaths.map((subpath) => typesOf(subpath, { module: 'commonjs', moduleResolution: 'node10' }))).toEqual(
    expected,
  );
});
