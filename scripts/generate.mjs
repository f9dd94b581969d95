import { bundled } from './bundled.mjs';
import { errorParts } from './error-parts.mjs';
import { formattedMarkdown, keepWritten, withParts } from './generated-files.mjs';
import { versionedFiles } from './packages/versioned-files.mjs';
import { settingNames, settingsParts } from './settings-parts.mjs';

// `npm run generate` writes the generated files:
//
// - the clients' routes and the API reference, from the table of operations
// - the Python client's table of protocol features
// - the names and tables of settings, the tables of error codes, and the command reference
// - the version and image registry, in files that cannot read package.json
//
// The npm script then runs observability/generate.mjs and k8s/copy-observability.mjs.

const COMMAND = 'npm run generate';
const SETTINGS = 'docs/operating/settings.md';
const SETTING_NAMES = 'libs/operations/provisioning/src/party/setting-names.json';
const ERRORS = 'docs/errors.md';
const COMMANDS = 'docs/commands.md';
const { GENERATED } = await bundled('libs/platform/api', 'src/reference/generated.ts');
for (const [path, content] of Object.entries(GENERATED))
  keepWritten(path, typeof content === 'string' ? content : await withParts(path, content), COMMAND);
keepWritten(SETTINGS, await withParts(SETTINGS, await settingsParts()), COMMAND);
keepWritten(SETTING_NAMES, `${JSON.stringify(settingNames(), undefined, 2)}\n`, COMMAND);
keepWritten(ERRORS, await withParts(ERRORS, await errorParts()), COMMAND);
// The command reference comes from the definitions that `concordat --help` also uses.
const { commandReference } = await bundled('apps/cli', 'src/help/reference.ts');
keepWritten(COMMANDS, await formattedMarkdown(COMMANDS, await commandReference()), COMMAND);
for (const [path, content] of versionedFiles()) keepWritten(path, content, COMMAND);
