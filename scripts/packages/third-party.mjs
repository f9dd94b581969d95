// Lists the third-party code in a package. The list comes from the bundler, because bundled packages are
// devDependencies and npm cannot distinguish them from build tools.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../ensure.mjs';
import { MANIFEST, readJson, readText, VERSION } from './manifest.mjs';
import { quickJsFileOf } from './quickjs-file.mjs';

export const SBOM = 'sbom.cdx.json';
export const LICENSES = 'THIRD-PARTY-LICENSES.txt';

const MODULES = 'node_modules/';
const { packages: LOCKED } = readJson('package-lock.json');

/** Returns the package-lock.json key of the package that contains a file, or undefined for our own files. */
function packageOf(file) {
  const path = file.replaceAll('\\', '/').replace(ROOT.replaceAll('\\', '/'), '');
  return /(?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+/.exec(path)?.[0].slice(0, -1);
}

/** Returns the file that lists the packages in a project's bundles, relative to the repository root. */
const listOf = (project) => `dist/bundled/${project}.json`;

/**
 * Records the packages that contribute code to a project's chunks, for `writeNotices`.
 *
 * @param {string} project
 * @param {readonly import('rolldown').OutputChunk[]} chunks
 */
export function recordBundled(project, chunks) {
  const keys = chunks
    .flatMap(({ modules }) => Object.entries(modules))
    .flatMap(([file, { renderedLength }]) => (renderedLength > 0 ? file : []))
    .concat(quickJsFileOf(chunks) ?? [])
    .flatMap((file) => packageOf(file) ?? []);
  const file = join(ROOT, listOf(project));
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify([...new Set(keys)], null, 2)}\n`);
}

/** Returns these packages and their transitive dependencies on all platforms. */
function closure(names, from = '', found = new Set()) {
  for (const name of names) {
    let base = from;
    while (base !== '' && !(`${base}${MODULES}${name}` in LOCKED)) base = base.slice(0, base.lastIndexOf(MODULES));
    const key = `${base}${MODULES}${name}`;
    if (found.has(key) || !(key in LOCKED)) continue;
    const { dependencies, optionalDependencies } = LOCKED[key];
    closure(Object.keys({ ...dependencies, ...optionalDependencies }), `${key}/`, found.add(key));
  }
  return found;
}

const purlOf = (name, version) => `pkg:npm/${name.replace('@', '%40')}@${version}`;

function describe(key, isBundled) {
  if (!(key in LOCKED)) throw new Error(`${key} is bundled, but not in package-lock.json`);
  const { name = key.slice(key.lastIndexOf(MODULES) + MODULES.length), version, license, integrity } = LOCKED[key];
  if (license === undefined) throw new Error(`${key} is shipped, but declares no licence`);
  return { key, name, version, license, integrity, isBundled, purl: purlOf(name, version) };
}

function component({ name, version, license, integrity, isBundled }) {
  const purl = purlOf(name, version);
  const sha512 = /sha512-(\S+)/.exec(integrity ?? '')?.[1];
  return {
    type: 'library',
    'bom-ref': purl,
    name,
    version,
    purl,
    licenses: [{ expression: license }],
    ...(sha512 && { hashes: [{ alg: 'SHA-512', content: Buffer.from(sha512, 'base64').toString('hex') }] }),
    ...(isBundled && { properties: [{ name: 'cdx:npm:package:bundled', value: 'true' }] }),
  };
}

/** Returns a CycloneDX 1.5 SBOM. It has no timestamp or serial number, so that the build is reproducible. */
function sbomOf(name, packages) {
  const own = component({ name, version: VERSION, license: MANIFEST.license });
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { ...own, type: name === MANIFEST.name ? 'application' : 'library' } },
    components: packages.map(component),
    dependencies: [{ ref: own.purl, dependsOn: packages.map(({ purl }) => purl) }],
  };
}

/** Returns the text of a package's licence and NOTICE files, including those of code that it vendors. */
function noticesOf({ key, license }) {
  const folder = join(ROOT, key);
  const files = readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => /licen[cs]e|^copying|notice/i.test(name))
    .flatMap((entry) =>
      entry.isDirectory() ? readdirSync(join(folder, entry.name)).map((name) => join(entry.name, name)) : entry.name,
    );
  if (files.length > 0) return files.sort().map((name) => readText(join(folder, name)).trim());
  const { author, contributors = [] } = readJson(join(folder, 'package.json'));
  const authors = [author ?? [], contributors].flat().map((person) => person.name ?? person);
  return [
    `Copyright (c) ${authors.join(', ') || 'its authors'}`,
    `The package has no licence file. It declares ${license}, whose full terms appear elsewhere in this file.`,
  ];
}

function licensesOf(name, packages) {
  const title = (each) => `${each.name} ${each.version} (${each.license})`;
  const bundled = packages.filter(({ isBundled }) => isBundled);
  const beside = packages.filter(({ isBundled }) => !isBundled);
  return [
    `Bundled in ${name} ${VERSION}, with their licences below:`,
    bundled.map(title).join('\n'),
    'Installed as separate packages:',
    beside.map(title).join('\n'),
    ...bundled.flatMap((each) => [`${'='.repeat(80)}\n${title(each)}`, ...noticesOf(each)]),
  ].join('\n\n');
}

/**
 * Writes the SBOM and the licence file for one of our packages.
 *
 * @param {string} folder the output directory, relative to the repository root
 * @param {{ name: string, projects: readonly string[], installed: readonly string[] }} shipped
 * `projects` lists the projects whose bundles the package contains, and `installed` lists its dependencies
 */
export function writeNotices(folder, { name, projects, installed }) {
  const copies = [
    ...[...closure(installed)].map((key) => describe(key, false)),
    ...[...new Set(projects.map(listOf).flatMap(readJson))].map((key) => describe(key, true)),
  ];
  const packages = [...new Map(copies.map((each) => [each.purl, each])).values()];
  packages.sort((a, b) => (a.purl < b.purl ? -1 : 1));
  writeFileSync(join(ROOT, folder, SBOM), `${JSON.stringify(sbomOf(name, packages), null, 2)}\n`);
  writeFileSync(join(ROOT, folder, LICENSES), `${licensesOf(name, packages)}\n`);
}
