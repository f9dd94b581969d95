import assert from 'node:assert';
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensuredFrameworks, ensuredLangGraphPython, ensuredPython } from '../../src/testing/ensured';
import { ROOT } from '../../src/testing/swarm';
import { type Release, rootOf } from '../builds';
import { type Check, copyOf, reportOf, runJest } from './checks';
import { CORRECTIONS } from './corrections';

/*
 * Each function runs a release's tests against the clients of the checkout `client`. The fake members that unit tests
 * share depend on the clients' internals, so they come from `client` too.
 */

const JEST_FILES = ['jest.preset.cjs', 'package.json', 'tsconfig.base.json', 'tools'];
const PYTHON_PACKAGE = 'clients/python/concordat_client';
const PYTHON_TESTS = 'clients/python/tests';
/** A test file is selected if it uses a protected function or an executor, or imports the storing of results. */
const APPROVAL_TEST = /requireApproval|withTicket|'\.\/outcomes'|require_approval|with_ticket/;
/** The titles of the scenarios for protected functions. The other entry points are adapters and commands. */
const FUNCTION_SCENARIO = '(requireApproval|@require_approval): ';

function replaceOnce(file: string, find: string, replacement: string): void {
  const parts = readFileSync(file, 'utf8').split(find);
  assert(parts.length === 2, `${file} must contain this text of a correction once: ${find}`);
  writeFileSync(file, parts.join(replacement));
}

/** Copies the release's approval tests of one directory into `folder`, and returns their paths. */
function copyTests(release: Release, directory: string, name: RegExp, folder: string): string[] {
  const root = rootOf(release);
  const files = readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .filter((path) => name.test(path))
    .map((path) => join(directory, path))
    .filter((file) => APPROVAL_TEST.test(readFileSync(join(root, file), 'utf8')));
  assert(files.length > 0, `${directory} of ${release.version} has no approval tests: update APPROVAL_TEST`);
  for (const file of files) cpSync(join(root, file), join(folder, file));
  for (const { version, file, edits } of CORRECTIONS)
    if (version === release.version && file.startsWith(directory))
      for (const [find, replacement] of edits) replaceOnce(join(folder, file), find, replacement);
  return files;
}

/** Runs the release's specs of the TypeScript client. */
export function runSpecs(release: Release, client: string): Promise<Check[]> {
  const folder = copyOf(client, [...JEST_FILES, 'libs']);
  const specs = copyTests(release, 'libs/sdk/client/src', /\.spec\.ts$/, folder);
  return runJest(folder, ['--config=libs/sdk/client/jest.config.cjs', '--runTestsByPath', ...specs]);
}

/** Runs the release's tests of the Python client. */
export async function runPythonTests(release: Release, client: string): Promise<Check[]> {
  const folder = copyOf(client, [PYTHON_PACKAGE, PYTHON_TESTS, 'libs/core/protocol/golden', 'libs/sdk/client/golden']);
  const modules = copyTests(release, PYTHON_TESTS, /^test_\w+\.py$/, folder).map((path) => basename(path, '.py'));
  const args = [join(__dirname, '../programs/report-tests.py'), ...modules];
  return (await reportOf(join(folder, 'clients/python'), ensuredPython().command, args)) as Check[];
}

/** Runs the release's tables of approval scenarios, with its caller programs and on its swarm. */
export function runScenarios(release: Release, client: string): Promise<Check[]> {
  const folder = copyOf(rootOf(release), [...JEST_FILES, 'apps', 'e2e', 'libs', 'scripts']);
  for (const path of ['dist/client', PYTHON_PACKAGE])
    cpSync(join(client, path), join(folder, path), { recursive: true });
  symlinkSync(join(rootOf(release), 'dist/apps'), join(folder, 'dist/apps'));
  // The tables cannot download anything inside this suite, so they use the programs that this repository installs.
  for (const ensure of [ensuredFrameworks, ensuredLangGraphPython, ensuredPython]) ensure();
  const script = JSON.stringify(pathToFileURL(join(ROOT, 'scripts/ensure.mjs')).href);
  writeFileSync(join(folder, 'scripts/ensure.mjs'), `export * from ${script};\n`);
  const selection = ['--testNamePattern', FUNCTION_SCENARIO, 'e2e/src/actions/.*scenarios\\.spec'];
  return runJest(folder, ['--config=e2e/jest.config.cjs', ...selection]);
}
