import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parse } from 'yaml';
import { CONFIG, EmptyFolder, packed, ROOT, VERSION } from './empty-folder';

const APPS = ['cli', 'consensus-node', 'memory-logger', 'orchestrator', 'security-monitor', 'validator'];
const PACKED_REGISTRY = process.env['CONCORDAT_REGISTRY'] ?? CONFIG.imageRegistry;
const imagesAt = (registry: string): Set<string> => new Set(APPS.map((app) => `${registry}/${app}:${VERSION}`));
const isOurs = (image: string): boolean => !/^(nats:|prom\/|grafana\/)/.test(image);

interface Service {
  readonly image: string;
  readonly build?: unknown;
  readonly pull_policy?: string;
  readonly volumes?: readonly string[];
}

/** Returns the services of a compose file, with every variable replaced by its default. */
function servicesOf(file: string): Service[] {
  const defaults = (text: string): string => text.replaceAll(/\$\{\w+:-([^${}]*)\}/g, '$1');
  const text = defaults(defaults(readFileSync(file, 'utf8')));
  const { services } = parse(text, { merge: true, maxAliasCount: -1 }) as { services: Record<string, Service> };
  return Object.values(services);
}

const folder = new EmptyFolder();
afterAll(() => EmptyFolder.removeAll());

it.each([
  ['in the repository', join(ROOT, 'k8s/concordat'), CONFIG.imageRegistry],
  ['in the release archive', packed('concordat-chart'), PACKED_REGISTRY],
])('the Helm chart %s passes helm lint, and uses the images of this version', async (_, chart, registry) => {
  const helm = (...args: string[]): Promise<string> => folder.run(process.env['HELM_BIN']!, ...args, chart);
  expect(await helm('lint', '--strict')).toContain('0 chart(s) failed');
  expect(parse(await helm('show', 'chart'))).toMatchObject({ version: VERSION, appVersion: VERSION });
  const images = (await helm('template')).match(/(?<=\bimage: "?)[^"\s]+/g) ?? [];
  expect(new Set(images.filter(isOurs))).toEqual(imagesAt(registry));
});

it("the repository's Docker Compose file builds the project's images locally, tagged with the current version, instead of pulling them", () => {
  const ours = servicesOf(join(ROOT, 'docker-compose.yml')).filter(({ image }) => isOurs(image));
  expect(new Set(ours.map(({ image }) => image))).toEqual(imagesAt(CONFIG.imageRegistry));
  for (const service of ours) expect(service).toMatchObject({ pull_policy: 'never', build: { context: '.' } });
});

it('the packaged compose file builds no image, and mounts only files from its archive', async () => {
  await folder.run('tar', '-xzf', packed('concordat-compose'));
  const services = servicesOf(folder.file('concordat/docker-compose.yml'));
  const mounted = services.flatMap(({ volumes = [] }) => volumes.flatMap((volume) => /^\.[^:]+/.exec(volume) ?? []));
  expect(new Set(services.map(({ image }) => image).filter(isOurs))).toEqual(imagesAt(PACKED_REGISTRY));
  expect(services.filter((service) => 'build' in service || 'pull_policy' in service)).toEqual([]);
  // Docker creates the directories for the commands' files.
  const absent = mounted.filter((path) => !existsSync(folder.file(`concordat/${path}`)));
  expect(absent).toEqual(['./client-files', './operator-files']);
});

it("the check of a release archive's contents reports missing and unexpected files", async () => {
  await folder.run('tar', '-xzf', packed('concordat-client'));
  renameSync(folder.file('package/index.cjs'), folder.file('package/key.json'));
  await folder.run('tar', '-czf', 'wrong.tgz', 'package');
  const lists = pathToFileURL(join(ROOT, 'scripts/packages/file-lists.mjs')).href;
  const check = `import(process.argv[1]).then((lists) => lists.checkFileList('client', process.argv[2]))`;
  await expect(folder.run('node', '-e', check, lists, folder.file('wrong.tgz'))).rejects.toThrow(
    'missing: package/index.cjs\n  unexpected: package/key.json',
  );
});
