const { chmodSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } = require('node:fs');
const { homedir, tmpdir } = require('node:os');
const { delimiter, dirname, join, resolve, sep } = require('node:path');

/** The variables with the tests' own options. A suite sees no variable of the user's shell that this file omits. */
const OPTIONS = [
  ...['ATTACKED_NODES', 'CHAOS_MINUTES', 'CONCORDAT_REGISTRY', 'CONCORDAT_SEED', 'FIRST', 'INSTALL_FROM_GIT'],
  ...['MUTATIONS', 'RESTART_ATTACKS', 'RESTART_ENGINES', 'RESTART_FILES', 'RESTART_KILLS', 'SEEDS'],
  ...['SHARED_INSTALLATION', 'TWINS_ROUNDS', 'TWINS_STRIDE', 'TZ', 'UPDATE_GOLDEN'],
];
/** Options that name a directory or a program, possibly relative to the user's working directory. */
const DIRECTORY_OPTIONS = ['NODE_COMPILE_CACHE', 'PHONE_PICTURES_DIR', 'PICTURES_DIR', 'SCREENS_DIR'];
const PROGRAM_OPTIONS = ['CHROMIUM_BIN', 'HELM_BIN', 'NATS_SERVER_BIN'];
/** The variables that Jest, the operating system and version managers need to start the user's programs. */
const SYSTEM = /^((JEST|ASDF|MISE|PYENV|VOLTA)_\w+|LD_LIBRARY_PATH|PYTHONUSERBASE|COMSPEC|PATHEXT|SYSTEMROOT)$/i;
/** The paths in the user's home directory where version managers and `pip install --user` keep programs. */
const INSTALLED_IN_HOME = [
  ...['.asdf', '.tool-versions', '.config/mise', '.local/share/mise'],
  ...['.local/lib', 'Library/Python'],
];
/** `nx run nats:fetch-broker` links the nats-server that it downloads into this directory. */
const FETCHED_BROKER = resolve(__dirname, '../../.concordat/tools/nats-server/usr/sbin');
/** `ensurePython` creates a Python with the client's packages in this directory, unless the user's has them. */
const FETCHED_PYTHON = resolve(__dirname, '../../.concordat/tools/python/bin');
/** A path that needs no quotes in a shell, and leaves room for the paths of sockets, which macOS limits to 104 bytes. */
const SHORT_AND_PLAIN = /^[\w./-]{1,20}$/;

/** Returns the real path of the user's temporary directory, or of /tmp if tests cannot use the former. */
function temporaryBase() {
  const own = realpathSync(tmpdir());
  return process.platform === 'win32' || SHORT_AND_PLAIN.test(own) ? own : realpathSync('/tmp');
}

/** @param {NodeJS.ProcessEnv} env the user's variables @returns {NodeJS.ProcessEnv} */
function keptVariables(env) {
  /** @type {NodeJS.ProcessEnv} */
  const kept = {};
  for (const [name, value] of Object.entries(env)) {
    if (!value) continue;
    if (OPTIONS.includes(name) || SYSTEM.test(name)) kept[name] = value;
    if (DIRECTORY_OPTIONS.includes(name)) kept[name] = resolve(value);
    if (PROGRAM_OPTIONS.includes(name)) kept[name] = value.includes(sep) ? resolve(value) : value;
  }
  return kept;
}

/** @param {string} home */
function linkInstalledPrograms(home) {
  for (const path of INSTALLED_IN_HOME.filter((path) => existsSync(join(homedir(), path)))) {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    symlinkSync(join(homedir(), path), join(home, path));
  }
}

/** @param {NodeJS.ProcessEnv} env */
function replaceVariables(env) {
  for (const name of Object.keys(process.env)) if (!(name in env)) delete process.env[name];
  Object.assign(process.env, env);
}

/**
 * Gives this process new working, home and temporary directories, and variables that do not depend on the user's
 * shell. It changes the real process, because `os.homedir()`, `os.tmpdir()` and child processes ignore the copy of
 * `process.env` in a sandbox.
 *
 * @returns {{ userEnvironment: NodeJS.ProcessEnv, leave: () => void, remove: () => void }} `leave` restores the
 *   process, and `remove` deletes the directories
 */
function enterSurroundings() {
  const userEnvironment = { ...process.env };
  const userDirectory = process.cwd();
  const userUmask = process.umask(0o022);
  const root = mkdtempSync(join(temporaryBase(), 'concordat-'));
  // Under root, the tests run PostgreSQL as another user.
  chmodSync(root, 0o755);
  const [work, home, temporary] = ['work', 'home', 'tmp'].map((name) => join(root, name));
  for (const directory of [work, home, temporary]) mkdirSync(directory);
  linkInstalledPrograms(home);
  replaceVariables({
    ...keptVariables(userEnvironment),
    ...(process.platform === 'win32' && { USERPROFILE: home, TEMP: temporary }),
    PATH: [FETCHED_PYTHON, process.env.PATH, FETCHED_BROKER].join(delimiter),
    HOME: home,
    TMPDIR: temporary,
    LANG: 'C.UTF-8',
    NODE_ENV: 'test',
    NODE_OPTIONS: `--require ${JSON.stringify(join(__dirname, 'close-default-ports.cjs'))}`,
    PYTHONDONTWRITEBYTECODE: '1',
  });
  process.chdir(work);
  return {
    userEnvironment,
    leave() {
      process.chdir(userDirectory);
      process.umask(userUmask);
      replaceVariables(userEnvironment);
    },
    remove: () => rmSync(root, { recursive: true, force: true, maxRetries: 5 }),
  };
}

module.exports = { enterSurroundings, OPTIONS };
