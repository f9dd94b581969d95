import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ROOT } from './testing/swarm';

const BYTES_MAX = 150_000;
const FOLDER = join(ROOT, 'dist/apps/dashboard');

describe('the live page as it is built', () => {
  const files = readdirSync(FOLDER).map((name) => ({ name, text: readFileSync(join(FOLDER, name), 'utf8') }));

  it('is small, with the verifier of certificates and all', () => {
    expect(files.map(({ name }) => name).sort()).toEqual(
      expect.arrayContaining(['index.html', 'page.css', 'page.mjs']),
    );
    const bytes = files.reduce((sum, { text }) => sum + gzipSync(text).length, 0);
    expect(bytes).toBeLessThan(BYTES_MAX);
  });

  it('asks for nothing from elsewhere, and has no script or style of its own in the text', () => {
    const { text = '' } = files.find(({ name }) => name === 'index.html') ?? {};
    const asked = [...text.matchAll(/(?:src|href)="([^"]*)"/g)].map(([, path]) => path);
    expect(asked).toEqual(['page/icon.svg', 'page/page.css', 'page/page.mjs']);
    expect(text).not.toMatch(/<style|style=|<script[^>]*>[^<]/);
    for (const { name, text: content } of files)
      if (name.endsWith('.css')) expect(content).not.toMatch(/url\(|@import/);
  });
});
