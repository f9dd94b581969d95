import { bundled } from './bundled.mjs';
import { readText } from './packages/manifest.mjs';

const GUARDS = ['orchestrator', 'security-monitor', 'validator', 'memory-logger'];
/** The files that declare settings shared by several services. */
const SHARED = ['settings.ts', 'guard-settings.ts', 'page/page-settings.ts'].map(
  (file) => `libs/platform/service/src/${file}`,
);

/** @type {(file: string) => string[]} */
const sourcesOf = (file) => [file, ...SHARED].map(readText);

/** Loads the settings of every service. This is a script, because the import rules forbid Nx projects to import an app. */
async function declaredSettings() {
  const member = await bundled('apps/consensus-node', 'src/config/settings.ts');
  const services = {
    member: {
      schemas: { ...member.REQUIRED, ...member.LOCAL },
      defaults: member.DEFAULTS,
      sources: sourcesOf('apps/consensus-node/src/config/settings.ts'),
    },
  };
  for (const guard of GUARDS) {
    const { SCHEMAS: schemas, DEFAULTS: defaults } = await bundled(`apps/${guard}`, 'src/config.ts');
    services[guard] = { schemas, defaults, sources: sourcesOf(`apps/${guard}/src/config.ts`) };
  }
  return { member, services };
}

const { member, services } = await declaredSettings();

/** Returns the names of the variables that each service reads, against which `concordat run` checks a local.env. */
export function settingNames() {
  const names = Object.fromEntries(Object.entries(services).map(([name, { schemas }]) => [name, Object.keys(schemas)]));
  names.member.push(...Object.keys(member.COMPARED), ...member.NOT_BUILT, 'CONFIG_FILE', 'PROFILE');
  return Object.fromEntries(Object.entries(names).map(([name, list]) => [name, [...new Set(list)].sort()]));
}

/**
 * Returns the generated parts of docs/operating/settings.md by name.
 *
 * @returns {Promise<Record<string, string>>}
 */
export async function settingsParts() {
  const { namesList, profilesTable, settingsTables } = await bundled(
    'libs/platform/service',
    'src/reference/settings-tables.ts',
  );
  return {
    ...settingsTables(services),
    profiles: profilesTable(member.PROFILES, member.DEFAULTS),
    compared: namesList(Object.keys(member.COMPARED)),
    refused: namesList(member.NOT_BUILT),
  };
}
