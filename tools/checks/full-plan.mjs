import { jestStep, reportingStep, scriptStep } from './commands.mjs';
import { kindOf, specsAt, tierOf } from './specs.mjs';

/** @import { Setting } from './gate-plan.mjs' */
/** @import { Kind } from './specs.mjs' */
/** @import { Check, Mutant } from './types' */

/**
 * The groups of `.ci/full`, and where each may run. `alone` needs an idle machine. `packaging` writes packages or
 * images, so two such groups never run together. `waiting` uses little more than half a core.
 *
 * @type {Record<string, 'alone' | 'packaging' | 'any' | 'waiting'>}
 */
export const GROUPS = {
  gate: 'alone',
  releases: 'any',
  models: 'any',
  schedules: 'any',
  units: 'any',
  mutants: 'any',
  processes: 'waiting',
  'shared-swarm': 'waiting',
  'current-nats': 'waiting',
  acceptance: 'packaging',
  packages: 'packaging',
  platforms: 'packaging',
  operations: 'packaging',
  overload: 'alone',
  kubernetes: 'alone',
};

/** @type {Record<Kind, string>} */
const GROUP_OF_KIND = {
  unit: 'units',
  schedules: 'schedules',
  processes: 'processes',
  released: 'releases',
  acceptance: 'acceptance',
  installed: 'packages',
  platforms: 'platforms',
  browser: 'operations',
  chart: 'operations',
};

/** These acceptance suites share one cluster. */
const KUBERNETES_SUITES = [
  'e2e/acceptance/helm.spec.ts',
  'e2e/acceptance/helm-access.spec.ts',
  'e2e/acceptance/helm-migration.spec.ts',
  'e2e/acceptance/helm-operations.spec.ts',
  'e2e/acceptance/helm-upgrade.spec.ts',
];

/**
 * These suites load both cores. Other load could make one of their production timeouts expire, and their own load could
 * make the members of another suite miss heartbeats.
 */
const OVERLOAD_SUITES = [
  'e2e/src/actions/scenarios.spec.ts',
  'e2e/src/application-burst.spec.ts',
  'e2e/src/application-overload.spec.ts',
  'e2e/src/applications/determinism.spec.ts',
  'e2e/src/overload.spec.ts',
];

/** The suites that depend on the NATS server's behaviour, as files or directories. They run again on a current server. */
const BROKER_SUITES = [
  'libs/platform/nats/',
  'libs/operations/local-swarm/src/broker/',
  'libs/operations/provisioning/',
  'apps/cli/src/commands/deployment/',
  'apps/consensus-node/src/live/decision-stream.full.spec.ts',
  'e2e/src/audit-log.spec.ts',
  'e2e/src/audit-log-retention.spec.ts',
  'e2e/src/broker-permissions.spec.ts',
  'e2e/src/broker-refusals.spec.ts',
  'e2e/src/broker-servers.spec.ts',
  'e2e/src/chaos.spec.ts',
  'e2e/src/compose-proxy.spec.ts',
  'e2e/src/nats-lines.spec.ts',
  'e2e/src/nest-client-proxy.spec.ts',
  'e2e/src/partition.spec.ts',
  'e2e/src/party-clients.spec.ts',
  'e2e/src/party-renewal.spec.ts',
  'e2e/src/provisioned-access.spec.ts',
  'e2e/src/provisioned-broker.spec.ts',
  'e2e/src/released-data.full.spec.ts',
  'e2e/src/released-data.party.full.spec.ts',
  'e2e/src/released-data.quick.spec.ts',
  'e2e/src/restricted/broker.spec.ts',
  'e2e/installed/founding.spec.ts',
  'e2e/released/broker-permissions.spec.ts',
];

/**
 * Returns all checks of `.ci/full`.
 *
 * @param {readonly string[]} specs all spec files
 * @param {readonly Mutant[]} mutants
 * @param {Setting & { sharesSwarm: (spec: string) => boolean }} setting
 * @returns {Check[]}
 */
export function checksOf(specs, mutants, { reporter, sharesSwarm }) {
  const onKubernetes = specsAt(KUBERNETES_SUITES, specs);
  const overloading = specsAt(OVERLOAD_SUITES, specs);

  /** @param {string} spec */
  function groupOf(spec) {
    if (onKubernetes.includes(spec)) return 'kubernetes';
    if (overloading.includes(spec)) return 'overload';
    // Among other suites, the shared swarm would idle, and each part would start its own.
    return kindOf(spec) === 'processes' && sharesSwarm(spec) ? 'shared-swarm' : GROUP_OF_KIND[kindOf(spec)];
  }
  /** @param {string} spec @returns {Check} */
  const suite = (spec) => ({
    name: spec,
    group: groupOf(spec),
    step: jestStep(kindOf(spec), reporter),
    spec,
    runs: kindOf(spec) === 'unit' ? 'sources' : 'product',
  });
  /** @param {Check} check @returns {Check} */
  const onCurrentBroker = ({ name, step, ...rest }) => ({
    ...rest,
    name: `${name} on the current NATS server`,
    group: 'current-nats',
    step: { ...step, command: ['node', 'scripts/with-current-broker.mjs', ...step.command] },
  });
  /** @param {string} name @param {string} group @param {string} script @returns {Check} */
  const productScript = (name, group, script) => ({
    name,
    group,
    step: scriptStep(name, script),
    script,
    runs: 'product',
  });
  /** @param {Mutant} mutant @returns {Check} */
  const mutantCheck = (mutant) => ({
    name: `mutant ${mutant.name}`,
    group: 'mutants',
    step: reportingStep('mutants', 'tools/mutants/main.mjs'),
    mutant,
    runs: 'sources',
  });
  const models = 'tools/model/main.mjs';

  return [
    { name: 'gate', group: 'gate', step: { name: 'gate', command: ['.ci/run'], reports: true }, runs: 'everything' },
    ...specs.filter((spec) => tierOf(spec) === 'full').map(suite),
    ...specsAt(BROKER_SUITES, specs).map(suite).map(onCurrentBroker),
    ...mutants.map(mutantCheck),
    { name: 'models', group: 'models', step: reportingStep('models', models), script: models, runs: 'sources' },
    productScript('examples', 'packages', 'scripts/examples.mjs'),
    productScript('alerts and dashboards', 'operations', 'observability/test.mjs'),
  ];
}
