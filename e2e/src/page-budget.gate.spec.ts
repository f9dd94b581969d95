import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ROOT } from './testing/swarm';

const BYTES_MAX = 150_000;
const FOLDER = join(ROOT, 'dist/apps/dashboard');

describe.each([
  ['the web dashboard', FOLDER, 'page'],
  ["the approvers' page", join(FOLDER, 'approve'), '/approve'],
])('the bundle of %s', (_, folder, prefix) => {
  const files = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name }) => ({ name, text: readFileSync(join(folder, name), 'utf8') }));

  it('is smaller than 150 kB after gzip', () => {
    expect(files.map(({ name }) => name).sort()).toEqual(
      expect.arrayContaining(['index.html', 'page.css', 'page.mjs']),
    );
    const bytes = files.reduce((sum, { text }) => sum + gzipSync(text).length, 0);
    expect(bytes).toBeLessThan(BYTES_MAX);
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
