import { bundled } from './bundled.mjs';
import { keepWritten, withParts } from './generated-files.mjs';
import { versionedFiles } from './packages/versioned-files.mjs';
import { settingsParts } from './settings-parts.mjs';

// `npm run generate` writes what follows from the table of operations: the clients' routes, and the calls and errors in the docs.
// And what follows from package.json: the version and the image registry, in the files that cannot read them there.
// And the tables of settings. It then runs observability/generate.mjs and k8s/copy-observability.mjs.

const COMMAND = 'npm run generate';
const SETTINGS = 'docs/operating/settings.md';
const { GENERATED } = await bundled('libs/api', 'src/reference/generated.ts');
for (const [path, content] of Object.entries(GENERATED))
  keepWritten(path, typeof content === 'string' ? content : await withParts(path, content), COMMAND);
keepWritten(SETTINGS, await withParts(SETTINGS, await settingsParts()), COMMAND);
for (const [path, content] of versionedFiles()) keepWritten(path, content, COMMAND);
