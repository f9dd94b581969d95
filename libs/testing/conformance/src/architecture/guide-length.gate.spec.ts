import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');

const REFERENCE = /\/(api|commands|errors|metrics|settings)\.md$|^docs\/specification/;
const FOR_CONTRIBUTORS =
  /^docs\/(architecture|decisions|dependencies|extending|model-checking|papers|releasing|testing)\b/;

const GUIDES = [
  ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).map((name) => `docs/${name}`),
  'README.md',
  'SECURITY.md',
  'clients/python/README.md',
  'k8s/concordat/README.md',
  'libs/sdk/client/README.md',
].filter((page) => page.endsWith('.md') && !REFERENCE.test(page) && !FOR_CONTRIBUTORS.test(page));

it('the guides have at most 60,000 words, including code and tables', () => {
  const words = GUIDES.flatMap((page) => readFileSync(join(ROOT, page), 'utf8').match(/\S+/g) ?? []);
  expect(GUIDES).toContain('docs/operating/backup.md');
  expect(words.length).toBeLessThanOrEqual(60_000);
});
