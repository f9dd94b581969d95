// `node scripts/bundle.mjs PROJECT` writes the bundles of one project to dist.
import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, rolldown } from 'rolldown';
import { CLIENT_NATIVE, NODE_CLIENT, PROJECTS } from '../rolldown.config.mjs';
import { ROOT } from './ensure.mjs';
import { commonJsExports, moduleExports } from './packages/entry-files.mjs';
import { recordBundled, writeNotices } from './packages/third-party.mjs';

/** @type {(input: string) => Promise<string[]>} */
async function namesExportedBy(input) {
  const { output } = await build({ ...NODE_CLIENT, input, output: { codeSplitting: false }, write: false });
  return output[0].exports;
}

/** Writes the files of a project that the bundler does not produce. */
const ADDITIONS = {
  dashboard() {
    const copy = (from, to) =>
      copyFileSync(join(ROOT, 'apps/dashboard/src', from), join(ROOT, 'dist/apps/dashboard', to));
    for (const name of ['index.html', 'page.css', 'icon.svg']) copy(name, name);
    for (const name of ['index.html', 'page.css']) copy(`approver/${name}`, `approve/${name}`);
    copy('icon.svg', 'approve/icon.svg');
  },
  async client(chunks) {
    const write = (name, text) => writeFileSync(join(ROOT, 'dist/client', name), text);
    // Write each ES module entry as an explicit list of re-exports from the CommonJS bundle. With `export *`, Node.js
    // would infer the names from the bundle's text, and would also export names from bundled packages. A separate ES
    // module bundle would contain a second copy of each class, which breaks `instanceof`.
    for (const entry of ['index', 'verify']) {
      const names = await namesExportedBy(`libs/sdk/client/src/${entry}.ts`);
      write(`${entry}.cjs`, commonJsExports(names, './bundle.cjs'));
      write(`${entry}.mjs`, moduleExports(names, './bundle.cjs'));
    }
    const { exports } = chunks.find(({ fileName }) => fileName === 'testing.cjs');
    write('testing.mjs', moduleExports(exports, './testing.cjs'));
    writeNotices('dist/client', { name: '@concordat/client', projects: ['client'], installed: CLIENT_NATIVE });
  },
};

const [project] = process.argv.slice(2);
if (!Object.hasOwn(PROJECTS, project))
  throw new Error(`usage: node scripts/bundle.mjs ${Object.keys(PROJECTS).join('|')}`);

for (const { output } of PROJECTS[project]) rmSync(join(ROOT, output.dir), { recursive: true, force: true });
const chunks = [];
for (const { output, ...input } of PROJECTS[project]) {
  const bundle = await rolldown(input);
  const written = await bundle.write(output);
  chunks.push(...written.output.filter(({ type }) => type === 'chunk'));
  await bundle.close();
}
recordBundled(project, chunks);
await ADDITIONS[project]?.(chunks);
