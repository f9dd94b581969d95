import { filesIn, textOf } from './repository-files';

const INSTALL = /\b(?:pip[3x]? install|uv add|poetry add) [^`\n]*/g;
const CLIENT = /concordat[-_]client|clients\/python|\.whl|\s["']?\.(?![\w/.])/;
/** The quotes are needed, because zsh treats the brackets as a pattern. A `*` would not expand inside them. */
const WITH_EXTRA = /["'][^"'*\s]*\[[\w,]*\bcryptography\b[\w,]*\][^"']*["']/;

it('every line that installs the Python client has the extra for constant-time signing', () => {
  const folders = ['apps', 'clients/python', 'docs', 'k8s', 'libs', 'scripts', 'tools'];
  const files = filesIn(folders, /(?<!\.spec)\.(md|py|tsx?|[cm]js|sh|txt|ya?ml)$|Dockerfile$/);
  const lines = ['README.md', 'CONTRIBUTING.md', 'Dockerfile', ...files].flatMap((file) =>
    (textOf(file).match(INSTALL) ?? []).filter((line) => CLIENT.test(line)).map((line) => ({ file, line })),
  );
  expect(lines.map(({ file }) => file)).toContain('clients/python/README.md');
  expect(lines.filter(({ line }) => !WITH_EXTRA.test(line))).toEqual([]);
});
