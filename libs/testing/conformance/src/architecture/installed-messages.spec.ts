import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');

const CLONE_COMMAND = /\bnpm (start|test|run)\b|\bnpx (concordat|nx)\b/;
/** `tools/call` and `tools/list` are methods of MCP. */
const CLONE_PATH = /(?<![\w/.-])(?!tools\/(call|list)\b)(apps|libs|dist|docs|scripts|k8s|tools|e2e)\/\w/;
const COMMENT = /^\s*(\/\*|\*|\/\/)/;
const MARKDOWN_COMMENT = /^<!--.*-->$/;
/** Matches files that are not shipped: tests, and the tools that generate the repository's own files. */
const NOT_SHIPPED =
  /\.spec\.tsx?$|\/src\/testing\/|^libs\/testing\/conformance\/|^libs\/platform\/api\/src\/reference\/generated\.ts$|^apps\/cli\/src\/help\/reference\.ts$/;

const filesBelow = (folder: string): string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`);

const offending = (files: readonly string[]): string[] =>
  files.flatMap((file) =>
    readFileSync(join(ROOT, file), 'utf8')
      .split('\n')
      .filter((line) => !(file.endsWith('.md') ? MARKDOWN_COMMENT : COMMENT).test(line))
      .filter((line) => CLONE_COMMAND.test(line) || CLONE_PATH.test(line))
      .map((line) => `${file}: ${line.trim()}`),
  );

describe('instructions that work only in a clone of the source repository', () => {
  it('do not appear in the CLI, the services, the client or the web interface', () => {
    const files = ['apps', ...readdirSync(join(ROOT, 'libs')).map((layer) => `libs/${layer}`)]
      .flatMap((kind) => readdirSync(join(ROOT, kind)).map((project) => `${kind}/${project}/src`))
      .filter((folder) => existsSync(join(ROOT, folder)))
      .flatMap(filesBelow)
      .filter((file) => /\.(tsx?|html)$/.test(file) && !NOT_SHIPPED.test(file));
    expect(files).toContain('apps/dashboard/src/index.html');
    expect(offending(files)).toEqual([]);
  });

  it("do not appear in the operator's manual", () => {
    const pages = filesBelow('docs/operating').filter((file) => file.endsWith('.md'));
    // The Docker page may refer to repository paths, because images are built in a clone.
    const installed = pages.filter((file) => file !== 'docs/operating/docker.md');
    expect(offending(['docs/nats.md', ...installed])).toEqual([]);
  });
});
