import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import bundles, { CLIENT_NATIVE, NATIVE } from '../rolldown.config.mjs';
import { ROOT, sourceHash, stampPath } from './ensure.mjs';
import { writeNotices } from './packages/third-party.mjs';

// Taken first: a file that changes while the build runs makes the next run build again.
const hash = sourceHash();
rmSync(stampPath, { force: true });
const chunks = { apps: [], client: [] };
for (const { output, ...input } of bundles) {
  const bundle = await rolldown(input);
  const written = await bundle.write(output);
  chunks[output.dir.startsWith('dist/apps/') ? 'apps' : 'client'].push(
    ...written.output.filter(({ type }) => type === 'chunk'),
  );
  await bundle.close();
}
for (const name of ['index.html', 'page.css', 'icon.svg'])
  copyFileSync(join(ROOT, 'apps/dashboard/src', name), join(ROOT, 'dist/apps/dashboard', name));

// Node.js guesses the exports of CommonJS from its text, and takes those of bundled packages for ours. A list has the real ones, and
// unlike a second bundle it leaves one copy of each class for `instanceof`.
const { exports } = chunks.client.find(({ fileName }) => fileName === 'index.cjs');
writeFileSync(join(ROOT, 'dist/client/index.mjs'), `export {\n  ${exports.join(',\n  ')},\n} from './index.cjs';\n`);

writeNotices('dist', { name: 'concordat', chunks: chunks.apps, installed: NATIVE });
writeNotices('dist/client', { name: '@concordat/client', chunks: chunks.client, installed: CLIENT_NATIVE });
writeFileSync(stampPath, hash);
