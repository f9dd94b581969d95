import { join } from 'node:path';
import ts from 'typescript';

const ROOT = join(__dirname, '../../../../..');
const ENTRY_POINTS = ['index.ts', 'verify.ts', 'browser-client.ts', 'browser.ts'].map((file) =>
  join(ROOT, 'libs/sdk/client/src', file),
);

/** Returns whether an editor shows documentation for the declaration. */
const isDocumented = (node: ts.Node): boolean => ts.getJSDocCommentsAndTags(node).length > 0;

const isPublic = (member: ts.Declaration): boolean =>
  (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.NonPublicAccessibilityModifier) === 0;

/** Returns the members that need a doc comment: the public methods of a class, and the fields of an options type. */
function publicMembers(declaration: ts.Declaration): readonly (ts.ClassElement | ts.TypeElement)[] {
  if (ts.isClassDeclaration(declaration))
    return declaration.members.filter(
      (each) => (ts.isMethodDeclaration(each) || ts.isAccessor(each)) && isPublic(each),
    );
  return ts.isInterfaceDeclaration(declaration) && declaration.name.text.endsWith('Options') ? declaration.members : [];
}

/** Returns the declarations of everything that the client's entry points export, with their names. */
function exportedDeclarations(): readonly (readonly [string, ts.Declaration])[] {
  const { config } = ts.readConfigFile(join(ROOT, 'tsconfig.base.json'), (path) => ts.sys.readFile(path)) as {
    readonly config: object;
  };
  const { options } = ts.parseJsonConfigFileContent({ ...config, files: ENTRY_POINTS }, ts.sys, ROOT);
  // The test only resolves names, so skip loading the standard library and the global types.
  const program = ts.createProgram(ENTRY_POINTS, { ...options, noLib: true, types: [] });
  const checker = program.getTypeChecker();
  const symbols = ENTRY_POINTS.flatMap((path) => {
    const file = program.getSourceFile(path);
    const module = file && checker.getSymbolAtLocation(file);
    return module === undefined ? [] : checker.getExportsOfModule(module);
  }).map((symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol));
  return [...new Set(symbols)].flatMap(({ name, declarations = [] }) =>
    declarations.map((declaration) => [name, declaration] as const),
  );
}

it('every export, public method and option of the client has a doc comment', () => {
  const named = exportedDeclarations().flatMap(([name, declaration]) => [
    [name, declaration] as const,
    ...publicMembers(declaration).map((member) => [`${name}.${member.name?.getText() ?? ''}`, member] as const),
  ]);
  expect(named.map(([name]) => name)).toEqual(
    expect.arrayContaining(['connect', 'SwarmClient.decide', 'LockOptions.ttlMs', 'Ticket']),
  );
  expect(named.filter(([, node]) => !isDocumented(node)).map(([name]) => name)).toEqual([]);
});
