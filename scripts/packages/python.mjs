import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ensureFromConda, ROOT, TOOLS } from '../ensure.mjs';
import { exclusively } from '../setup-lock.mjs';
import { output } from './programs.mjs';

const FLIT_VERSION = '4.0.2';
const BUILD = 'import sys, flit_core.buildapi as flit; flit.build_wheel(sys.argv[1]); flit.build_sdist(sys.argv[1])';
/** A fixed file time makes the build reproducible. ZIP cannot store dates before 1980, so this is 1980-02-01. */
const SOURCE_DATE_EPOCH = '318211200';

/**
 * Returns a Python that has the build backend: conda-forge's build, or the one on the PATH with a copy that pip installs
 * into this repository. `path` is the value for PYTHONPATH.
 *
 * @returns {{ command: string, path: string }}
 */
export function ensureBuildPython() {
  const packages = ['python=3.9', 'pip', `flit-core=${FLIT_VERSION}`];
  const folder = process.platform === 'win32' ? undefined : ensureFromConda('python-build', packages);
  if (folder) return { command: join(folder, 'bin', 'python'), path: '' };
  const path = join(TOOLS, `flit-core-${FLIT_VERSION}`);
  if (!existsSync(join(path, 'flit_core')))
    output('python3', ['-m', 'pip', 'install', '--target', path, `flit_core==${FLIT_VERSION}`]);
  return { command: 'python3', path };
}

/**
 * Writes the wheel and the source distribution of the Python client.
 *
 * @param {string} target an existing directory
 * @param {string} [source] the directory with pyproject.toml
 */
export function buildPython(target, source = join(ROOT, 'clients/python')) {
  const { command, path } = exclusively(ensureBuildPython);
  const env = { ...process.env, PYTHONPATH: path, SOURCE_DATE_EPOCH };
  output(command, ['-c', BUILD, target], { cwd: source, env });
}
