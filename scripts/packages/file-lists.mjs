// The exact list of files that each archive must contain. The list is maintained separately from the packing code, so
// that a check against it catches a missing bundle or a stray private key file before publishing.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ROOT, SetupError } from '../ensure.mjs';
import { VERSION } from './manifest.mjs';
import { linesOf, output } from './programs.mjs';

const below = (folder, names) => names.map((name) => `${folder}/${name}`);
/** Lists the files under `folder` that match `kind`, relative to `base`. */
const sources = (base, folder, kind) =>
  below(folder, readdirSync(join(ROOT, base, folder), { recursive: true }))
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => kind.test(path));

const NPM = ['LICENSE', 'README.md', 'package.json'];
const NOTICES = ['THIRD-PARTY-LICENSES.txt', 'sbom.cdx.json'];
const SERVICES = ['consensus-node', 'memory-logger', 'orchestrator', 'security-monitor', 'validator'];
const SERVICE_FILES = ['fastify', 'main', 'nats', 'nest', 'packages', 'rolldown-runtime', 'rxjs'];
const PYTHON = sources('clients/python', 'concordat_client', /\.py$|\/py\.typed$/);

const EXPECTED = {
  command: below('package', [
    ...NPM,
    'apps/cli/bin/concordat.cjs',
    ...below('systemd', ['concordat-broker.service', 'concordat@.service']),
    ...below('dist', NOTICES),
    ...SERVICES.flatMap((app) => SERVICE_FILES.map((name) => `dist/apps/${app}/${name}.cjs`)),
    'dist/apps/cli/main.cjs',
    'dist/apps/cli/mcp.cjs',
    'dist/apps/cli/quickjs.wasm',
    'dist/apps/consensus-node/quickjs.wasm',
    ...below('dist/apps/dashboard/approve', ['icon.svg', 'index.html', 'page.css', 'page.mjs']),
    ...below('dist/apps/consensus-node', ['demo.cjs', 'tracing.cjs', 'webauthn.cjs', 'worker.cjs']),
    ...below('dist/apps/dashboard', [
      'icon.svg',
      'index.html',
      'page.css',
      'page.mjs',
      'proofs.mjs',
      'verify.mjs',
      'voter.mjs',
    ]),
  ]),
  client: below('package', [
    ...NPM,
    ...NOTICES,
    'bundle.cjs',
    'browser-bundle.mjs',
    'browser-types.d.mts',
    'browser-verify.d.mts',
    'browser-verify.mjs',
    'types.d.cts',
    'browser.d.mts',
    'browser.mjs',
    'quickjs.wasm',
    'testing-schemas.cjs',
    ...['index', 'ai-sdk', 'langchain', 'nestjs', 'openai-agents', 'testing', 'verify'].flatMap((name) =>
      ['cjs', 'd.cts', 'd.mts', 'mjs'].map((extension) => `${name}.${extension}`),
    ),
  ]),
  wheel: [
    ...PYTHON,
    ...below(`concordat_client-${VERSION}.dist-info`, ['METADATA', 'RECORD', 'WHEEL', 'licenses/LICENSE']),
  ],
  sdist: below(`concordat_client-${VERSION}`, [...PYTHON, 'LICENSE', 'PKG-INFO', 'README.md', 'pyproject.toml']),
  chart: below('concordat', [
    ...['.helmignore', 'Chart.yaml', 'LICENSE', 'README.md', 'values.schema.json', 'values.yaml'],
    ...sources('k8s/concordat', 'templates', /\.(yaml|tpl|txt)$/),
    ...sources(
      'k8s/concordat',
      'files',
      /\/(dashboards\/concordat-.+\.json|rules\/.+\.yml|(take-identity|helm-test|create-tokens)\.cjs)$/,
    ),
  ]),
  compose: below('concordat', [
    ...['LICENSE', 'docker-compose.yml', 'observability/prometheus/prometheus.yml'],
    ...sources('.', 'observability/prometheus/rules', /\.yml$/),
    ...sources('.', 'observability/grafana', /\/concordat-.+\.json$|\.yml$/),
  ]),
};

/** Lists the chunks that the command's entry file loads, directly or through other chunks. Their names contain a hash. */
function commandChunks() {
  const files = new Set(['main.cjs']);
  for (const file of files) {
    const text = readFileSync(join(ROOT, 'dist/apps/cli', file), 'utf8');
    for (const [, chunk] of text.matchAll(/require\("\.\/(chunk-[^"]+)"\)/g)) files.add(chunk);
  }
  return below('package/dist/apps/cli', [...files].slice(1));
}

const LIST_ZIP = 'import sys, zipfile; print(*zipfile.ZipFile(sys.argv[1]).namelist(), sep="\\n")';

/** Throws a SetupError that lists the missing and unexpected files of an archive. `kind` is a key of ARCHIVES. */
export function checkFileList(kind, archive) {
  const listed = kind === 'wheel' ? output('python3', ['-c', LIST_ZIP, archive]) : output('tar', ['-tzf', archive]);
  const found = linesOf(listed).filter((path) => !path.endsWith('/'));
  const expected = [...EXPECTED[kind], ...(kind === 'command' ? commandChunks() : [])];
  const faults = [
    ...expected.filter((path) => !found.includes(path)).map((path) => `missing: ${path}`),
    ...found.filter((path) => !expected.includes(path)).map((path) => `unexpected: ${path}`),
  ];
  if (faults.length > 0)
    throw new SetupError(
      [`${basename(archive)} does not match the list in scripts/packages/file-lists.mjs:`, ...faults].join('\n  '),
    );
}
