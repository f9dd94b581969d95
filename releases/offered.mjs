import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadSources } from './load-sources.mjs';
import { clientMembers } from './offered/client-members.mjs';
import { commandsOf } from './offered/commands.mjs';
import { routesOf } from './offered/routes.mjs';
import { acceptedBy, refusedOf } from './offered/settings.mjs';

// `node releases/offered.mjs` prints this version's offer, which is a JSON description of its documented interface. The
// offer is extracted from the sources without running a swarm. The script also lists the settings of the newest
// release's offer that this version rejects.

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const GUARDS = ['orchestrator', 'security-monitor', 'validator', 'memory-logger'];

/** The modules that describe the public interface: a local name, the file, and optionally a single export. */
const SOURCES = [
  ['api', 'libs/platform/api/src/index.ts'],
  ['memberSettings', 'apps/consensus-node/src/config/settings.ts'],
  ['cli', 'apps/cli/src/program.ts'],
  ['loadAllCommands', 'apps/cli/src/commands/command-table.ts', 'loadAllCommands'],
  ['client', 'libs/sdk/client/src/index.ts'],
  ['verifiers', 'libs/sdk/client/src/verify.ts'],
  ...GUARDS.map((name, index) => [`settings${index}`, `apps/${name}/src/config.ts`, 'SCHEMAS']),
];

const metrics = JSON.parse(readFileSync(join(ROOT, 'observability/metrics.json'), 'utf8'));
const codes = JSON.parse(readFileSync(join(ROOT, 'libs/sdk/tooling/src/error-codes.json'), 'utf8'));
const namesOf = (exported) => Object.keys(exported).sort();
const sources = await loadSources(ROOT, 'offered', SOURCES);
const { REQUIRED, LOCAL, COMPARED, PROFILES } = sources.memberSettings;

const services = {
  'consensus-node': { server: 'member', settings: { ...REQUIRED, ...LOCAL, ...COMPARED } },
  ...Object.fromEntries(GUARDS.map((name, index) => [name, { server: name, settings: sources[`settings${index}`] }])),
};
const each = (describe) =>
  Object.fromEntries(Object.entries(services).map(([name, service]) => [name, describe(service, name)]));

const session = { surroundings: {}, output: {}, action: () => () => undefined };
const offer = {
  http: each(({ server }) => routesOf(sources.api.openApiDocument(server))),
  nats: each(({ server }) => sources.api.endpointsOf(server).toSorted()),
  commands: commandsOf(sources.cli.createProgram(session, await sources.loadAllCommands())),
  client: {
    exports: [...namesOf(sources.client), ...namesOf(sources.verifiers).map((name) => `verify: ${name}`)],
    methods: clientMembers(),
  },
  metrics: each((_, name) =>
    Object.fromEntries(metrics[name].map(({ name: metric, type, labels }) => [metric, [type, ...labels]])),
  ),
  settings: each(({ settings }) => acceptedBy(settings)),
  profiles: namesOf(PROFILES),
  errors: namesOf({ ...codes.command, ...codes.clients, ...codes.mcp, ...sources.api.ERRORS }),
};
const released = JSON.parse(readFileSync(join(ROOT, 'releases/offer.json'), 'utf8'));
const refused = Object.entries(released.settings).flatMap(([name, settings]) =>
  refusedOf(services[name]?.settings ?? {}, settings).map((fault) => `${name}: ${fault}`),
);
process.stdout.write(JSON.stringify({ offer, refused }));
