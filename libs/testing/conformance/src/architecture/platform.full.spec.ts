import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import ts from 'typescript';

const ROOT = resolve(__dirname, '../../../../..');

interface ProjectFile {
  readonly tags: readonly string[];
}

const pureLibraries = readdirSync(join(ROOT, 'libs'))
  .flatMap((layer) => readdirSync(join(ROOT, 'libs', layer)).map((name) => `${layer}/${name}`))
  .filter((name) => {
    const project = JSON.parse(readFileSync(join(ROOT, 'libs', name, 'project.json'), 'utf8')) as ProjectFile;
    return project.tags.includes('type:pure');
  });

/**
 * Compiles `text` as an additional source file of the library, with the library's compiler options. Returns the errors.
 */
function errorsIn(library: string, text: string): string[] {
  const folder = join(ROOT, 'libs', library);
  const config = ts.getParsedCommandLineOfConfigFile(join(folder, 'tsconfig.lib.json'), undefined, {
    ...ts.sys,
    onUnRecoverableConfigFileDiagnostic: (diagnostic) => {
      throw new Error(ts.flattenDiagnosticMessageText(diagnostic.messageText, '\n'));
    },
  });
  if (!config) throw new Error(`${library} has no tsconfig.lib.json`);
  const probe = join(folder, 'src', 'platform-probe.ts');
  const host = ts.createCompilerHost(config.options);
  const { fileExists, getSourceFile } = host;
  host.fileExists = (path) => path === probe || fileExists(path);
  host.getSourceFile = (path, ...rest) =>
    path === probe ? ts.createSourceFile(path, text, ts.ScriptTarget.ES2025) : getSourceFile(path, ...rest);
  const program = ts.createProgram([probe], config.options, host);
  return program
    .getSemanticDiagnostics(program.getSourceFile(probe))
    .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'));
}

const PLATFORM = ['process', 'Buffer', 'setTimeout', 'fetch', 'console', 'performance', 'document'];

describe.each(pureLibraries)('the TypeScript configuration of the platform-independent library libs/%s', (library) => {
  it('rejects code that uses Node.js or browser APIs', () => {
    const errors = errorsIn(library, `import 'node:fs';\nexport const seen = [${PLATFORM.join(', ')}];\n`);
    for (const name of [...PLATFORM, 'node:fs']) expect(errors.join('\n')).toContain(`'${name}'`);
    expect(errors).toHaveLength(PLATFORM.length + 1);
  });

  it('accepts code that uses only standard JavaScript APIs', () => {
    expect(errorsIn(library, 'export const sorted = new Uint8Array([2, 1]).toSorted();\n')).toEqual([]);
  });
});

it('the consensus, protocol and records libraries are among those checked for use of Node.js or browser APIs', () => {
  expect(pureLibraries).toEqual(expect.arrayContaining(['core/consensus', 'core/protocol', 'core/records']));
});
