import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(__dirname, '../../..');
/** The examples that need a fake clock are tested beside the memory logger. */
const DIRECTORIES = [__dirname, join(ROOT, 'apps/memory-logger/src/log')];

const numbersIn = (text: string, pattern: RegExp): Set<string> => new Set(text.match(pattern));

it('the page of the specifications has a row for each tested example, and a test for each row', () => {
  const tests = DIRECTORIES.flatMap((directory) =>
    readdirSync(directory)
      .filter((name) => name.endsWith('.spec.ts'))
      .map((name) => readFileSync(join(directory, name), 'utf8')),
  );
  const rows = numbersIn(readFileSync(join(ROOT, 'docs/specification-examples.md'), 'utf8'), /(?<=^\| )[AB]\d+/gm);
  expect(rows).toContain('A1');
  expect(numbersIn(tests.join('\n'), /(?<=')[AB]\d+(?=: )/g)).toEqual(rows);
});
