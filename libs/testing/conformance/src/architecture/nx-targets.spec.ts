import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');
const WORKSPACE = '{workspaceRoot}/';

type Input = string | { readonly env?: string };
interface Project {
  readonly name: string;
  readonly root: string;
  readonly tags: readonly string[];
  readonly namedInputs?: { readonly readByTests?: readonly Input[] };
  readonly targets: Readonly<Partial<Record<string, { readonly cache?: boolean; readonly outputs?: string[] }>>>;
  readonly imports: readonly string[];
  readonly bundleFolders: readonly string[];
}

/** Variables that are not inputs. Nx sets PATH differently for each way of starting it. */
const NOT_INPUTS = ['PATH'];
/** Test files that use the repository root only to find node_modules and tsconfig.base.json, which are inputs. */
const USES_ONLY_TOOLS = ['libs/core/protocol/src/golden.spec.ts', 'libs/platform/storage/src/testing/child.ts'];

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const { namedInputs } = JSON.parse(read('nx.json')) as { namedInputs: { testSetup: Input[] } };
const inputsOf = (project: Project): Input[] => [...namedInputs.testSetup, ...(project.namedInputs?.readByTests ?? [])];

const testFilesOf = ({ root }: Project): string[] =>
  readdirSync(join(ROOT, root, 'src'), { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => /\.spec\.ts$|\btesting\/.*\.(ts|mjs)$/.test(path))
    .map((path) => `${root}/src/${path}`);

/** Returns the environment variables that the project's tests read, but that are not inputs of its `test` target. */
function undeclaredVariables(project: Project): string[] {
  const declared = [...NOT_INPUTS, ...inputsOf(project).map((input) => (typeof input === 'string' ? '' : input.env))];
  return testFilesOf(project).flatMap((file) =>
    [...read(file).matchAll(/process\.env(?:\['|\.)([A-Z_]+)/g)]
      .filter(([, name]) => !declared.includes(name))
      .map(([, name]) => `${file} reads ${name!}`),
  );
}

/** Returns the paths outside the project that its tests refer to, but that are not inputs of its `test` target. */
function undeclaredPaths(project: Project): string[] {
  const patterns = inputsOf(project).filter((input) => typeof input === 'string');
  const declared = [`${project.root}/`, ...patterns.map((input) => input.replace(WORKSPACE, '').replace('**/*', ''))];
  return testFilesOf(project)
    .filter((file) => !USES_ONLY_TOOLS.includes(file))
    .flatMap((file) => {
      const text = read(file);
      return [...text.matchAll(/(?:__dirname,|from) ['`](\.\.[^'`]*)/g)]
        .map(([, path]) => posix.join(file, '..', path!))
        .filter((path) => !declared.some((start) => `${path}/`.startsWith(start)))
        .filter((path) => !(path.startsWith('libs') && text.includes('golden')))
        .map((path) => `${file} reads ${path}`);
    });
}

describe('the Nx build configuration', () => {
  let projects: Project[] = [];
  const withTests = (): Project[] => projects.filter(({ targets }) => targets['test'] !== undefined);

  beforeAll(() => {
    const env = { ...process.env, NX_DAEMON: 'false', NX_ISOLATE_PLUGINS: 'false' };
    const output = execFileSync(process.execPath, [join(__dirname, 'nx-projects.mjs')], { cwd: ROOT, env });
    projects = JSON.parse(output.toString()) as Project[];
  }, 120_000);

  it('records an imported library as a dependency of the importing project', () => {
    expect(projects.find(({ name }) => name === 'consensus-node')?.imports).toContain('consensus');
  });

  it('gives every project cached lint, type check, test and build tasks, where they apply', () => {
    const missing = projects.flatMap(({ name, root, tags, targets, bundleFolders }) => {
      const has = (file: string): boolean => existsSync(join(ROOT, root, file));
      const cached = {
        lint: true,
        typecheck: has('tsconfig.json'),
        test: has('jest.config.cjs') && name !== 'e2e',
        build: bundleFolders.length > 0 || tags.includes('type:app'),
      };
      return [
        ...Object.entries(cached).flatMap(([target, is]) => (is && targets[target]?.cache !== true ? target : [])),
        ...(tags.includes('type:app') && targets['serve'] === undefined ? ['serve'] : []),
      ].map((target) => `${name}:${target}`);
    });
    expect(missing).toEqual([]);
  });

  it('declares as a build output every directory into which the build writes bundles', () => {
    const undeclared = projects.flatMap(({ root, targets, bundleFolders }) => {
      const outputs = (targets['build']?.outputs ?? []).map((output) => output.replace('{projectRoot}', root));
      return bundleFolders.filter((folder) => !outputs.includes(WORKSPACE + folder));
    });
    expect(undeclared).toEqual([]);
  });

  it('declares every environment variable that a test reads as an input of the test cache', () => {
    expect(withTests().flatMap(undeclaredVariables)).toEqual([]);
  });

  it('declares every path that a test reads outside its own project as an input of the test cache', () => {
    expect(withTests().flatMap(undeclaredPaths)).toEqual([]);
  });
});
