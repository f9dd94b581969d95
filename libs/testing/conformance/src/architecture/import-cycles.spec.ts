import { readdirSync, readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import ts from 'typescript';

const ROOT = resolve(__dirname, '../../../../..');

/** The text of each source file, by its path from the repository's root. */
type Sources = ReadonlyMap<string, string>;

/** The files that each file imports. */
type ImportGraph = ReadonlyMap<string, readonly string[]>;

const read = (path: string): string => readFileSync(resolve(ROOT, path), 'utf8');

const ALIASES = (JSON.parse(read('tsconfig.base.json')) as { compilerOptions: { paths: Record<string, [string]> } })
  .compilerOptions.paths;

/** Returns the TypeScript files below a directory, including specs. */
function filesBelow(directory: string): string[] {
  return readdirSync(resolve(ROOT, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : filesBelow(path);
    return /\.tsx?$/.test(entry.name) ? [path] : [];
  });
}

/** Returns the source file that an import refers to, or undefined for a package or an asset. */
function importedFile(sources: Sources, importer: string, specifier: string): string | undefined {
  const target = specifier.startsWith('.') ? posix.join(posix.dirname(importer), specifier) : ALIASES[specifier]?.[0];
  if (target === undefined) return undefined;
  const path = posix.normalize(target).replace(/\.js$/, '');
  return [path, `${path}.ts`, `${path}.tsx`, posix.join(path, 'index.ts')].find((file) => sources.has(file));
}

/** Builds the graph from all kinds of imports, including type-only imports, re-exports and dynamic imports. */
function importGraph(sources: Sources): ImportGraph {
  const importsOf = (file: string, text: string): string[] =>
    ts.preProcessFile(text).importedFiles.flatMap(({ fileName }) => importedFile(sources, file, fileName) ?? []);
  return new Map([...sources].map(([file, text]) => [file, importsOf(file, text)]));
}

/** Returns at least one cycle for each group of files that import each other, as `a -> b -> a`. */
function cyclesIn(graph: ImportGraph): string[] {
  const cycles: string[] = [];
  const visited = new Set<string>();
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file].join(' -> '));
    if (visited.has(file)) return;
    visited.add(file);
    for (const imported of new Set(graph.get(file))) visit(imported, [...path, file]);
  };
  for (const file of graph.keys()) visit(file, []);
  return cycles;
}

const cyclesAmong = (files: Record<string, string>): string[] => cyclesIn(importGraph(new Map(Object.entries(files))));

it('the files of the apps and libraries have no import cycle', () => {
  const graph = importGraph(new Map(['apps', 'libs'].flatMap(filesBelow).map((file) => [file, read(file)])));
  expect(graph.get('libs/core/consensus/src/create-replica.ts')).toContain('libs/core/protocol/src/index.ts');
  expect(graph.has('apps/cli/src/main.ts')).toBe(true);
  expect(cyclesIn(graph)).toEqual([]);
});

it.each([
  ['an import', "import { a } from './a';"],
  ['a type-only import', "import type { A } from './a';"],
  ['a re-export', "export type { A } from './a';"],
  ['a dynamic import', "await import('./a.js');"],
  ['an import in a type', "type B = import('./a').A;"],
])('the import cycle check finds a cycle through %s', (_, text) => {
  expect(cyclesAmong({ 'a.ts': "import './b';", 'b.tsx': text })).toEqual(['a.ts -> b.tsx -> a.ts']);
});

it('the import cycle check finds a cycle through a path alias and an index file', () => {
  const index = 'libs/core/protocol/src/index.ts';
  const inner = 'libs/core/protocol/src/inner/index.ts';
  const files = {
    'main.ts': "import '@concordat/protocol';",
    [index]: "export * from './inner';",
    [inner]: "import '@concordat/protocol';",
  };
  expect(cyclesAmong(files)).toEqual([`${index} -> ${inner} -> ${index}`]);
});

it('the import cycle check accepts two files that import the same file', () => {
  expect(cyclesAmong({ 'a.ts': "import './b'; import './c';", 'b.ts': "import './c';", 'c.ts': '' })).toEqual([]);
});
