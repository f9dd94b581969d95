// Generates one self-contained type declaration file for each entry of the client. It contains only the declarations
// that the entry's exports need.
import { join } from 'node:path';
import { format } from 'prettier';
import ts from 'typescript';
import { ROOT } from '../ensure.mjs';
import { callTypes, PROBE } from './call-types.mjs';
import { readJson, readText } from './manifest.mjs';

const absolute = (path) => join(ROOT, path).replaceAll('\\', '/');
const CALLS = { api: absolute('libs/platform/api/src/index.ts'), probe: absolute('libs/platform/api/src/probe.ts') };
const isOurs = (file) => ['libs/', 'apps/'].some((folder) => file.startsWith(absolute(folder)));
/** The only package whose types a subpath may import. */
const PEER = '@nestjs/common';
const isOfPeer = (file) => file.includes(`/node_modules/${PEER}/`);

/**
 * An opaque replacement for the point type of @noble/curves. Callers only pass points through, so they do not need that
 * package's types.
 */
const POINTS = {
  file: absolute('libs/features/threshold/src/group.ts'),
  text: 'export interface RistrettoPoint { readonly opaque: unique symbol }',
};

/** Creates a TypeScript program that reads each file from `textOf`, or from disk if that returns undefined. */
function programOf(files, types, textOf) {
  const { options: base } = ts.parseJsonConfigFileContent({ ...readJson('tsconfig.base.json'), files }, ts.sys, ROOT);
  const options = { ...base, types, noCheck: true, noEmit: false, declaration: true, emitDeclarationOnly: true };
  const host = ts.createCompilerHost(options);
  host.getCurrentDirectory = () => ROOT;
  // Override `getSourceFile` instead of `readFile`, because the compiler treats an exception from `readFile` as an
  // empty file.
  host.getSourceFile = (file, target) => ts.createSourceFile(file, textOf(file) ?? readText(file), target, true);
  return ts.createProgram(files, options, host);
}

/** Returns the declarations that `tsc --declaration` emits for one file. */
function emitted(program, file) {
  let text;
  const { diagnostics } = program.emit(program.getSourceFile(file), (_, written) => (text = written), undefined, true);
  if (diagnostics.length > 0) throw new Error(ts.formatDiagnostics(diagnostics, ts.createCompilerHost({})));
  return text;
}

/**
 * Returns the top-level statement of a declaration, or undefined for nested declarations such as fields and parameters.
 */
function statementOf(declaration) {
  const statement = ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration;
  return statement.parent && ts.isSourceFile(statement.parent) ? statement : undefined;
}

/**
 * Copies all declarations that an entry's exports need into one scope. Throws if they depend on another package, except
 * `PEER` in a subpath. The exports of `main` are imported instead, because a copy of a class with private fields would be another type.
 */
function flatten(program, entry, main) {
  const checker = program.getTypeChecker();
  const resolved = (symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
  /** @type {Map<ts.Symbol, string>} The output name of each symbol. The map grows while it is iterated. */
  const names = new Map();
  const exportsOf = (file) => checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
  const imported = new Map((main ? exportsOf(main) : []).map((symbol) => [resolved(symbol), symbol.name]));

  function nameOf(symbol) {
    if (!names.has(symbol)) {
      const namesakes = [...names.keys()].filter(({ name }) => name === symbol.name).length;
      names.set(symbol, namesakes === 0 ? symbol.name : `${symbol.name}$${namesakes}`);
    }
    return names.get(symbol);
  }

  function renamed(identifier) {
    const found = checker.getSymbolAtLocation(identifier);
    const symbol = found && resolved(found);
    const [declaration] = symbol?.declarations ?? [];
    if (declaration && isOurs(declaration.getSourceFile().fileName))
      return statementOf(declaration) ? nameOf(symbol) : identifier.text;
    if (main && declaration && isOfPeer(declaration.getSourceFile().fileName))
      return `import('${PEER}').${symbol.name}`;
    if (symbol === found && !ts.isImportTypeNode(identifier.parent)) return identifier.text;
    throw new Error(
      `the client's types need ${identifier.text} from another package, in ${identifier.getSourceFile().fileName}`,
    );
  }

  /** Returns the text of a node with its leading comments. */
  function copy(node) {
    const { text } = node.getSourceFile();
    const comments = text.slice(node.pos, node.getStart());
    if (node.kind === ts.SyntaxKind.ExportKeyword) return comments;
    if (ts.isIdentifier(node)) return comments + renamed(node);
    if (ts.isImportTypeNode(node))
      return (
        comments + renamed(node.qualifier) + (node.typeArguments ? `<${node.typeArguments.map(copy).join()}>` : '')
      );
    let [copied, position] = ['', node.pos];
    node.forEachChild((child) => {
      copied += text.slice(position, child.pos) + copy(child);
      position = child.end;
    });
    return copied + text.slice(position, node.end);
  }

  const exported = exportsOf(entry).map((symbol) => {
    const name = nameOf(resolved(symbol));
    const kind = symbol.declarations.some(ts.isTypeOnlyExportDeclaration) ? 'type ' : '';
    return `${kind}${name === symbol.name ? name : `${name} as ${symbol.name}`}`;
  });
  const statements = [];
  for (const [symbol, name] of names) {
    if (imported.has(symbol))
      statements.unshift(`import type { ${imported.get(symbol)} as ${name} } from './types.cjs';`);
    else statements.push(...symbol.declarations.map(statementOf).map(copy));
  }
  return `${statements.join('\n')}\n\nexport { ${exported.join(', ')} };\n`;
}

/**
 * @typedef {object} Exported
 * @property {string} name
 * @property {boolean} isValue false for a type
 */

/** @returns {Exported[]} */
function listExports(program, file) {
  const checker = program.getTypeChecker();
  return checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file))).map((symbol) => {
    const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
    const isValue = target.flags & ts.SymbolFlags.Value && !symbol.declarations.some(ts.isTypeOnlyExportDeclaration);
    return { name: symbol.name, isValue: Boolean(isValue) };
  });
}

/**
 * Returns the text of a declaration file for each entry, and a function that lists the exports of a file that they use.
 *
 * @param {readonly string[]} paths the entry files, relative to the repository root
 * @param {readonly string[]} [subpaths] further entries, which import the types that the first of `paths` exports
 * @returns {Promise<{ texts: string[], exportsOf: (path: string) => Exported[] }>}
 */
export async function declarationsOf(paths, subpaths = []) {
  const entries = [...paths, ...subpaths].map(absolute);
  const sources = programOf([...entries, CALLS.probe], ['node'], (file) => (file === CALLS.probe ? PROBE : undefined));
  const declared = programOf(entries, [], (file) => {
    if (file === CALLS.api) return callTypes(sources, CALLS);
    if (file === POINTS.file) return POINTS.text;
    return isOurs(file) && file.endsWith('.ts') ? emitted(sources, file) : undefined;
  });
  const style = { parser: 'typescript', printWidth: 120, singleQuote: true };
  const texts = entries.map((entry, at) => flatten(declared, entry, at < paths.length ? undefined : entries[0]));
  return {
    texts: await Promise.all(texts.map((text) => format(text, style))),
    exportsOf: (path) => listExports(declared, absolute(path)),
  };
}
