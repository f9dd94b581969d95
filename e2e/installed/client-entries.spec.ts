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

/** Returns the names of the root, and those of `/verify` that have the same value in the root. */
async function loaded(load: string, condition: string): Promise<{ root: string[]; verifiers: string[] }> {
  const program = `import { createRequire } from 'node:module';
    const require = createRequire(import.meta.url);
    process.on('warning', () => process.exit(1));
    const root = await import('${ROOT}');
    const verify = ${load}('${VERIFY}');
    const verifiers = Object.keys(verify).filter((name) => verify[name] === root[name]).sort();
    console.log(JSON.stringify({ root: Object.keys(root), verifiers }));`;
  writeFileSync(folder.file('load.mjs'), program);
  const printed = await folder.run('node', `--conditions=${condition}`, 'load.mjs');
  return JSON.parse(printed) as { root: string[]; verifiers: string[] };
}

/** Returns the names that an editor strikes through in an import. Fails if the import does not compile. */
function struckThrough(names: readonly string[], from: string, file: string, settings: object): string[] {
  const path = folder.file(file);
  const text = `import { ${names.join(', ')} } from '${from}';`;
  writeFileSync(path, text);
  const { options } = ts.convertCompilerOptionsFromJson({ ...settings, lib: ['es2022'], types: [] }, folder.path);
  const editor = ts.createLanguageService({
    ...ts.sys,
    useCaseSensitiveFileNames: () => true,
    getCompilationSettings: () => options,
    getDefaultLibFileName: ts.getDefaultLibFilePath,
    getScriptFileNames: () => [path],
    getScriptSnapshot: (name) => ts.ScriptSnapshot.fromString(ts.sys.readFile(name) ?? ''),
    getScriptVersion: () => '',
  });
  expect(editor.getSemanticDiagnostics(path).map(({ messageText }) => messageText)).toEqual([]);
  const found = editor.getSuggestionDiagnostics(path).filter(({ reportsDeprecated }) => reportsDeprecated);
  return found.map(({ start, length }) => text.slice(start, start + length));
}

it.each(['await import', 'require'])('/verify has the same objects as the root with `%s`', async (load) => {
  expect((await loaded(load, 'node')).verifiers).toEqual(Object.keys(verify).sort());
});

it.each([
  ['ESM', 'names.mts', 'node', NODE_NEXT],
  ['CommonJS', 'names.cts', 'node', NODE_NEXT],
  ['CommonJS with node10 resolution', 'names.ts', 'node', { module: 'commonjs', moduleResolution: 'node10' }],
  ['a browser', 'names.mts', 'browser', { ...NODE_NEXT, customConditions: ['browser'] }],
])('an editor shows exactly the old exports of the root as deprecated in %s', async (_, file, condition, settings) => {
  const { root, verifiers } = await loaded('await import', condition);
  expect(verifiers).toContain('verifyReceipt');
  expect(struckThrough(root, ROOT, file, settings)).toEqual(root.filter((name) => !(name in client)));
  expect(struckThrough(verifiers, VERIFY, file, settings)).toEqual([]);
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
