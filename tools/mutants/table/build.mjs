import { existsSync } from 'node:fs';

/** @import { Patch, SeedKiller, TestKiller } from '../types' */

const ROOT = new URL('../../../', import.meta.url);

const ALIASES = {
  pbft: 'libs/core/consensus/src/pbft',
  member: 'libs/core/consensus/src/member',
  hotstuff: 'libs/core/consensus/src/hotstuff',
  consensus: 'libs/core/consensus/src',
  protocol: 'libs/core/protocol/src',
  records: 'libs/core/records/src',
  evidence: 'libs/core/evidence/src',
  guards: 'libs/monitoring/guards/src',
  'audit-log': 'libs/features/audit-log/src',
  'page-tree': 'libs/core/page-tree/src',
  'shared-state': 'libs/features/shared-state/src',
  threats: 'libs/monitoring/threat-detection/src',
  storage: 'libs/platform/storage/src',
  files: 'libs/platform/files/src',
  host: 'libs/core/replica-host/src',
  gateway: 'libs/platform/gateway/src',
  crypto: 'libs/platform/crypto/src',
  nats: 'libs/platform/nats/src',
  service: 'libs/platform/service/src',
  telemetry: 'libs/platform/telemetry/src',
  client: 'libs/sdk/client/src',
  tooling: 'libs/sdk/tooling/src',
  'agent-tools': 'libs/sdk/agent-tools/src',
  'local-swarm': 'libs/operations/local-swarm/src',
  provisioning: 'libs/operations/provisioning/src',
  recovery: 'libs/operations/recovery/src',
  lab: 'libs/testing/lab/src',
  threshold: 'libs/features/threshold/src',
  ballots: 'libs/features/ballots/src',
  sandbox: 'libs/features/sandbox/src',
  modules: 'libs/features/modules/src',
  node: 'apps/consensus-node/src',
  orchestrator: 'apps/orchestrator/src',
  cli: 'apps/cli/src',
  dashboard: 'apps/dashboard/src',
  'memory-logger': 'apps/memory-logger/src',
  simulator: 'libs/testing/simulator/src',
  conformance: 'libs/testing/conformance/src',
};

/**
 * Expands a short name to a path: 'pbft/agreement' becomes libs/core/consensus/src/pbft/agreement.ts.
 *
 * @param {string} short
 */
function pathOf(short) {
  const [first = '', ...rest] = short.split('/');
  const folder = ALIASES[/** @type {keyof typeof ALIASES} */ (first)];
  return `${folder}/${rest.join('/')}.ts`;
}

/**
 * Returns a patch that replaces `find` with `replace` in `file`.
 *
 * @param {string} file
 * @param {string} find
 * @param {string} replace
 * @returns {Patch}
 */
export const patch = (file, find, replace) => ({ file: pathOf(file), find, replace });

/**
 * Patches that disable the host's vote registry, which stops a member from signing conflicting votes. Add these patches
 * to a mutant of the engine if the registry would otherwise block the faulty vote before a simulator check sees it.
 */
export const WITHOUT_VOTE_REGISTRY = [
  patch('host/effect-runner', 'this.voteRegistry.check(draft);', ''),
  patch('host/effect-runner', 'this.voteRegistry.record(message);', ''),
];

/**
 * Returns a killer, which is a check that must detect a mutant. This killer runs the simulator with up to `max` seeds,
 * and expects one run to violate one of `rules`. The runs use protocol 1 by default. That protocol has no fast path, so
 * every decision passes through all voting phases.
 *
 * @param {number} max
 * @param {readonly string[]} rules
 * @param {object} [options] overrides of runSchedule
 * @returns {SeedKiller}
 */
export const seeds = (max, rules, options = {}) => ({
  kind: 'seeds',
  options: { protocol: 1, ...options },
  max,
  rules,
});

/**
 * Returns a check that detects a mutant by running the simulator with up to `max` seeds, in runs that change the
 * membership.
 *
 * @param {number} max
 * @param {readonly string[]} rules
 * @param {object} [options] overrides of runSchedule
 */
export const epochSeeds = (max, rules, options = {}) => seeds(max, rules, { profile: 'epochs', ...options });

/**
 * Returns the options for a swarm of four with one Byzantine member.
 *
 * @param {number} member
 * @param {string} strategy
 */
export const liar = (member, strategy) => ({ members: 4, f: 1, liars: [{ member, strategy }] });

/**
 * Returns a check that detects a mutant by running the test with this title in `named-schedules.gate.spec.ts`.
 *
 * @param {string} title
 * @returns {TestKiller}
 */
export const schedule = (title) => test('simulator/scenarios/named-schedules', title);

/**
 * Returns a check that detects a mutant by running the test with this title in `liveness-schedules.gate.spec.ts`.
 *
 * @param {string} title
 * @returns {TestKiller}
 */
export const liveness = (title) => test('simulator/scenarios/liveness-schedules', title);

/**
 * Returns a check that detects a mutant by running the test with this title in `hostile-schedules.gate.spec.ts`.
 *
 * @param {string} title
 * @returns {TestKiller}
 */
export const attack = (title) => test('simulator/scenarios/hostile-schedules', title);

/**
 * Returns the path of a spec file. The short name needs a tier's suffix only if several specs share the name, so a spec
 * can move to another tier without a change to its mutants.
 *
 * @param {string} short
 */
const specPathOf = (short) =>
  ['', '.gate', '.full']
    .map((tier) => pathOf(`${short}${tier}.spec`))
    .find((path) => existsSync(new URL(path, ROOT))) ?? pathOf(`${short}.spec`);

/**
 * Returns a check that detects a mutant by running a spec file. Give a title only if the file takes more than about a
 * second: the check then runs only that test.
 *
 * @param {string} file
 * @param {string} [title]
 * @returns {TestKiller}
 */
export const test = (file, title) => ({ kind: 'test', file: specPathOf(file), ...(title !== undefined && { title }) });
