import { devNull } from 'node:os';
import { join } from 'node:path';
import { ensuredPythonTools } from './testing/ensured';
import { printed } from './testing/python-package';
import { ROOT } from './testing/swarm';

const BENCH = join(ROOT, 'tools/bench/python_client.py');

describe('the sources of the Python package', () => {
  let python: string;
  beforeAll(() => {
    python = ensuredPythonTools();
  });

  it.each([
    ['ruff check --no-cache --config pyproject.toml', /All checks passed/],
    ['ruff format --check --no-cache --config pyproject.toml', /\d+ files already formatted/],
    [`mypy --strict --cache-dir=${devNull}`, /no issues found/],
  ])('pass the check `%s`', async (line, said) => {
    expect(await printed(python, '-m', ...line.split(' '), '.', BENCH)).toMatch(said);
  });
});
