import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from './swarm';
import { USER_ENVIRONMENT } from './user-environment';

/** A Python with further packages. */
export interface Python {
  readonly command: string;
  /** The value for PYTHONPATH. */
  readonly path: string;
}

function ensured(name: string, file = 'ensure.mjs'): unknown {
  const url = (script: string): string => JSON.stringify(pathToFileURL(join(ROOT, 'scripts', script)).href);
  const task = `
    import { ${name} } from ${url(file)};
    import { exclusively } from ${url('setup-lock.mjs')};
    console.log(JSON.stringify(exclusively(${name})));`;
  // The tests run Python without the user's PYTHONPATH, so packages on that path do not count as installed.
  const env = { ...USER_ENVIRONMENT, PYTHONPATH: undefined };
  return JSON.parse(execFileSync(process.execPath, ['--input-type=module', '-e', task], { encoding: 'utf8', env }));
}

/** Finds or installs a Python with the packages that the examples need. Throws if that fails. */
export const ensuredPython = (): Pick<Python, 'command'> => ({ command: ensured('ensurePython') as string });

/** Returns the commands of the Pythons for the client's unit tests. Throws if none can be found or installed. */
export const ensuredTestPythons = (): Record<'oldest' | 'latest', string> =>
  ensured('ensureTestPythons') as Record<'oldest' | 'latest', string>;

/** Returns the command of a Python with mypy and ruff. Throws if none can be found or installed. */
export const ensuredPythonTools = (): string => ensured('ensurePythonTools') as string;

/** Finds or installs a Python with the client's build backend. Throws if that fails. */
export const ensuredBuildPython = (): Python => ensured('ensureBuildPython', 'packages/python.mjs') as Python;

/** Returns the command of a Python with LangGraph. Throws if none can be found or installed. */
export const ensuredLangGraphPython = (): string => ensured('ensureLangGraphPython') as string;

/** Finds or installs the agent frameworks for JavaScript, and returns their `node_modules`. Throws if that fails. */
export const ensuredFrameworks = (): string => ensured('ensureFrameworks') as string;

/** Finds or installs systemd-analyze. Throws if that fails. */
export const ensuredSystemdAnalyze = (): string => ensured('ensureSystemdAnalyze') as string;

/** Finds or installs nginx, and returns its path. Throws if that fails. */
export const ensuredNginx = (): string => ensured('ensureNginx') as string;

/** Finds or installs BusyBox, and returns its path. Throws if that fails. */
export const ensuredBusybox = (): string => ensured('ensureBusybox') as string;

/** PostgreSQL's server programs. */
export interface PostgresPrograms {
  readonly bin: string;
  /** The directory into which the programs were downloaded. Unset for the system's installation. */
  readonly prefix?: string;
  /** The value for LD_LIBRARY_PATH. */
  readonly libraries?: string;
  /** The package name, if the programs come from conda-forge. */
  readonly condaPackage?: string;
}

/** Finds or installs PostgreSQL. Throws if that fails. */
export const ensuredPostgres = (): PostgresPrograms => ensured('ensurePostgres') as PostgresPrograms;

/** Finds or installs PgBouncer. Throws if that fails. */
export const ensuredPgBouncer = (): PostgresPrograms => ensured('ensurePgBouncer') as PostgresPrograms;

/** Python with psycopg 3, its pool and psycopg2. `libraries` is for LD_LIBRARY_PATH. */
export type PostgresPython = Python & { readonly libraries: string };

/** Finds or installs a Python with the PostgreSQL drivers. Throws if that fails. */
export const ensuredPostgresPython = (): PostgresPython => ensured('ensurePostgresPython') as PostgresPython;

/** Wine, `node.exe`, and the directories of npm and of Python for Windows. */
export type WindowsPrograms = Readonly<Record<'wine' | 'wineserver' | 'node' | 'npm' | 'python', string>>;

/** Finds or installs Wine and the programs for Windows. Throws if that fails. */
export const ensuredWindows = (): WindowsPrograms =>
  ensured('ensureWindows', 'ensure-platforms.mjs') as WindowsPrograms;

/** QEMU, and Node.js for Linux on arm64 with the root directory of its libraries. */
type ArmPrograms = Readonly<Record<'qemu' | 'libraries' | 'node', string>>;

/** Finds or installs QEMU and Node.js for arm64. Throws if that fails. */
export const ensuredArm = (): ArmPrograms => ensured('ensureArm', 'ensure-platforms.mjs') as ArmPrograms;
