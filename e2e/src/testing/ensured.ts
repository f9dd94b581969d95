import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from './swarm';

/** Python with httpx and websockets. */
export interface Python {
  readonly command: string;
  /** For PYTHONPATH. */
  readonly path: string;
}

function ensured(name: string): unknown {
  const script = pathToFileURL(join(ROOT, 'scripts/ensure.mjs')).href;
  const task = `import(${JSON.stringify(script)}).then((e) => console.log(JSON.stringify(e.${name}())))`;
  return JSON.parse(execFileSync(process.execPath, ['-e', task], { encoding: 'utf8' }));
}

/** Finds or fetches a Python with the packages that the examples need, as `npm test` finds a nats-server. Throws when there is none to be had. */
export const ensuredPython = (): Python => ensured('ensurePython') as Python;

/** The command of a Python with mypy and ruff. Throws when there is none to be had. */
export const ensuredPythonTools = (): string => ensured('ensurePythonTools') as string;

/** PostgreSQL's server programs. */
export interface PostgresPrograms {
  readonly bin: string;
  /** The folder that they were fetched into, unless they are the system's. */
  readonly prefix?: string;
  /** For LD_LIBRARY_PATH. */
  readonly libraries?: string;
  /** Set if they are conda-forge's. */
  readonly condaPackage?: string;
}

/** Finds or fetches PostgreSQL. Throws when there is none to be had. */
export const ensuredPostgres = (): PostgresPrograms => ensured('ensurePostgres') as PostgresPrograms;

/** Python with psycopg 3, its pool and psycopg2. `libraries` is for LD_LIBRARY_PATH. */
export type PostgresPython = Python & { readonly libraries: string };

/** Finds or fetches a Python with PostgreSQL's drivers. Throws when there is none to be had. */
export const ensuredPostgresPython = (): PostgresPython => ensured('ensurePostgresPython') as PostgresPython;
