/** @import { Patch, SeedKiller, TestKiller } from '../types' */

const ALIASES = {
  pbft: 'libs/consensus/src/pbft',
  member: 'libs/consensus/src/member',
  hotstuff: 'libs/consensus/src/hotstuff',
  consensus: 'libs/consensus/src',
  protocol: 'libs/protocol/src',
  records: 'libs/records/src',
  evidence: 'libs/evidence/src',
  guards: 'libs/guards/src',
  'audit-log': 'libs/audit-log/src',
  'page-tree': 'libs/page-tree/src',
  'shared-state': 'libs/shared-state/src',
  threats: 'libs/threat-detection/src',
  storage: 'libs/storage/src',
  host: 'libs/replica-host/src',
  gateway: 'libs/gateway/src',
  crypto: 'libs/crypto/src',
  nats: 'libs/nats/src',
  service: 'libs/service/src',
  client: 'libs/client/src',
  threshold: 'libs/threshold/src',
  ballots: 'libs/ballots/src',
  node: 'apps/consensus-node/src',
  orchestrator: 'apps/orchestrator/src',
  cli: 'apps/cli/src',
  dashboard: 'apps/dashboard/src',
  'memory-logger': 'apps/memory-logger/src',
  simulator: 'libs/simulator/src',
  conformance: 'libs/conformance/src',
};

/** 'pbft/agreement' is libs/consensus/src/pbft/agreement.ts. @param {string} short */
function pathOf(short) {
  const [first = '', ...rest] = short.split('/');
  const folder = ALIASES[/** @type {keyof typeof ALIASES} */ (first)];
  return `${folder}/${rest.join('/')}.ts`;
}

/** In `file`, `find` becomes `replace`. @param {string} file @param {string} find @param {string} replace @returns {Patch} */
export const patch = (file, find, replace) => ({ file: pathOf(file), find, replace });

/** Beside a mutant of an engine: the host's vote book would stop it before the checker that is to notice sees anything. */
export const WITHOUT_VOTE_BOOK = [
  patch('host/performer', 'this.book.check(draft);', ''),
  patch('host/performer', 'this.book.record(message);', ''),
];

/**
 * Up to `max` seeds must break one of the rules. They follow protocol 1 unless the options say otherwise: there every decision takes all steps.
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
 * The same in schedules whose members change.
 *
 * @param {number} max
 * @param {readonly string[]} rules
 * @param {object} [options] overrides of runSchedule
 */
export const epochSeeds = (max, rules, options = {}) => seeds(max, rules, { profile: 'epochs', ...options });

/** A swarm of four with one liar. @param {number} member @param {string} strategy */
export const liar = (member, strategy) => ({ members: 4, f: 1, liars: [{ member, strategy }] });

/** A schedule of the simulator, by its title. @param {string} title @returns {TestKiller} */
export const schedule = (title) => test('simulator/named-schedules', title);

/** A schedule about going on, by its title. @param {string} title @returns {TestKiller} */
export const liveness = (title) => test('simulator/liveness-schedules', title);

/** A hostile schedule of the simulator, by its title. @param {string} title @returns {TestKiller} */
export const attack = (title) => test('simulator/hostile-schedules', title);

/** A test by its title. @param {string} file @param {string} title @returns {TestKiller} */
export const test = (file, title) => ({ kind: 'test', file: pathOf(`${file}.spec`), title });
