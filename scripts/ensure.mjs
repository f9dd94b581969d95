import { spawnSync } from 'node:child_process';
import {
  accessSync,
  constants,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, dirname, join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { givenSetting } from './given.mjs';
import { SetupError } from './setup-error.mjs';

export { SetupError };

/** The repository's root directory. */
export const ROOT = fileURLToPath(new URL('..', import.meta.url));

const NODE_MAJOR_MIN = 26;
/** The directory for the programs that the tests download. */
export const TOOLS = join(ROOT, '.concordat', 'tools');

function log(line) {
  process.stderr.write(`concordat: ${line}\n`);
}

function run(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: ROOT, stdio: ['ignore', 'inherit', 'inherit'], ...options });
  return result.status === 0;
}

/** Runs npm with `runner`. On Windows, the command `npm` is a batch file, which only a shell can start. */
export function npm(args, runner = run, options = {}) {
  const script = process.env.npm_execpath;
  if (script && /npm-cli\.c?js$/.test(script)) return runner(process.execPath, [script, ...args], options);
  if (process.platform !== 'win32') return runner('npm', args, options);
  return runner(
    'npm',
    args.map((each) => `"${each}"`),
    { ...options, shell: true },
  );
}

/** Throws a SetupError when this Node.js is older than the project needs. */
export function ensureNode() {
  if (parseInt(process.versions.node) >= NODE_MAJOR_MIN) return;
  throw new SetupError(`Concordat needs Node.js ${NODE_MAJOR_MIN} or newer, but this is ${process.version}.`);
}

function readJson(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

/**
 * Returns true if every package that package-lock.json requires on this platform is installed in the locked version.
 */
function dependenciesMatchLock(source = ROOT, target = ROOT) {
  const wanted = readJson(join(source, 'package-lock.json'))?.packages;
  const installed = readJson(join(target, 'node_modules', '.package-lock.json'))?.packages;
  if (!wanted || !installed) return false;
  return Object.entries(wanted).every(([path, { version, link, optional }]) => {
    if (!path.startsWith('node_modules/') || link) return true;
    const found = installed[path];
    return found ? found.version === version : optional === true;
  });
}

/** Builds and tests need all dependency types, but NODE_ENV=production or a user's npmrc may omit some. */
const ALL_PACKAGES = ['--include=dev', '--include=optional', '--include=peer'];

/** Installs the packages in package-lock.json, unless they are already installed. */
export function ensureDependencies() {
  if (dependenciesMatchLock()) return;
  log('installing dependencies (npm ci)');
  if (!npm(['ci', ...ALL_PACKAGES, '--no-audit', '--no-fund', '--loglevel=error'])) {
    throw new SetupError('`npm ci` failed: see its message above, check the network, and try again.');
  }
}

/**
 * Builds every project with Nx, which restores unchanged projects from its cache.
 *
 * @param {import('node:child_process').StdioOptions} stdio
 */
export function buildWithNx(stdio) {
  const env = {
    ...process.env,
    // The tasks must use the same Node.js as this process.
    PATH: [dirname(process.execPath), process.env.PATH].join(delimiter),
    NX_WORKSPACE_ROOT_PATH: resolve(ROOT),
    NX_DAEMON: 'false',
    NX_LOAD_DOT_ENV_FILES: 'false',
    // An isolated plugin needs a process of its own, and Nx times out if that process is slow to start.
    NX_ISOLATE_PLUGINS: 'false',
  };
  const nx = join(ROOT, 'node_modules/nx/dist/bin/nx.js');
  return spawnSync(process.execPath, [nx, 'run-many', '--targets=build'], { cwd: ROOT, env, stdio, encoding: 'utf8' });
}

/**
 * Brings dist up to date, and shows the output of Nx only if the build fails. A command and its child processes build
 * only once, because Nx replaces the files in dist even on a cache hit, and another child may be reading them.
 */
export function ensureBuilt() {
  if (process.env.BUILT_WORKSPACE === ROOT) return;
  log('building what has changed');
  const { status, stdout, stderr } = buildWithNx(['ignore', 'pipe', 'pipe']);
  if (status !== 0) {
    process.stderr.write(`${stdout ?? ''}${stderr ?? ''}`);
    throw new SetupError('The build failed: see its message above.');
  }
  process.env.BUILT_WORKSPACE = ROOT;
}

function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Returns the path of a program, or undefined if it is not installed. */
export function findOnPath(name) {
  const folders = (process.env.PATH ?? '').split(delimiter).filter(Boolean);
  const more = ['/usr/sbin', '/usr/local/sbin', '/usr/local/bin', '/opt/homebrew/bin'];
  const names = process.platform === 'win32' ? [`${name}.exe`] : [name];
  return [...folders, ...more].flatMap((folder) => names.map((file) => join(folder, file))).find(isExecutable);
}

/** Runs a package manager, and shows its output only if it fails. */
export function quietly(command, args, options = {}) {
  const result = spawnSync(command, args, {
    cwd: ROOT,
    stdio: ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
    ...options,
  });
  if (result.status !== 0) process.stderr.write(`${result.stdout ?? ''}${result.stderr ?? ''}`);
  return result.status === 0;
}

/**
 * Downloads Debian or Ubuntu packages and unpacks them into `target`. Unlike an installation, this needs no root
 * permission and starts no services. `get` contains the arguments for apt-get. The download first uses the system's
 * package lists. If that fails, the function downloads fresh lists into a temporary directory and retries.
 */
export function fromApt(target, get) {
  const work = `${target}.apt`;
  for (const folder of ['lists/partial', 'cache/archives/partial']) mkdirSync(join(work, folder), { recursive: true });
  const own = ['-o', `Dir::State::lists=${join(work, 'lists')}`, '-o', `Dir::Cache=${join(work, 'cache')}`];
  const cwd = { cwd: work };
  const got =
    spawnSync('apt-get', ['-q', '-o', `Dir::Cache::archives=${work}`, ...get], { ...cwd, stdio: 'ignore' }).status ===
      0 ||
    (quietly('apt-get', ['-q', ...own, 'update'], cwd) &&
      quietly('apt-get', ['-q', ...own, '-o', `Dir::Cache::archives=${work}`, ...get], cwd));
  const archives = got ? readdirSync(work).filter((name) => name.endsWith('.deb')) : [];
  const unpacked = archives.every((archive) => quietly('dpkg-deb', ['-x', join(work, archive), target]));
  rmSync(work, { recursive: true, force: true });
  return archives.length > 0 && unpacked;
}

function asRoot(command, args) {
  if (process.getuid?.() === 0) return quietly(command, args);
  return findOnPath('sudo') !== undefined && quietly('sudo', ['-n', command, ...args]);
}

/** Tries to install a Debian or Ubuntu package, which needs root permission. */
export function installWithApt(name) {
  if (!findOnPath('apt-get')) return;
  log(`installing ${name} (apt-get)`);
  const install = ['-o', 'DPkg::Lock::Timeout=600', 'install', '-y', '--no-install-recommends', name];
  if (!asRoot('apt-get', install)) asRoot('apt-get', ['-q', 'update']) && asRoot('apt-get', install);
}

/**
 * Returns the path of a nats-server: `NATS_SERVER_BIN`, or the binary that `concordat setup fetch-broker` finds or
 * downloads. Throws a SetupError if none is available.
 *
 * @returns {string}
 */
export function ensureNatsServer() {
  if (!givenSetting('NATS_SERVER_BIN')) {
    ensureDependencies();
    ensureBuilt();
  }
  return fetchNatsServer();
}

/**
 * Does the same as `ensureNatsServer`, for a caller that has already built the `concordat` command.
 *
 * @returns {string}
 */
export function fetchNatsServer() {
  const named = givenSetting('NATS_SERVER_BIN');
  if (named) {
    if (isExecutable(named)) return resolve(named);
    throw new SetupError(`NATS_SERVER_BIN is ${named}, which is not an executable file.`);
  }
  const command = [join(ROOT, 'dist/apps/cli/main.cjs'), 'setup', 'fetch-broker'];
  const { status, stdout } = spawnSync(process.execPath, command, {
    stdio: ['ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
  });
  if (status !== 0) throw new SetupError('nats-server is not available: see the message above.');
  const found = stdout.trimEnd();
  // jest.config.cjs and the scripts of release 0.1.0 look for the binary at this path.
  const inClone = join(TOOLS, 'nats-server', 'usr', 'sbin', 'nats-server');
  if (process.platform !== 'win32' && !existsSync(inClone)) {
    mkdirSync(dirname(inClone), { recursive: true });
    symlinkSync(found, `${inClone}.${process.pid}`);
    renameSync(`${inClone}.${process.pid}`, inClone);
  }
  return found;
}

/**
 * Returns the paths of prometheus and promtool, from the PATH or from Debian's package, which is unpacked into this
 * repository. Throws a SetupError if they are not available.
 *
 * @returns {{ prometheus: string, promtool: string }}
 */
export function ensurePrometheus() {
  const fetched = join(TOOLS, 'prometheus', 'usr', 'bin');
  const find = () => {
    const [prometheus, promtool] = ['prometheus', 'promtool'].map(
      (name) => findOnPath(name) ?? (isExecutable(join(fetched, name)) ? join(fetched, name) : undefined),
    );
    return prometheus && promtool ? { prometheus, promtool } : undefined;
  };
  const present = find();
  if (present) return present;
  if (findOnPath('apt-get')) {
    log('fetching prometheus (apt-get)');
    fromApt(join(TOOLS, 'prometheus'), ['download', 'prometheus']);
    const installed = find();
    if (installed) return installed;
  }
  throw new SetupError(
    'prometheus or promtool was not found: install Prometheus (https://prometheus.io/download) so that both are on the PATH.',
  );
}

/**
 * Returns the path of nginx, from the PATH or from Debian's package, which is unpacked into this repository. Throws a
 * SetupError if it is not available.
 *
 * @returns {string}
 */
export function ensureNginx() {
  const fetched = join(TOOLS, 'nginx', 'usr', 'sbin', 'nginx');
  const present = findOnPath('nginx');
  if (present) return present;
  if (!isExecutable(fetched) && findOnPath('apt-get')) {
    log('fetching nginx (apt-get)');
    fromApt(join(TOOLS, 'nginx'), ['download', 'nginx']);
  }
  if (isExecutable(fetched)) return fetched;
  throw new SetupError('nginx was not found: install it so that it is on the PATH.');
}

/**
 * Returns the path of BusyBox, from the PATH or from Debian's package, which is unpacked into this repository. Throws a
 * SetupError if it is not available.
 *
 * @returns {string}
 */
export function ensureBusybox() {
  const folder = join(TOOLS, 'busybox');
  const find = () =>
    findOnPath('busybox') ?? ['bin', 'usr/bin'].map((bin) => join(folder, bin, 'busybox')).find(isExecutable);
  if (!find() && findOnPath('apt-get')) {
    log('fetching busybox (apt-get)');
    fromApt(folder, ['download', 'busybox']);
  }
  const found = find();
  if (found) return found;
  throw new SetupError('busybox was not found: install it so that it is on the PATH.');
}

/**
 * Returns the path of the model checker Spin, from the PATH or from Debian's package, which is unpacked into this
 * repository. Throws a SetupError if Spin is not available, or if gcc, which Spin needs, is not on the PATH.
 *
 * @returns {string}
 */
export function ensureSpin() {
  if (spawnSync('gcc', ['--version']).status !== 0) {
    throw new SetupError('Spin needs a C compiler, but gcc was not found: install it so that it is on the PATH.');
  }
  const fetched = join(TOOLS, 'spin', 'usr', 'bin', 'spin');
  // Several unrelated programs are also called `spin`.
  const isSpin = (path) => path && spawnSync(path, ['-V'], { encoding: 'utf8' }).stdout?.startsWith('Spin Version');
  const present = [findOnPath('spin'), fetched].find(isSpin);
  if (present) return present;
  if (findOnPath('apt-get')) {
    log('fetching spin (apt-get)');
    fromApt(join(TOOLS, 'spin'), ['download', 'spin']);
  }
  if (isSpin(fetched)) return fetched;
  throw new SetupError('Spin was not found: install it (https://spinroot.com) so that it is on the PATH.');
}

const PYTHON_PACKAGES = ['cryptography', 'websockets'];
const PYTHON = join(TOOLS, 'python');

/** Creates a virtual environment of the distribution's Python, with packages that are unpacked into this repository. */
function createDebianPython() {
  const packages = PYTHON_PACKAGES.map((name) => `python3-${name}`);
  log(`fetching ${packages.join(' and ')} (apt-get)`);
  // A minimal system may lack Python itself, which must be installed rather than only unpacked.
  if (!isExecutable('/usr/bin/python3')) installWithApt('python3');
  fromApt(PYTHON, [...APT_DOWNLOAD, ...packages]);
  if (!quietly('/usr/bin/python3', ['-m', 'venv', '--without-pip', '--system-site-packages', PYTHON])) return;
  for (const version of readdirSync(join(PYTHON, 'lib')))
    writeFileSync(join(PYTHON, 'lib', version, 'site-packages/debian.pth'), '../../../usr/lib/python3/dist-packages');
}

/**
 * Returns a Python that has the client's packages: the one on the PATH, or one in this repository, which the tests put
 * first on their PATH. Throws a SetupError if none is available.
 *
 * @returns {string}
 */
export function ensurePython() {
  const own = join(PYTHON, 'bin', 'python3');
  const program = `import ${PYTHON_PACKAGES.join(', ')}`;
  // The tests run Python without the user's PYTHONPATH, which -E ignores.
  const find = () =>
    [existsSync(own) ? own : 'python3'].find((command) => spawnSync(command, ['-E', '-c', program]).status === 0);
  if (find() === undefined && findOnPath('apt-get')) createDebianPython();
  const found = find();
  if (found) return found;
  throw new SetupError(
    `Python 3 with ${PYTHON_PACKAGES.join(' and ')} was not found: install them, so that \`python3 -c "${program}"\` works.`,
  );
}

/**
 * Returns two Pythons for the client's unit tests: the oldest supported version, and one with the latest releases of
 * the client's packages. Without conda-forge, each is the one of `ensurePython`.
 *
 * @returns {{ oldest: string, latest: string }}
 */
export function ensureTestPythons() {
  const ensure = (name, packages) => {
    const folder = ensureFromConda(name, packages);
    return folder ? join(folder, 'bin', 'python') : ensurePython();
  };
  return {
    oldest: ensure('python-oldest', ['python=3.9', 'cryptography=45.0.6', 'websockets=15.0.1']),
    latest: ensure('python-latest', ['python=3.12', 'cryptography=50.0.2', 'websockets=17.2']),
  };
}

/**
 * Returns a Python that has mypy, ruff and the client's packages. Prefers conda-forge's builds, and falls back to the
 * PATH. Throws a SetupError if none is available.
 *
 * @returns {string}
 */
export function ensurePythonTools() {
  const folder = ensureFromConda('python-lint', [
    'python=3.11',
    'mypy=2.3.0',
    'ruff=0.16.9',
    'cryptography=50.0.2',
    'websockets=16.0',
  ]);
  if (folder) return join(folder, 'bin', 'python');
  if (spawnSync('python3', ['-c', 'import mypy, ruff, cryptography, websockets']).status === 0) return 'python3';
  throw new SetupError(
    'No Python with the tools for the checks was found: install micromamba, or run `pip install mypy ruff cryptography websockets`.',
  );
}

/**
 * Returns a Python that has LangGraph. Prefers conda-forge's build of the tested versions, and falls back to the PATH.
 * Throws a SetupError if none is available.
 *
 * @returns {string}
 */
export function ensureLangGraphPython() {
  const folder = ensureFromConda('python-langgraph', [
    'python=3.12',
    'langgraph=1.1.3',
    'langgraph-checkpoint=4.0.1',
    'langgraph-prebuilt=1.0.8',
    'langchain-core=1.2.20',
    'pydantic=2.14.1',
    'cryptography=50.0.2',
  ]);
  if (folder) return join(folder, 'bin', 'python');
  if (spawnSync('python3', ['-c', 'import cryptography, langgraph.prebuilt']).status === 0) return 'python3';
  throw new SetupError(
    'No Python with LangGraph was found: install micromamba, or run `pip install cryptography langgraph`.',
  );
}

/**
 * Installs the packages that the directory `source` locks into a directory of this repository, unless the same versions
 * are already installed. Returns their `node_modules` directory.
 */
function ensureLocked(source, name, description) {
  const target = join(TOOLS, name);
  if (!dependenciesMatchLock(source, target)) {
    log(`fetching ${description} (npm ci)`);
    mkdirSync(target, { recursive: true });
    for (const file of ['.npmrc', 'package.json', 'package-lock.json'])
      copyFileSync(join(source, file), join(target, file));
    if (!npm(['ci', '--prefix', target, '--prefer-offline', '--no-audit', '--no-fund'], quietly))
      throw new SetupError(`\`npm ci\` failed in ${target}: check the network, and try again.`);
  }
  return join(target, 'node_modules');
}

/**
 * Installs the agent frameworks that docs/examples/adapters locks.
 *
 * @returns {string} their `node_modules` directory
 */
export function ensureFrameworks() {
  return ensureLocked(join(ROOT, 'docs', 'examples', 'adapters'), 'frameworks', 'the agent frameworks');
}

/**
 * Installs `@grafana/data`, which is too large for a devDependency.
 *
 * @returns {string} its `node_modules` directory
 */
export function ensureGrafanaData() {
  return ensureLocked(join(ROOT, 'observability', 'live', 'grafana-data'), 'grafana-data', '@grafana/data');
}

const CHROMIUM_NAMES = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];

/**
 * Returns the path of Chromium: `CHROMIUM_BIN`, a binary on the PATH, or Debian's headless shell, whose installation
 * needs root permission. Throws a SetupError if none is available.
 *
 * @returns {string}
 */
export function ensureChromium() {
  const named = givenSetting('CHROMIUM_BIN');
  if (named) {
    if (isExecutable(named)) return resolve(named);
    throw new SetupError(`CHROMIUM_BIN is ${named}, which is not an executable file.`);
  }
  const find = () => CHROMIUM_NAMES.map(findOnPath).find(Boolean);
  const present = find();
  if (present) return present;
  installWithApt('chromium-headless-shell');
  const installed = find();
  if (installed) return installed;
  throw new SetupError(
    'Chromium was not found: install it so that it is on the PATH, or set CHROMIUM_BIN to its path.',
  );
}

/**
 * Installs conda-forge packages into a directory of this repository, unless the same versions are already installed.
 * Returns the directory, or undefined if micromamba is missing or fails.
 *
 * @param {string} name the directory's name
 * @param {readonly string[]} packages such as `etcd=3.4.16`
 * @param {string} [platform] such as `win-64`; the default is this machine's
 * @returns {string | undefined}
 */
export function ensureFromConda(name, packages, platform) {
  const target = join(TOOLS, name);
  const stamp = join(target, '.packages');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === packages.join(' ')) return target;
  if (!findOnPath('micromamba')) return undefined;
  log(`fetching ${packages.join(', ')} (micromamba)`);
  rmSync(target, { recursive: true, force: true });
  const options = ['--yes', '--prefix', target, '--override-channels', '--channel', 'conda-forge'];
  if (platform !== undefined) options.push('--platform', platform);
  if (!quietly('micromamba', ['create', ...options, ...packages])) return undefined;
  writeFileSync(stamp, packages.join(' '));
  return target;
}

/**
 * Returns the path of Helm: `HELM_BIN`, a binary on the PATH, or conda-forge's build, which is installed into this
 * repository. Throws a SetupError if none is available.
 *
 * @returns {string}
 */
export function ensureHelm() {
  const named = givenSetting('HELM_BIN');
  if (named) {
    if (isExecutable(named)) return resolve(named);
    throw new SetupError(`HELM_BIN is ${named}, which is not an executable file.`);
  }
  const present = findOnPath('helm');
  if (present) return present;
  const folder = ensureFromConda('helm', ['kubernetes-helm=4.2.0']);
  if (folder) return join(folder, 'bin', 'helm');
  throw new SetupError(
    'Helm was not found: install it (https://helm.sh/docs/intro/install) so that it is on the PATH, or set HELM_BIN to its path.',
  );
}

const APT_DOWNLOAD = ['-o', 'Debug::NoLocking=1', '--no-install-recommends', '--download-only', '-y', 'install'];

/** Returns the LD_LIBRARY_PATH for Debian packages that were unpacked into `prefix`. */
function librariesIn(prefix) {
  const below = (folder) => (existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : []);
  const folders = [...below(join(prefix, 'usr', 'lib')), ...below(join(prefix, 'lib'))];
  return folders.filter((folder) => folder.includes('-linux-gnu')).join(delimiter);
}

/** Returns the path of systemd-analyze, and installs Debian's package if necessary. Throws a SetupError on failure. */
export function ensureSystemdAnalyze() {
  if (!findOnPath('systemd-analyze')) installWithApt('systemd');
  const found = findOnPath('systemd-analyze');
  if (found) return found;
  throw new SetupError('systemd-analyze was not found: install systemd, or run this test on a machine that has it.');
}

/** Returns the `bin` directory of the newest Debian PostgreSQL server under `prefix`. */
function debianPostgres(prefix) {
  const versions = join(prefix, 'usr', 'lib', 'postgresql');
  return (existsSync(versions) ? readdirSync(versions) : [])
    .sort((a, b) => Number(b) - Number(a))
    .map((version) => join(versions, version, 'bin'))
    .find((bin) => isExecutable(join(bin, 'initdb')));
}

/**
 * Locates PostgreSQL's server programs: the system's, or a Debian or conda-forge build that is downloaded into the
 * directory `prefix` of this repository. `libraries` is the value for LD_LIBRARY_PATH. Throws a SetupError if none are
 * available.
 *
 * @returns {{ bin: string, prefix?: string, libraries?: string, condaPackage?: string }}
 */
export function ensurePostgres() {
  const onPath = findOnPath('initdb');
  const system = onPath ? dirname(realpathSync(onPath)) : debianPostgres(sep);
  if (system) return { bin: system };
  const prefix = join(TOOLS, 'postgres');
  if (!debianPostgres(prefix) && findOnPath('apt-get')) {
    log('fetching postgresql (apt-get)');
    fromApt(prefix, [...APT_DOWNLOAD, 'postgresql']);
  }
  const unpacked = debianPostgres(prefix);
  if (unpacked) return { bin: unpacked, prefix, libraries: librariesIn(prefix) };
  const condaPackage = 'postgresql=17';
  const folder = ensureFromConda('postgres-conda', [condaPackage]);
  if (folder) return { bin: join(folder, 'bin'), prefix: folder, condaPackage };
  throw new SetupError('PostgreSQL was not found: install its server so that `initdb` is on the PATH.');
}

/**
 * Locates PgBouncer: the system's, or Debian's, which is downloaded into the directory `prefix` of this repository.
 * `libraries` is the value for LD_LIBRARY_PATH. Throws a SetupError if it is not available.
 *
 * @returns {{ bin: string, prefix?: string, libraries?: string }}
 */
export function ensurePgBouncer() {
  const onPath = findOnPath('pgbouncer');
  if (onPath) return { bin: dirname(onPath) };
  const prefix = join(TOOLS, 'pgbouncer');
  const bin = join(prefix, 'usr', 'sbin');
  if (!isExecutable(join(bin, 'pgbouncer')) && findOnPath('apt-get')) {
    log('fetching pgbouncer (apt-get)');
    fromApt(prefix, [...APT_DOWNLOAD, 'pgbouncer']);
  }
  if (isExecutable(join(bin, 'pgbouncer'))) return { bin, prefix, libraries: librariesIn(prefix) };
  throw new SetupError('PgBouncer was not found: install it so that `pgbouncer` is on the PATH.');
}

/**
 * Returns a Python that has psycopg 3, its pool and psycopg2: the one on the PATH, or a Debian or conda-forge build
 * with packages downloaded into this repository. `path` is the value for PYTHONPATH, and `libraries` for
 * LD_LIBRARY_PATH. Throws a SetupError if none is available.
 *
 * @returns {{ command: string, path: string, libraries: string }}
 */
export function ensurePostgresPython() {
  const prefix = join(TOOLS, 'python-postgres');
  const debian = () => ({
    command: '/usr/bin/python3',
    path: join(prefix, 'usr', 'lib', 'python3', 'dist-packages'),
    libraries: librariesIn(prefix),
  });
  const hasDrivers = ({ command, path, libraries }) => {
    const env = { ...process.env, PYTHONPATH: path, LD_LIBRARY_PATH: libraries };
    return (
      spawnSync(command, ['-c', 'import cryptography, psycopg, psycopg_pool, psycopg2'], { env, stdio: 'ignore' })
        .status === 0
    );
  };
  const present = [{ command: 'python3', path: '', libraries: '' }, debian()].find(hasDrivers);
  if (present) return present;
  if (findOnPath('apt-get') && isExecutable('/usr/bin/python3')) {
    log('fetching psycopg and psycopg2 (apt-get)');
    fromApt(prefix, [
      ...APT_DOWNLOAD,
      'python3-cryptography',
      'python3-psycopg',
      'python3-psycopg-pool',
      'python3-psycopg2',
    ]);
    if (hasDrivers(debian())) return debian();
  }
  const folder = ensureFromConda('python-postgres-conda', [
    'python=3.12',
    'cryptography=50.0.2',
    'psycopg=3',
    'psycopg-pool=3',
    'psycopg2=2',
  ]);
  if (folder) return { command: join(folder, 'bin', 'python'), path: '', libraries: '' };
  throw new SetupError(
    'No Python with PostgreSQL drivers was found: install them, so that `python3 -c "import cryptography, psycopg, psycopg_pool, psycopg2"` works.',
  );
}

/** Runs `main`. On a SetupError, prints only its message and sets exit code 1. */
export async function withSetupErrors(main) {
  try {
    await main();
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    log(error.message);
    process.exitCode = 1;
  }
}
