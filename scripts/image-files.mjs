// `node scripts/image-files.mjs DIR` writes each app's image contents to DIR/<app>: its bundle in app/, its native
// packages in node_modules/, and the live page in dashboard/. Run `npm run build` first.
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { BUNDLES, NATIVE } from '../rolldown.config.mjs';
import { ROOT as root } from './ensure.mjs';

const ROOT = resolve(root);
const MODULES = join(ROOT, 'node_modules');
const PLATFORM = `${process.platform}-${process.arch}`;

/**
 * Resolves a package's directory as Node.js would from `from`. Returns undefined if the package is not installed, as
 * optional packages may not be.
 */
function locate(name, from) {
  for (let folder = from; folder.startsWith(ROOT); folder = dirname(folder)) {
    const path = join(folder, 'node_modules', name);
    if (existsSync(join(path, 'package.json'))) return path;
  }
  return undefined;
}

/** Returns the directories of these packages and their transitive dependencies. */
function closure(names, from = ROOT, found = new Set()) {
  for (const name of names) {
    const folder = locate(name, from);
    if (folder === undefined || found.has(folder)) continue;
    found.add(folder);
    const { dependencies, optionalDependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    closure(Object.keys({ ...dependencies, ...optionalDependencies }), folder, found);
  }
  return found;
}

/** Returns true if a package's file is needed at run time. Binaries for other platforms and build sources are not. */
function isNeeded(path) {
  const parts = path.split(sep);
  if (parts.includes('deps') || /\.(md|d\.ts|map|cc?|h|gyp|bare)$/.test(path)) return false;
  const platform = parts[parts.indexOf('prebuilds') + 1];
  return !parts.includes('prebuilds') || platform === undefined || platform === PLATFORM;
}

const [target] = process.argv.slice(2);
if (target === undefined) throw new Error('usage: node scripts/image-files.mjs DIR');
for (const path of Object.keys(BUNDLES)) {
  const built = join(ROOT, 'dist', path);
  const packed = join(target, basename(path));
  const bundles = readdirSync(built).filter((name) => name.endsWith('.cjs'));
  const text = bundles.map((name) => readFileSync(join(built, name), 'utf8')).join('\n');
  const binaries = readdirSync(built).filter((name) => name.endsWith('.wasm'));
  for (const name of [...bundles, ...binaries]) cpSync(join(built, name), join(packed, 'app', name));
  for (const folder of closure(NATIVE.filter((name) => text.includes(`("${name}")`)))) {
    const filter = (source) => isNeeded(relative(folder, source));
    cpSync(folder, join(packed, 'node_modules', relative(MODULES, folder)), { recursive: true, filter });
  }
  cpSync(join(ROOT, 'dist/apps/dashboard'), join(packed, 'dashboard'), { recursive: true });
}
