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
