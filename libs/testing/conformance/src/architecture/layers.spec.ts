import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');
const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');
const directoriesIn = (path: string): string[] =>
  readdirSync(join(ROOT, path), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();

const parents = ['apps', ...directoriesIn('libs').map((layer) => `libs/${layer}`)];
/** The rows of the picture, highest first. A row's texts are its directory, its description and its projects. */
const rows = [...read('docs/layers.svg').matchAll(/<g id=[^]*?<\/g>/g)].map(([row]) => {
  const [parent = '', , ...projects] = [...row.matchAll(/>([^<>]+)<\/text>/g)].map(([, text]) => text);
  return { parent, projects };
});

describe('the architecture documentation', () => {
  it('draws every app and library in its layer', () => {
    expect(Object.fromEntries(rows.map(({ parent, projects }) => [parent, projects]))).toEqual(
      Object.fromEntries(parents.map((parent) => [parent, directoriesIn(parent)])),
    );
  });

  it('draws the layers in the order that the linter enforces', () => {
    const lowestFirst = rows
      .slice(1)
      .map(({ parent }) => `'${parent.slice('libs/'.length)}'`)
      .reverse();
    expect(read('eslint.config.mjs')).toContain(`const LAYERS = [${lowestFirst.join(', ')}];`);
  });

  it('lists every app and library with its type', () => {
    const page = read('docs/architecture.md').replace(/ +/g, ' ');
    const entries = parents
      .flatMap((parent) => directoriesIn(parent).map((name) => `${parent}/${name}`))
      .map((project) => `| \`${project}\` | ${String(/"type:([\w-]+)"/.exec(read(`${project}/project.json`))?.[1])} |`);
    expect(entries.filter((entry) => !page.includes(entry))).toEqual([]);
  });
});
