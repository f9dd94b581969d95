import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');
const PAGE = 'docs/dependencies.md';

/** Licenses that require only attribution. */
const PERMISSIVE = ['0BSD', 'Apache-2.0', 'BSD-2-Clause', 'BSD-3-Clause', 'ISC', 'MIT', 'Unlicense', '(MIT AND Zlib)'];

const licencesIn = (page: string): string[] =>
  page
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .slice(2)
    .map((line) => line.split(' | ')[2]?.replace(/ \|$/, '') ?? '');

it(`${PAGE} lists the dependencies of the last build, and all have permissive licences`, () => {
  const page = execFileSync(process.execPath, ['scripts/dependencies.mjs'], { cwd: ROOT, encoding: 'utf8' });
  const licences = licencesIn(page);

  expect(readFileSync(join(ROOT, PAGE), 'utf8')).toBe(page);
  expect(licences.length).toBeGreaterThan(50);
  expect(licences.filter((licence) => !PERMISSIVE.includes(licence))).toEqual([]);
});
