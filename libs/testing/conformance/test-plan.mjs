/**
 * The end-to-end suites that the quick test runs. They cover the API, agents during a leader crash and restart, guards
 * that isolate a Byzantine member, and data from earlier releases. All other suites, including new ones, run only with
 * the longer tests.
 */
const QUICK_END_TO_END = ['interface', 'clients', 'orchestrator', 'released-data'].map(
  (name) => `e2e/src/${name}.spec.ts`,
);

/**
 * Unit specs that are too slow for the quick test, because they run many seeds or cases, or run the linter. The quick
 * test still simulates both engines in `libs/testing/simulator/src/schedules/sweep.spec.ts`.
 */
export const LONG_UNITS = [
  'apps/cli/src/commands/lab/simulate.spec.ts',
  'libs/operations/provisioning/src/party/party.spec.ts',
  'libs/testing/conformance/src/architecture/boundaries.spec.ts',
  'libs/testing/lab/src/simulate/sweepers.spec.ts',
  'libs/testing/simulator/src/attack/behind-after-restart.spec.ts',
  'libs/testing/simulator/src/attack/epochs-fuzz.spec.ts',
  'libs/testing/simulator/src/attack/epochs.spec.ts',
  'libs/testing/simulator/src/attack/fuzz.spec.ts',
  'libs/testing/simulator/src/attack/linear.spec.ts',
  'libs/testing/simulator/src/attack/middle-state.spec.ts',
  'libs/testing/simulator/src/attack/requested-views.spec.ts',
  'libs/testing/simulator/src/attack/slow-suppliers.spec.ts',
  'libs/testing/simulator/src/attack/snapshots.spec.ts',
  'libs/testing/simulator/src/attack/splits.spec.ts',
  'libs/testing/simulator/src/attack/state-transfer.spec.ts',
  'libs/testing/simulator/src/attack/twins.spec.ts',
  'libs/core/consensus/src/membership/membership-properties.spec.ts',
  'libs/core/protocol/src/messages/codec.spec.ts',
  'libs/testing/simulator/src/adversaries/conduct.spec.ts',
  'libs/testing/simulator/src/scenarios/idle-heartbeats.spec.ts',
  'libs/testing/simulator/src/messages/measure.spec.ts',
  'libs/testing/simulator/src/mutations/mutations.spec.ts',
  'libs/testing/simulator/src/schedules/run-schedule.spec.ts',
  'libs/testing/simulator/src/scenarios/strategies.spec.ts',
  'libs/testing/simulator/src/threats/evaluate.spec.ts',
  'libs/testing/simulator/src/twins/twins.spec.ts',
  'libs/platform/storage/src/decisions/decision-damage.spec.ts',
  'libs/platform/storage/src/folder-damage.spec.ts',
  'libs/platform/storage/src/vote-log/vote-log-damage.spec.ts',
  'libs/features/threshold/src/key-generation.spec.ts',
];

/**
 * The projects whose tests are all synchronous, and so cannot time out. Their specs run in the background,
 * as the kind `pure`, with the CPU time that the other specs leave idle.
 */
const PURE = /^libs\/(core\/(?!replica-host\/)|features\/|testing\/simulator\/)/;

/**
 * The environment variable that is set during the quick test. A spec that reads this variable does less work in the
 * quick test, and runs again in full with the longer tests.
 */
export const QUICK = 'QUICK_TEST';

/**
 * The kinds of spec files. A spec has the kind of the first pattern that matches its path. The kind determines what the
 * spec needs and which runner executes it.
 */
const KINDS = [
  { kind: 'browser', folder: /^e2e\/browser\// },
  { kind: 'released', folder: /^e2e\/released\// },
  { kind: 'installed', folder: /^e2e\/installed\// },
  { kind: 'chart', folder: /^k8s\/check\/src\// },
  { kind: 'schedules', folder: /^e2e\/src\/simulation\.spec\.ts$/ },
  { kind: 'e2e', folder: /^e2e\/src\// },
  { kind: 'unit', folder: /^(libs\/[^/]+\/[^/]+|apps\/[^/]+|tools\/(model|mutants)|observability|releases)\/src\// },
];

/**
 * Assigns each spec, by kind, to the quick test, the longer part, or both. Throws an Error if a spec would not run at
 * all, or if a spec listed in this file no longer exists.
 *
 * @param {readonly string[]} specs the paths of all spec files, relative to the repository's root
 * @param {(spec: string) => string} read
 * @returns {Readonly<Record<'quick' | 'longer', Readonly<Record<string, readonly string[]>>>>}
 */
export function planTests(specs, read) {
  const gone = [...QUICK_END_TO_END, ...LONG_UNITS].filter((spec) => !specs.includes(spec));
  if (gone.length > 0) throw new Error(`the test plan lists specs that do not exist: ${gone.join(', ')}`);
  /** @type {Record<'quick' | 'longer', Record<string, string[]>>} */
  const plan = { quick: {}, longer: {} };
  for (const spec of specs) {
    const kind = KINDS.find(({ folder }) => folder.test(spec))?.kind;
    if (kind === undefined) throw new Error(`no part of the tests runs ${spec}: its directory is not in the test plan`);
    const isQuick = kind === 'unit' ? !LONG_UNITS.includes(spec) : QUICK_END_TO_END.includes(spec);
    const run = PURE.test(spec) ? 'pure' : kind;
    if (isQuick) (plan.quick[run] ??= []).push(spec);
    if (!isQuick || read(spec).includes(QUICK)) (plan.longer[run] ??= []).push(spec);
  }
  return plan;
}
