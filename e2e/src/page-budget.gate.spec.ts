import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ROOT } from './testing/swarm';

const FOLDER = join(ROOT, 'dist/apps/dashboard');

describe.each([
  ['the web dashboard', FOLDER, 'page', 60, 180],
  ["the approvers' page", join(FOLDER, 'approve'), '/approve', 150, 150],
])('the bundle of %s', (_, folder, prefix, firstKilobytesMax, kilobytesMax) => {
  const files = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name }) => ({ name, text: readFileSync(join(folder, name), 'utf8') }));

  const kilobytesOf = (some: typeof files): number =>
    some.reduce((sum, { text }) => sum + gzipSync(text).length, 0) / 1_000;

  it(`has less than ${firstKilobytesMax} kB after gzip for its first screen, and less than ${kilobytesMax} kB in all`, () => {
    const first = files.filter(({ name }) => ['index.html', 'page.css', 'page.mjs'].includes(name));
    expect(first).toHaveLength(3);
    expect(kilobytesOf(first)).toBeLessThan(firstKilobytesMax);
    expect(kilobytesOf(files)).toBeLessThan(kilobytesMax);
  });

  it('loads no external resource, and has no inline script or style', () => {
    const { text = '' } = files.find(({ name }) => name === 'index.html') ?? {};
    const asked = [...text.matchAll(/(?:src|href)="([^"]*)"/g)].map(([, path]) => path);
    expect(asked).toEqual(['icon.svg', 'page.css', 'page.mjs'].map((name) => `${prefix}/${name}`));
    expect(text).not.toMatch(/<style|style=|<script[^>]*>[^<]/);
    for (const { name, text: content } of files)
      if (name.endsWith('.css')) expect(content).not.toMatch(/url\(|@import/);
  });
});
