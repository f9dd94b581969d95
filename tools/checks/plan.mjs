import { basename } from 'node:path';
import { kindOf, tierOf } from './specs.mjs';

/** @import { Kind } from './specs.mjs' */
/** @import { Step, Tier } from './types' */

const JEST = 'node_modules/jest/bin/jest.js';
/**
 * A large young generation saves garbage collections, because unit tests allocate many short-lived objects. Parallel
 * collection is off, because both cores are busy anyway.
 */
const UNIT_FLAGS = ['--max-semi-space-size=64', '--min-semi-space-size=32', '--single-threaded-gc'];
const END_TO_END = [JEST, '--config=e2e/jest.config.cjs', '--runInBand'];

/** The arguments with which Node.js runs each kind of spec, in the order of a run. @type {Record<Kind, string[]>} */
const RUNNERS = {
  unit: [...UNIT_FLAGS, JEST],
  schedules: END_TO_END,
  processes: END_TO_END,
  released: ['e2e/released/run.mjs'],
  browser: ['e2e/browser/run.mjs'],
  installed: ['e2e/installed/run.mjs'],
  acceptance: ['e2e/acceptance/run.mjs'],
  platforms: ['e2e/installed/run.mjs'],
  chart: ['k8s/check/run.mjs'],
};

/** The numbers of parts among which `.ci/full` divides these checks. Raise one when a part nears 20 minutes. */
const PROCESS_PARTS = 5;
/** This suite has its own part, so that the part `releases` stays within 20 minutes. */
const OWN_PROGRAMS = 'e2e/released/own-programs.spec.ts';

/**
 * The suites that depend on the NATS server's behaviour, as files or directories. Each part of `.ci/full` that is named
 * here repeats them with a current server.
 */
const BROKER_SUITES = {
  'current-nats-1': [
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
    'e2e/src/compose-proxy.spec.ts',
    'e2e/src/nats-lines.spec.ts',
    'e2e/src/nest-client-proxy.spec.ts',
    'e2e/src/provisioned-access.spec.ts',
    'e2e/src/provisioned-broker.spec.ts',
    'e2e/src/released-data.full.spec.ts',
    'e2e/src/released-data.quick.spec.ts',
    'e2e/src/restricted/broker.spec.ts',
  ],
  'current-nats-2': [
    'e2e/src/chaos.spec.ts',
    'e2e/src/partition.spec.ts',
    'e2e/src/party-clients.spec.ts',
    'e2e/src/party-renewal.spec.ts',
    'e2e/src/released-data.party.full.spec.ts',
    'e2e/installed/founding.spec.ts',
    'e2e/released/broker-permissions.spec.ts',
  ],
};

/** @param {string} name @param {readonly string[]} args @returns {Step} */
const script = (name, ...args) => ({ name, command: ['node', ...args] });

/** @param {string} name @param {readonly string[]} args @returns {Step} */
const reporting = (name, ...args) => ({ ...script(name, ...args), reports: true });

/**
 * Returns the parts `NAME-1` to `NAME-count`.
 *
 * @param {string} name @param {number} count @param {(index: number) => Step[]} stepsOf
 */
const numbered = (name, count, stepsOf) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`${name}-${index + 1}`, stepsOf(index)]));

/**
 * Returns the steps of `npm test`, of `.ci/run`, and of each part of `.ci/full`.
 *
 * @param {readonly string[]} allSpecs
 * @param {object} setting
 * @param {string} setting.reporter the absolute path of the Jest reporter
 * @param {string} setting.node the version of Node.js in the images
 * @param {boolean} setting.hasVectors whether third-party test vectors are available
 * @returns {{ quick: Step[], gate: Step[], full: Record<string, Step[]> }}
 */
export function planOf(allSpecs, { reporter, node, hasVectors }) {
  /** @param {Tier} tier @param {readonly Kind[]} kinds all kinds, if empty */
  const select = (tier, ...kinds) =>
    allSpecs.filter((spec) => tierOf(spec) === tier && (kinds.length === 0 || kinds.includes(kindOf(spec))));
  const options = ['--ci', `--reporters=${reporter}`, '--runTestsByPath'];
  /** Returns one step for each kind. @param {readonly string[]} selected @returns {Step[]} */
  const jest = (selected) =>
    Object.entries(RUNNERS).flatMap(([kind, runner]) => {
      const specs = selected.filter((spec) => kindOf(spec) === kind);
      return specs.length === 0 ? [] : { ...reporting(kind, ...runner, ...options, ...specs), specs };
    });
  /** @param {readonly Step[]} steps */
  const onImageNode = (steps) => steps.map((step) => ({ ...step, node }));

  /** Throws if the path has no spec, so that a renamed suite is not left out. @param {string} path */
  const specsAt = (path) => {
    const specs = allSpecs.filter((spec) => (path.endsWith('/') ? spec.startsWith(path) : spec === path));
    if (specs.length === 0)
      throw new Error(`there is no spec at ${path}: update BROKER_SUITES in tools/checks/plan.mjs`);
    return specs;
  };
  /** @param {readonly string[]} paths @returns {Step[]} */
  const onCurrentBroker = (paths) =>
    jest(paths.flatMap(specsAt)).map((step) => ({
      ...step,
      command: ['node', 'scripts/with-current-broker.mjs', ...step.command],
    }));

  const gate = [
    reporting('mutants', 'tools/mutants/main.mjs', '--recent'),
    // It uses the CPU while later tests wait. It is not first, because two steps would then download the same Node.js.
    { ...script('lint and types', 'scripts/static-checks.mjs'), background: true },
    ...(hasVectors ? [script('known answers', 'libs/testing/conformance/run.mjs', 'vectors')] : []),
    ...jest(select('gate')),
  ];
  /** @type {Record<string, Step[]>} */
  const full = {
    // The gate runs the quick tests only on the oldest Node.js, and only with fixed seeds.
    units: jest([...select('quick'), ...select('full', 'unit')]),
    models: [reporting('models', 'tools/model/main.mjs')],
    ...Object.fromEntries(select('full', 'schedules').map((spec) => [basename(spec, '.spec.ts'), jest([spec])])),
    mutants: [reporting('mutants', 'tools/mutants/main.mjs')],
    ...numbered('processes', PROCESS_PARTS, (index) =>
      jest(select('full', 'processes').filter((_, at) => at % PROCESS_PARTS === index)),
    ),
    ...Object.fromEntries(
      select('full', 'acceptance').map((spec) => [`acceptance-${basename(spec, '.spec.ts')}`, jest([spec])]),
    ),
    ...Object.fromEntries(Object.entries(BROKER_SUITES).map(([part, paths]) => [part, onCurrentBroker(paths)])),
    releases: jest(select('full', 'released').filter((spec) => spec !== OWN_PROGRAMS)),
    'released-programs': jest(select('full', 'released').filter((spec) => spec === OWN_PROGRAMS)),
    packages: [...jest(select('full', 'installed')), script('examples', 'scripts/examples.mjs')],
    platforms: jest(select('full', 'platforms')),
    operations: [
      ...jest(select('full', 'browser', 'chart')),
      script('alerts and dashboards', 'observability/test.mjs'),
    ],
  };
  return {
    quick: jest(select('quick')),
    gate: [
      reporting('npm start and npm test', 'tools/checks/beside-swarm.mjs', 'npm', 'test', '--silent'),
      ...onImageNode(gate),
    ],
    full: Object.fromEntries(Object.entries(full).map(([part, steps]) => [part, onImageNode(steps)])),
  };
}
