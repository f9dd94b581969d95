import { join, resolve } from 'node:path';
import ts from 'typescript';
import { type KubernetesObject } from './objects';

const ROOT = resolve(__dirname, '../../..');
const FILE = join(ROOT, 'k8s/check/src/rendered-objects.ts');

/** Returns the npm package that has the types for an `apiVersion`. */
const packageOf = (apiVersion: string): string =>
  apiVersion.startsWith('monitoring.coreos.com/') ? '@kubernetes-models/prometheus-operator' : 'kubernetes-models';

/**
 * Writes the objects as typed TypeScript literals. The compiler then rejects the same fields that a strict API server
 * would reject.
 */
function programText(objects: readonly KubernetesObject[]): string {
  return objects
    .map((object, index) => {
      const { apiVersion, kind } = object;
      const type = `import('${packageOf(apiVersion)}/${apiVersion}/${kind}').I${kind}`;
      return `export const o${index}: ${type} = ${JSON.stringify(object)};`;
    })
    .join('\n');
}

/** A cache of the parsed type declaration files, which are numerous and never change between runs. */
const packageFiles = new Map<string, ts.SourceFile>();

/**
 * Checks objects against the types of Kubernetes and the Prometheus Operator, for unknown fields, missing fields and
 * values of the wrong type. Returns one message per error.
 */
export function typeErrors(objects: readonly KubernetesObject[]): readonly string[] {
  const text = programText(objects);
  const options: ts.CompilerOptions = {
    ...{ strict: true, noEmit: true, skipLibCheck: true, types: [], lib: ['lib.es2025.d.ts'] },
    ...{
      target: ts.ScriptTarget.ES2025,
      module: ts.ModuleKind.ESNext,
      moduleResolution: ts.ModuleResolutionKind.Bundler,
    },
  };
  const host = ts.createCompilerHost(options);
  const fileExists = host.fileExists.bind(host);
  const read = host.getSourceFile.bind(host);
  host.fileExists = (name) => name === FILE || fileExists(name);
  host.getSourceFile = (name, target) => {
    if (name === FILE) return ts.createSourceFile(name, text, target);
    const file = packageFiles.get(name) ?? read(name, target);
    if (file !== undefined) packageFiles.set(name, file);
    return file;
  };
  const program = ts.createProgram([FILE], options, host);
  return ts.getPreEmitDiagnostics(program).map(({ file, start = 0, messageText }) => {
    const line = file?.fileName === FILE ? file.getLineAndCharacterOfPosition(start).line : -1;
    const object = objects[line];
    const whose = object === undefined ? (file?.fileName ?? 'types') : `${object.kind} ${object.metadata.name}`;
    return `${whose}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`;
  });
}
